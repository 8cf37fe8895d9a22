import type { Bundle } from './bundle.ts';
import { renderTable } from '../render/table.ts';

/** Returns the text of MANIFEST.txt: what the bundle contains, what is missing, and why. */
export function renderManifest(
  bundle: Bundle,
  facts: {
    readonly cluster: string;
    readonly uid?: string;
    readonly writtenAt: Date;
    readonly version: string;
    readonly notes: readonly string[];
  },
): string {
  const { cluster, uid, writtenAt, version, notes } = facts;
  const files = bundle.files();
  const missing = bundle.missing();
  const rows = files.map(({ path, content }) => [String(Buffer.byteLength(content)), path]);
  const lines = [
    `Support bundle of cluster ${cluster}${uid === undefined ? '' : ` (UID ${uid})`}`,
    `Written ${writtenAt.toISOString()} by slipway ${version}, Node ${process.version} on ${process.platform} ${process.arch}`,
    ...notes,
    '',
    'Keys, tokens, passwords and the manifest\'s secrets were replaced with "[removed: …]" in every file.',
    'Names, addresses and program output are unchanged: read the bundle before you share it.',
    '',
    `Contents: ${files.length} files`,
    renderTable({ header: ['BYTES', 'FILE'], rows }),
    missing.length === 0 ? 'Nothing is missing.\n' : `Missing or incomplete: ${missing.length}`,
  ];
  const absent =
    missing.length === 0
      ? ''
      : renderTable({ header: ['FILE', 'WHY'], rows: missing.map(({ path, reason }) => [path, reason.replaceAll(/\s+/g, ' ')]) });
  return `${lines.join('\n')}${absent === '' ? '' : `\n${absent}`}`;
}
