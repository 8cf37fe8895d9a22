import { resolve } from 'node:path';
import type { Command } from 'commander';
import { readVariable } from '../../api/environment.mjs';
import { storeAddressForms, type StoreAddress } from '../../api/store-address.ts';
import { ConflictError, UsageError } from '../../client/errors.ts';
import { localHome, requireStoreAddress, shownStore } from '../../client/local/home.ts';
import { runningRecord } from '../../client/local/process-record.ts';
import { findMoved } from '../../client/moved/move-record.ts';
import { shellWord } from '../../client/shell-word.ts';
import { keepOutOfGit } from '../keep-out-of-git.ts';
import { knownVariables, mergeVariables, saveVariables, useSavedVariables } from '../local/saved-variables.ts';
import { runStoreTool } from '../local/store-tool.ts';
import { passOn } from '../move/on-host.ts';
import { outputOption, writeValue, type OutputFormat } from '../output.ts';
import { formatBytes } from '../render/bytes.ts';
import { renderNext } from '../render/next.ts';
import { writeData, writeStory, writeWarning } from '../terminal.ts';
import { counted } from '../render/text.ts';

type CopyFlags = { readonly from?: string; readonly to?: string; readonly output: OutputFormat };

export function register(command: Command): void {
  command.description('Manages the store, which keeps manifests, machines, secrets and the journal. Needs neither Temporal nor a worker.');
  command
    .command('copy')
    .summary('copy the store to a directory or a PostgreSQL database')
    .description(
      'Copies the store to an empty place, and compares both by count and digest. Stop all its workers first.\n' +
        'The source stays unchanged, and the copy needs the same key. A password comes from PGPASSWORD.',
    )
    .option('--from <store>', `${storeAddressForms} (default: SLIPWAY_STORE)`)
    .option('--to <store>', 'destination, in the same form as --from (default: SLIPWAY_STORE)')
    .addOption(outputOption())
    .action(copy);
  const key = command
    .command('key')
    .summary("manage the key that encrypts the store's secrets")
    .description("The key that the store's secrets are encrypted with. All workers of a store need the same key.");
  key
    .command('generate')
    .summary('write a new key to a file')
    .description('Writes a new key to a file that only you can read: for SLIPWAY_STORE_KEY_FILE, or for a secret manager.')
    .requiredOption('-f, --file <file>', 'the file to create')
    .action(async ({ file }: { readonly file: string }) => {
      await keepOutOfGit(resolve(file));
      await runStoreTool({ kind: 'generateKey', path: resolve(file) }, 'no key was written');
      writeStory(`wrote ${file}: keep a copy of it, because the store's secrets cannot be read without it`);
    });
  key
    .command('change')
    .summary("encrypt the store's secrets with another key")
    .description("Encrypts the store's secrets with a new key. Stop all its workers first. Copies that you have made keep the old key.")
    .option('-f, --file <file>', 'a key from "generate", if you supply the key yourself (default: a new one in SLIPWAY_HOME)')
    .action(changeKey);
}

async function changeKey({ file }: { readonly file?: string }): Promise<void> {
  const home = useSavedVariables();
  const moved = findMoved(home);
  if (moved !== undefined && file === undefined) return void (await passOn(moved, ['store', 'key', 'change']));
  refuseWhileUsed(addressOf(undefined, '').shown, 'and could no longer read it', 'the key was not changed');
  const answer = await runStoreTool(
    { kind: 'changeKey', ...(file !== undefined && { path: resolve(file) }) },
    'no secret is lost, and the same command continues the change',
  );
  if (answer.kind !== 'changed') throw new TypeError(`the program that changes the key gave the unexpected answer "${answer.kind}"`);
  writeStory(`encrypted ${counted(answer.count, 'secret')} with the key in ${answer.path}: keep a copy of it, and give it to every worker`);
  if (answer.damaged.length > 0) {
    writeWarning(
      `these secrets were damaged before, and stay as they are: ${answer.damaged.join(', ')}. Restore them from a copy of the store, and change the key again`,
    );
  }
  // A key from a command or from the environment is the owner's to replace.
  if (file !== undefined && (readVariable('SLIPWAY_STORE_KEY') ?? readVariable('SLIPWAY_STORE_KEY_COMMAND')) === undefined) {
    const known = knownVariables(home);
    // The shell may name another store than the installation's own.
    if (localHome({ ...known, SLIPWAY_HOME: home.root }).store === home.store) {
      saveVariables(home, mergeVariables(known, { SLIPWAY_STORE_KEY_FILE: answer.path }), known);
    }
  }
  writeStory(renderNext([...(file === undefined ? [] : [`export SLIPWAY_STORE_KEY_FILE=${shellWord(answer.path)}`]), 'slipway up']));
}

function refuseWhileUsed(store: string, consequence: string, unchanged: string): void {
  const home = localHome();
  const moved = findMoved(home);
  if (moved !== undefined && store === shownStore(home)) {
    throw new ConflictError({ what: `the store has moved to ${moved.host}`, unchanged, next: ['slipway move   (brings it back)'] });
  }
  const worker = runningRecord(home, 'worker');
  if (worker === undefined || (worker.store ?? shownStore(home)) !== store) return;
  throw new ConflictError({
    what: `the worker (process ${worker.pid}) uses the store in ${store}, ${consequence}`,
    unchanged,
    next: ['slipway down'],
  });
}

async function copy(flags: CopyFlags): Promise<void> {
  useSavedVariables();
  const [from, to] = [addressOf(flags.from, '--from'), addressOf(flags.to, '--to')];
  if (from.shown === to.shown) {
    throw new UsageError({ what: `--from and --to are both ${from.shown}`, unchanged: 'nothing was copied' });
  }
  refuseWhileUsed(from.shown, 'and the copy would lack what it writes', 'nothing was copied');
  if (to.kind === 'directory') await keepOutOfGit(to.path);
  const answer = await runStoreTool(
    { kind: 'copy', from, to },
    'the source is unchanged, and so is any store that already was at the destination',
  );
  if (answer.kind !== 'copied') throw new TypeError(`the program that copies the store gave the unexpected answer "${answer.kind}"`);
  if (flags.output === 'json' || flags.output === 'yaml') return writeValue(answer.copy, flags.output);
  const { id, count, bytes, digest } = answer.copy;
  writeData(`copied store ${id} from ${from.shown} to ${to.shown}\nboth have ${count} values (${formatBytes(bytes)}), ${digest}`);
  writeStory(renderNext([...(flags.to === undefined ? [] : [`export SLIPWAY_STORE=${shellWord(to.shown)}`]), 'slipway up']));
}

function addressOf(given: string | undefined, flag: string): StoreAddress {
  if (given === undefined) return requireStoreAddress(localHome().store, 'SLIPWAY_STORE');
  const address = requireStoreAddress(given, flag);
  if (address.kind === 'directory' || address.parameters.password === undefined) return address;
  throw new UsageError({
    what: `${flag} contains a password, which every user of this host can read in the list of processes`,
    unchanged: 'nothing was copied',
    next: [`put the password into PGPASSWORD, or the whole address into SLIPWAY_STORE and leave out ${flag}`],
  });
}
