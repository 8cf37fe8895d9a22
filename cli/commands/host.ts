import { Option, type Command } from 'commander';
import { parseNameOf } from '../arguments/resources.ts';
import { reasonFlag, addFollowFlags, collectArgument, type FollowFlags } from '../flags.ts';
import type { AddFlags } from '../hosts/add-host.ts';
import type { CheckFlags } from '../hosts/check-hosts.ts';
import type { ImportFlags } from '../hosts/import-hosts.ts';
import type { PatchFlags, PatchScheduleFlags } from '../hosts/patch-hosts.ts';
import { outputFormats, outputOption, type OutputFormat } from '../output.ts';

const host = ['<host>', 'its name, as slipway host list shows it'] as const;
const cluster = ['<cluster>', 'cluster/NAME or NAME'] as const;
const trust = ['--trust-on-first-use', 'take the host key that is shown: in a network that you trust'] as const;

/**
 * Loads the code of each subcommand only when it runs, because loading Temporal's client would delay messages about
 * wrong flags.
 */
export function register(command: Command): void {
  command.description(
    'Keeps the inventory of machines that you own and lend to Slipway: clusters on hosts (SSHCluster) get their Machines from it.',
  );
  registerAdd(command.command('add'));
  registerImport(command.command('import'));
  registerShowing(command);
  registerCheck(command.command('check'));
  registerUse(command);
  registerPatch(command);
}

function registerAdd(command: Command): void {
  command
    .summary('lend a host, or change what is known of it')
    .description(
      'Adds a host, once Slipway can log in there and is root, and checks it. For a host that is there already it changes what is given.\n' +
        'The first time somebody has to say that the host key is the right one. On the host itself this prints its fingerprint:\n' +
        '  ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub',
    )
    .argument('<address>', 'IP address or DNS name')
    .requiredOption('--user <user>', 'root, or somebody who may use sudo without a password')
    .requiredOption('--key-file <file>', 'private key that lets that user in; it is stored encrypted')
    .option('--port <port>', 'of its sshd (default: 22)')
    .option('--name <name>', 'what it is called here (default: its address)')
    .option('--pool <pool>', 'group of hosts that clusters choose from (default: "default")')
    .option('--label <key=value>', 'for selectors of clusters; may be repeated', collectArgument)
    .option('--failure-domain <name>', 'what fails together: a rack, a room')
    .addOption(new Option('--fingerprint <sha256>', 'of its host key, "SHA256:…"').conflicts('trustOnFirstUse'))
    .option(...trust)
    .option(...reasonFlag)
    .action(async (address: string, flags: AddFlags) => (await import('../hosts/add-host.ts')).addHost(address, flags));
}

function registerImport(command: Command): void {
  command
    .summary('add the hosts of a file')
    .description(
      'Adds the hosts of a CSV file (columns address, port, user, name, pool, failure domain, labels, key file, fingerprint; the first alone\n' +
        'is needed), of an Ansible inventory, whose groups become labels, or of SSHHostPools. A file with errors is refused as a whole.',
    )
    .requiredOption(
      '-f, --filename <file>',
      'CSV, Ansible inventory (INI, YAML, JSON) or manifest, "-" for standard input; may be given several times',
      collectArgument,
    )
    .option('--user <user>', 'of hosts that say none')
    .option('--key-file <file>', 'of hosts that say none')
    .option('--pool <pool>', 'of hosts that say none')
    .option(...trust)
    .option(...reasonFlag)
    .action(async (flags: ImportFlags) => (await import('../hosts/import-hosts.ts')).importHosts(flags));
}

function registerShowing(command: Command): void {
  command
    .command('list')
    .summary('all hosts, and whose they are now')
    .description('Lists the hosts of the inventory, and which Machine each of them is.')
    .addOption(outputOption(outputFormats))
    .action(async ({ output }: { readonly output: OutputFormat }) => (await import('../hosts/show-hosts.ts')).listHosts(output));
  command
    .command('describe')
    .summary('all that is known of a host')
    .description('Shows all that is known of a host, with what its last check has found.')
    .argument(...host)
    .addOption(outputOption(['table', 'json', 'yaml']))
    .action(async (name: string, { output }: { readonly output: OutputFormat }) =>
      (await import('../hosts/show-hosts.ts')).describeHost(name, output),
    );
}

