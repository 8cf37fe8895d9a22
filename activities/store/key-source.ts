import { execFile } from 'node:child_process';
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
function runKeyCommand(command: string): Promise<string> {
  return new Promise((resolve, reject) => {
    const child = execFile('/bin/sh', ['-c', command], { timeout: COMMAND_TIMEOUT_MS, killSignal: 'SIGKILL' }, (error, stdout) => {
      if (error === null) return resolve(stdout);
      const how =
        error.killed === true
          ? `did not end within ${COMMAND_TIMEOUT_MS / 1000} s`
          : `failed (${error.signal ?? `exit status ${error.code}`})`;
      reject(new StoreKeyFileError(`SLIPWAY_STORE_KEY_COMMAND ${how}. Nothing was changed. Run it by hand to see why.`));
    });
    // Closes standard input, so that a key command which prompts for a passphrase fails at once.
    child.stdin?.end();
  });
}
