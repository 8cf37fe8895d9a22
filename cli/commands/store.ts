import { resolve } from 'node:path';
import type { Command } from 'commander';
import { storeAddressForms, type StoreAddress } from '../../api/store-address.ts';
import { ConflictError, UsageError } from '../../client/errors.ts';
import { localHome, requireStoreAddress, shownStore } from '../../client/local/home.ts';
import { runningRecord } from '../../client/local/process-record.ts';
import { shellWord } from '../../client/shell-word.ts';
import { runStoreTool } from '../local/store-tool.ts';
import { outputOption, writeValue, type OutputFormat } from '../output.ts';
import { formatBytes } from '../render/bytes.ts';
import { renderNext } from '../render/next.ts';
import { writeData, writeStory } from '../terminal.ts';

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
  command
    .command('key')
    .summary("manage the key that encrypts the store's secrets")
    .description("The key that the store's secrets are encrypted with. All workers of a store need the same key.")
    .command('generate')
    .summary('write a key for a new store')
    .description(
      'Writes a key for a new store to a file that only you can read: for SLIPWAY_STORE_KEY_FILE, or for a secret manager.\n' +
        'The key cannot be changed once a worker has used the store.',
    )
    .requiredOption('-f, --file <file>', 'the file to create')
    .action(async ({ file }: { readonly file: string }) => {
      await runStoreTool({ kind: 'generateKey', path: resolve(file) }, 'no key was written');
      writeStory(`wrote ${file}: keep a copy of it, because the store's secrets cannot be read without it`);
    });
}

async function copy(flags: CopyFlags): Promise<void> {
  const [from, to] = [addressOf(flags.from, '--from'), addressOf(flags.to, '--to')];
  if (from.shown === to.shown) {
    throw new UsageError({ what: `--from and --to are both ${from.shown}`, unchanged: 'nothing was copied' });
  }
  const home = localHome();
  const worker = runningRecord(home, 'worker');
  if (worker !== undefined && (worker.store ?? shownStore(home)) === from.shown) {
    throw new ConflictError({
      what: `the worker (process ${worker.pid}) uses the store in ${from.shown}, and the copy would lack what it writes`,
      unchanged: 'nothing was copied',
      next: ['slipway down'],
    });
  }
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
