import { decodeText } from '../../api/decode-text.mjs';
import { runProgram } from '../../config/run-program.mjs';
import { StoreKeyFileError } from './errors.ts';
import { decodeKey, readKeyFile, type StoreKey } from './store-key.ts';

/** Where a worker gets the store's key. It is never in the store, so that a dump of the database reveals no secret. */
export type KeySource =
  | {
      readonly kind: 'file';
      readonly path: string;
      /** Whether a new store may create its key file. Only true for the default path, because a custom path may be on an unmounted disk. */
      readonly create: boolean;
    }
  | { readonly kind: 'environment'; readonly text: string }
  | { readonly kind: 'command'; readonly command: string };

const COMMAND_TIMEOUT_MS = 60_000;

/**
 * Reads the store's encryption key from a file, the environment or a command. Returns undefined if the file does not exist.
 * @throws StoreKeyFileError
 */
export async function readKey(source: KeySource): Promise<StoreKey | undefined> {
  if (source.kind === 'file') return readKeyFile(source.path);
  return decodeKey(describeSource(source), source.kind === 'environment' ? source.text : await runKeyCommand(source.command));
}

export function describeSource(source: KeySource): string {
  if (source.kind === 'file') return `the key file ${source.path}`;
  return source.kind === 'environment' ? 'SLIPWAY_STORE_KEY' : 'the output of SLIPWAY_STORE_KEY_COMMAND';
}

/** The error quotes neither the command nor its output, because each of them may contain a secret. */
async function runKeyCommand(command: string): Promise<string> {
  const { stdout, problem } = await runProgram('/bin/sh', ['-c', command], { timeoutMs: COMMAND_TIMEOUT_MS });
  if (problem === undefined) return decodeText(stdout);
  throw new StoreKeyFileError(`SLIPWAY_STORE_KEY_COMMAND ${problem}. Nothing was changed. Run it by hand to see why.`);
}
