import { buffer } from 'node:stream/consumers';
import { createGzip } from 'node:zlib';
import { pack } from 'tar-stream';
import { scrub } from '../../domain/secrets/scrub.ts';
import type { MissingFile, SupportFile } from '../../domain/status/support.ts';
import { renderColumns } from '../render/table.ts';

/** Collects the files of a support bundle. Removes secrets from everything that is added. */
export class Bundle {
  readonly #files = new Map<string, string>();
  readonly #missing: MissingFile[] = [];

  add({ path, content }: SupportFile): void {
    if (isInside(path)) this.#files.set(path, scrub(content));
    else this.miss(path, 'its file name points outside the bundle');
  }

  miss(path: string, reason: string): void {
    this.#missing.push({ path, reason: scrub(reason) });
  }

  /** Returns the support bundle's files sorted by path. */
  files(): readonly SupportFile[] {
    return [...this.#files].map(([path, content]) => ({ path, content })).toSorted((a, b) => (a.path < b.path ? -1 : 1));
  }

  missing(): readonly MissingFile[] {
    return this.#missing;
  }
}

/** Returns whether a file's path stays inside the support bundle. Workers choose the paths, and unpacking must not write elsewhere. */
function isInside(path: string): boolean {
  return /^[\w.-]+(?:\/[\w.-]+)*$/.test(path) && !path.split('/').some((part) => /^\.+$/.test(part));
}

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
  const absent = renderColumns(missing, { FILE: ({ path }) => path, WHY: ({ reason }) => reason.replaceAll(/\s+/g, ' ') });
  const lines = [
    `Support bundle of cluster ${cluster}${uid === undefined ? '' : ` (UID ${uid})`}`,
    `Written ${writtenAt.toISOString()} by slipway ${version}, Node ${process.version} on ${process.platform} ${process.arch}`,
    ...notes,
    '',
    'Keys, tokens, passwords and the manifest\'s secrets were replaced with "[removed: …]" in every file.',
    'Names, addresses and program output are unchanged: read the bundle before you share it.',
    '',
    `Contents: ${files.length} files`,
    renderColumns(files, { BYTES: ({ content }) => Buffer.byteLength(content), FILE: ({ path }) => path }),
    missing.length === 0 ? 'Nothing is missing.\n' : `Missing or incomplete: ${missing.length}\n${absent}`,
  ];
  return lines.join('\n');
}

/** Packs files into a tar archive compressed with gzip, inside one folder. After unpacking, only their owner can read them. */
export async function packArchive(folder: string, files: readonly SupportFile[], at: Date): Promise<Buffer> {
  const archive = pack();
  for (const { path, content } of files) archive.entry({ name: `${folder}/${path}`, mode: 0o600, mtime: at }, content);
  archive.finalize();
  return buffer(archive.pipe(createGzip()));
}