function registerCheck(command: Command): void {
  command
    .summary('whether hosts are fit for Machines, and why not')
    .description(
      'Looks at hosts and names all that keeps a Machine from them, with what to do about it. Exits with 1 where there is any. A host that\n' +
        'fails is in quarantine until a later check passes. With --clean, what a cluster has left there is removed first.',
    )
    .argument('[host...]', 'their names')
    .option('--all', 'all of the inventory')
    .option('--clean', 'clean those that nobody uses and that are not clean')
    .option('-y, --yes', "do not ask, also where another cluster's files are removed")
    .addOption(outputOption(['table', 'json', 'yaml']))
    .option(...reasonFlag)
    .action(async (names: readonly string[], flags: CheckFlags) => (await import('../hosts/check-hosts.ts')).checkHosts(names, flags));
}

function registerUse(command: Command): void {
  command
    .command('cordon')
    .summary('have no other Machine made on a host')
    .description('Has no other Machine made on a host; the one that is there stays.')
    .argument(...host)
    .option(...reasonFlag)
    .action(async (name: string, flags: { readonly reason?: string }) => (await import('../hosts/change-host.ts')).cordonHost(name, flags));
  command
    .command('uncordon')
    .summary('let Machines be made there again')
    .description('Lets Machines be made on a host again.')
    .argument(...host)
    .option(...reasonFlag)
    .action(async (name: string) => (await import('../hosts/change-host.ts')).uncordonHost(name));
  addFollowFlags(command.command('drain'))
    .summary('have its Machine replaced on another host')
    .description(
      'Cordons a host, and has the Machine that is there replaced on another one: its Pods move first. Then the host is cleaned, and stays cordoned.',
    )
    .argument(...host)
    .option('-y, --yes', 'do not ask')
    .option(...reasonFlag)
    .action(async (name: string, flags: FollowFlags & { readonly yes?: true; readonly reason?: string }) =>
      (await import('../hosts/drain-host.ts')).drainHost(name, flags),
    );
  command
    .command('remove')
    .summary('take a host back')
    .description('Takes a host that nobody uses out of the inventory, and deletes its key there. Nothing is changed on the host.')
    .argument(...host)
    .option(...reasonFlag)
    .action(async (name: string) => (await import('../hosts/change-host.ts')).removeHost(name));
}

function registerPatch(command: Command): void {
  addFollowFlags(command.command('patch'))
    .summary("install system updates on a cluster's hosts")
    .description(
      "Installs system updates on the hosts of a cluster's Machines, one at a time and workers first: drain, apt upgrade, reboot if the host\n" +
        'requires it, wait until the Node is Ready, uncordon. A host without updates is not drained. A host that fails stops the rest.',
    )
    .argument(...cluster)
    .option('--machine <name>', 'only the host of this Machine; may be repeated', collectArgument)
    .option('--dry-run', 'show the steps, and do nothing')
    .option('-y, --yes', 'do not ask')
    .option(...reasonFlag)
    .action(async (argument: string, flags: PatchFlags) =>
      (await import('../hosts/patch-hosts.ts')).patchHosts(parseNameOf('cluster', [argument]), flags),
    );
  command
    .command('patch-schedule')
    .summary("patch a cluster's hosts by the clock")
    .description('Shows, sets or removes the times at which Slipway starts a patch of all hosts of a cluster.')
    .argument(...cluster)
    .option('--cron <expression>', 'when: minute hour day month weekday, or @weekly and the like')
    .option('--time-zone <name>', 'where these times count, such as Europe/Berlin (default: UTC)')
    .addOption(new Option('--remove', 'remove the schedule; a running patch continues').conflicts(['cron', 'timeZone']))
    .option(...reasonFlag)
    .action(async (argument: string, flags: PatchScheduleFlags) =>
      (await import('../hosts/patch-hosts.ts')).changePatchSchedule(parseNameOf('cluster', [argument]), flags),
    );
}
