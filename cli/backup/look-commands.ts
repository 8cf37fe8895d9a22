import { InvalidArgumentError, Option, type Command } from 'commander';
import type { OpenFlags, SelectionFlags } from './look-into-backup.ts';
import { type OutputFlags, outputOption } from '../output.ts';
import { atFlag, clusterArgument, durationArgument, reasonFlag } from '../flags.ts';
import { longestOpenHours } from '../../domain/backup/look.ts';
import { readSelector } from '../../api/label-selector.ts';
import type { ChangesFlags } from './list-changes.ts';

const load = () => import('./look-into-backup.ts');

/** Registers the commands that start an API server on a backup. */
export function registerLooking(command: Command): void {
  onBackup(command.command('open'))
    .summary('get a read-only kubeconfig for the cluster as it was')
    .description("Starts an API server on a backup, at 127.0.0.1 of the worker's host, and prints a read-only kubeconfig for it.")
    .option('-f, --filename <file>', 'write the kubeconfig to this file (mode 0600)')
    .addOption(new Option('--ttl <duration>', 'close the backup after this time').argParser(ttlArgument).default(3_600_000, '1h'))
    .action(async (cluster: string, id: string | undefined, flags: OpenFlags) => (await load()).openBackup(cluster, id, flags));
  command
    .command('close')
    .summary('close open backups before their time is up')
    .description('Ends the API servers of backup open, and removes their data.')
    .argument(...clusterArgument)
    .argument('[id]', 'ID of the backup (default: all that are open)')
    .action(async (cluster: string, id: string | undefined) => (await load()).closeBackup(cluster, id));
  selecting(onBackup(command.command('export')))
    .summary("print a backup's objects for kubectl apply")
    .description('Prints objects of a backup, Secrets included, in an order and form that kubectl can apply.')
    .action(async (cluster: string, id: string | undefined, flags: SelectionFlags) => (await load()).exportBackup(cluster, id, flags));
  selecting(onBackup(command.command('diff')))
    .summary('list what was deleted, changed and added since a backup')
    .description('Compares a backup with its cluster. Names objects and fields, but no values. Exits with 1 if they differ.')
    .addOption(outputOption())
    .action(async (cluster: string, id: string | undefined, flags: SelectionFlags & OutputFlags) =>
      (await load()).diffBackup(cluster, id, flags),
    );
  selecting(withKey(command.command('changes')))
    .summary('list when objects were created, changed and deleted')
    .description('Lists the recorded changes of objects, oldest first, to find the moment for --at. Names fields, but no values.')
    .option('--since <time>', 'only changes after this time: "2h", "12:00", "yesterday noon" (default: all that are kept)')
    .option('--until <time>', 'only changes up to this time')
    .addOption(outputOption())
    .action(async (cluster: string, flags: ChangesFlags) => (await import('./list-changes.ts')).listChanges(cluster, flags));
  command
    .command('drill')
    .summary('read every object of the newest backup now')
    .description("Opens the newest backup, reads every object, and compares the hashes of the cluster's etcd members.")
    .argument(...clusterArgument)
    .action(async (cluster: string) => (await import('./drill-backup.ts')).drillBackup(cluster));
}

function withKey(command: Command): Command {
  return command
    .argument(...clusterArgument)
    .option('--key <file>', "decrypt with this file from slipway backup key export, instead of the installation's own keys")
    .option(...reasonFlag);
}

function onBackup(command: Command): Command {
  return withKey(command)
    .argument('[id]', 'ID of the backup (default: the newest)')
    .option(...atFlag);
}

function selecting(command: Command): Command {
  return command
    .option('-n, --namespace <name>', 'only this Namespace and what is in it', once)
    .option('--kind <kinds>', 'only these kinds, as kubectl names them: secret,deploy', kindsArgument)
    .option('--name <name>', 'only objects with this name', once)
    .option('-l, --selector <labels>', 'only objects with these labels: app=shop', selectorArgument)
    .option('--all', 'also what controllers make, and Jobs and Pods that have ended');
}

/** An empty value, as of an unset variable, must not select the whole cluster. */
function once(text: string, earlier: string | undefined): string {
  if (text.trim() === '' || earlier !== undefined) throw new InvalidArgumentError('give it once, and with a value.');
  return text;
}

function kindsArgument(text: string, earlier: readonly string[] = []): readonly string[] {
  return [...earlier, ...text.split(',').map((kind) => once(kind.trim(), undefined))];
}

function selectorArgument(text: string, earlier: string | undefined): string {
  if (readSelector(once(text, earlier)) === undefined) throw new InvalidArgumentError('use for example app=shop,tier!=cache.');
  return text;
}

function ttlArgument(text: string): number {
  const ms = durationArgument(text);
  if (ms < 1000 || ms > longestOpenHours * 3_600_000) throw new InvalidArgumentError(`use 1s to ${longestOpenHours}h.`);
  return ms;
}
