/** Reads and writes the file with the histories of one workflow generation (ADR 14). */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { brotliCompressSync, brotliDecompressSync, constants } from 'node:zlib';
import type { History } from '@temporalio/common/proto-utils';

export type StoredHistory = { readonly workflowId: string; readonly history: History };
type Archive = { readonly generation: number; readonly histories: readonly StoredHistory[] };

const file = new URL('../../fixtures/workflow-histories.json.br', import.meta.url);

export const brokenReplayAdvice =
  'This code cannot continue the workflows of its own generation. Undo the change, or increase workflowGeneration in ' +
  'workflows/contracts/contracts.ts and then run `npm run record:histories`';

export const typeOf = ({ history }: StoredHistory): string =>
  history.events?.[0]?.workflowExecutionStartedEventAttributes?.workflowType?.name ?? '';

/** Recodes a payload's data. The file has it as text, which compresses far better than base64. */
const recode = (from: BufferEncoding, to: BufferEncoding) => (key: string, value: unknown) =>
  key === 'data' && typeof value === 'string' ? Buffer.from(value, from).toString(to) : value;

export function readArchive(): Archive {
  if (!existsSync(file)) return { generation: 0, histories: [] };
  return JSON.parse(brotliDecompressSync(readFileSync(file)).toString(), recode('latin1', 'base64'));
}

/** `clean` can change the file's text before it is compressed. */
export function writeArchive(archive: Archive, clean: (text: string) => string): void {
  const text = clean(JSON.stringify(archive, recode('base64', 'latin1')));
  writeFileSync(file, brotliCompressSync(text, { params: { [constants.BROTLI_PARAM_QUALITY]: 10 } }));
}
