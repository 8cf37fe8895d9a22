import type { Command } from 'commander';
import { keepArgument } from '../backup/keep-argument.ts';
import type { VerifyFlags } from '../backup/verify-backup.ts';
import { addFollowFlags, clusterArgument, durationArgument, reasonFlag, type FollowFlags } from '../flags.ts';
import { outputOption, type OutputFormat } from '../output.ts';
import { registerLooking } from '../backup/look-commands.ts';

const idArgument = ['<id>', 'ID of the backup, as slipway backup list shows it'] as const;

/**
 * Loads the code of each subcommand only when it runs, because loading Temporal's client would delay messages about
 * wrong flags.
 */
export function register(command: Command): void {
  command.description(
    'Takes, lists, verifies, opens and schedules backups of clusters. One backup is enough to recover a cluster. Backups are encrypted with your key.',
  );
  registerCreate(command.command('create'));
  registerShowing(command);
  registerVerify(command.command('verify'));
  registerLooking(command);
  registerRest(command);
  registerSchedule(command.command('schedule'));
  registerKey(
    command
      .command('key')
      .summary('manage the key that encrypts backups')
      .description('Manages the key that encrypts backups. No backup can be restored without its private key.'),
  );
}

function registerCreate(command: Command): void {
  addFollowFlags(command)
    .summary('take a backup now')
    .description('Takes a backup now, and shows its progress. The backup is kept until you delete it.')
    .argument(...clusterArgument)
    .option(...reasonFlag)
    .action(async (cluster: string, flags: FollowFlags & { readonly reason?: string }) =>
      (await import('../backup/create-backup.ts')).createBackup(cluster, flags),
    );
}

function registerShowing(command: Command): void {
  command
    .command('list')
    .summary("list a cluster's backups, newest first")
    .description("Lists a cluster's backups, newest first. Works for deleted clusters too.")
    .argument('[cluster]', `${clusterArgument[1]} (default: all clusters that exist)`, clusterArgument[2])
    .addOption(outputOption(['table', 'wide', 'json', 'yaml', 'name']))
    .action(async (cluster: string | undefined, { output }: { readonly output: OutputFormat }) => {
      const { listAllBackups, listBackups } = await import('../backup/show-backups.ts');
      return cluster === undefined ? listAllBackups(output) : listBackups(cluster, output);
    });
  command
    .command('describe')
    .summary("show a backup's details; needs no key")
    .description('Shows the details of a backup that can be read without its key.')
    .argument(...clusterArgument)
    .argument(...idArgument)
    .addOption(outputOption())
    .action(async (cluster: string, id: string, { output }: { readonly output: OutputFormat }) =>
      (await import('../backup/show-backups.ts')).describeBackup(cluster, id, output),
    );
}

function registerVerify(command: Command): void {
  command
    .summary('check that a backup is complete and intact')
    .description(
      "Reads a whole backup, and checks its encryption, its checksums and etcd's snapshot hash. With --restore, also starts a temporary\n" +
        'etcd from the snapshot, and reports how long that took and how old the data is.',
    )
    .argument(...clusterArgument)
    .argument('[id]', 'ID of the backup (default: the newest)')
    .option('--restore', 'also restore the snapshot into a temporary etcd, and query that')
    .option('--key <file>', "decrypt with this file from slipway backup key export, instead of the installation's own keys")
    .addOption(outputOption())
    .action(async (cluster: string, id: string | undefined, flags: VerifyFlags) =>
      (await import('../backup/verify-backup.ts')).verifyBackup(cluster, id, flags),
    );
}

function registerRest(command: Command): void {
  command
    .command('delete')
    .summary('delete a backup')
    .description('Deletes a backup permanently.')
    .argument(...clusterArgument)
    .argument(...idArgument)
    .option('-y, --yes', 'do not ask for confirmation')
    .option('--allow-data-loss', "delete it even if it is the cluster's last usable backup")
    .option(...reasonFlag)
    .action(async (cluster: string, id: string, flags: { readonly yes?: true; readonly allowDataLoss?: true }) =>
      (await import('../backup/delete-backup.ts')).deleteBackup(cluster, id, flags),
    );
  command
    .command('download')
    .summary('download a backup, still encrypted')
    .description('Downloads a backup, still encrypted. The file appears only when it is complete.')
    .argument(...clusterArgument)
    .argument(...idArgument)
    .option('-f, --filename <file>', 'file to write (default: ID.slipway-backup in the current folder)')
    .option(...reasonFlag)
    .action(async (cluster: string, id: string, flags: { readonly filename?: string }) =>
      (await import('../backup/download-backup.ts')).downloadBackup(cluster, id, flags),
    );
  command
    .command('audit-log')
    .summary('print the audit logs of former control planes')
    .description(
      'Prints the audit logs that Slipway has saved before it removed control planes, oldest first. Works for deleted clusters too.',
    )
    .argument(...clusterArgument)
    .option('--machine <name>', 'print only the log of this Machine')
    .action(async (cluster: string, flags: { readonly machine?: string }) =>
      (await import('../backup/audit-log.ts')).printAuditLogs(cluster, flags),
    );
}

function registerSchedule(command: Command): void {
  command
    .summary('take backups on a schedule')
    .description(
      "Shows, sets or changes a cluster's backup schedule. A BackupSchedule of the manifest can be paused and triggered here,\n" +
        'but changed only in the manifest. Settings without a flag stay unchanged; a new schedule has the defaults.\n' +
        'A cluster on hosts or in a cloud has a schedule until you remove it.',
    )
    .argument(...clusterArgument)
    .option('--cron <expression>', 'when: minute hour day month weekday, or @daily and the like (default: "*/10 * * * *")')
    .option('--time-zone <name>', 'time zone of the schedule, such as Europe/Berlin (default: UTC)')
    .option('--keep <rule>', 'which backups to keep: "3" for the newest three, or any of "last=4,hourly=24,daily=7"', keepArgument)
    .option(
      '--max-age <duration>',
      "backups count as unhealthy if the newest is older than this (default: a little more than the schedule's interval)",
      durationArgument,
    )
    .option(
      '--catchup-window <duration>',
      "skip a missed backup if it is overdue by more than this (default: the schedule's interval)",
      durationArgument,
    )
    .option('--pause', 'take no scheduled backups until --resume')
    .option('--resume', 'resume a paused schedule')
    .option('--trigger', 'take a backup now, unless one is running')
    .option('--remove', 'remove the schedule; existing backups are kept')
    .addOption(outputOption())
    .option(...reasonFlag)
    .action(async (cluster: string, flags) => (await import('../backup/schedule.ts')).changeSchedule(cluster, flags));
}

function registerKey(command: Command): void {
  command
    .command('export')
    .summary('write the private backup keys to a file')
    .description(
      "Writes the keys that decrypt this installation's backups to a file (mode 0600). Keep the file apart from the installation:\n" +
        'if both are lost, no backup can be restored. describe reports backups as unhealthy until you have exported the keys.',
    )
    .requiredOption('-f, --filename <file>', 'file to write; it must not exist yet')
    .option(...reasonFlag)
    .action(async ({ filename }: { readonly filename: string }) => (await import('../backup/keys.ts')).exportKeys(filename));
  command
    .command('rotate')
    .summary('encrypt new backups with a new key')
    .description(
      'Creates a new key that encrypts all further backups, and writes all keys to ~/slipway-backup-keys. Older backups need the older key.',
    )
    .option('-y, --yes', 'do not ask for confirmation')
    .option(...reasonFlag)
    .action(async (flags: { readonly yes?: true }) => (await import('../backup/keys.ts')).rotateKey(flags));
  command
    .command('list')
    .summary('list the backup keys, and who exported them')
    .description('Lists the backup keys, the current one first, with who exported each and when.')
    .addOption(outputOption())
    .action(async ({ output }: { readonly output: OutputFormat }) => (await import('../backup/keys.ts')).listKeys(output));
}
