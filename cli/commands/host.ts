import { Option, type Command } from 'commander';
import {
  addFollowFlags,
  clusterArgument,
  collectArgument,
  outsideWindowFlag,
  reasonFlag,
  type FollowFlags,
  dataLossFlag,
  type DataLossFlags,
} from '../flags.ts';
import type { AddFlags, ImportFlags } from '../hosts/add-hosts.ts';
import type { FreeFlags } from '../hosts/change-host.ts';
import type { TryFlags } from '../hosts/try-pool.ts';
import type { CheckFlags } from '../hosts/check-hosts.ts';
import type { PatchFlags, PatchScheduleFlags } from '../hosts/patch-hosts.ts';
import { outputFormats, outputOption, type OutputFormat } from '../output.ts';
import { planOutputOption, type PlanOutputFlags } from '../output.ts';

const host = ['<host>', 'name of the host, as slipway host list shows it'] as const;
const trust = ['--trust-on-first-use', 'accept the host key without comparing it; use this only in a network that you trust'] as const;

/**
 * Loads the code of each subcommand only when it runs, because loading Temporal's client would delay messages about
 * wrong flags.
 */
export function register(command: Command): void {
  command.description('Manages the inventory of your own machines. Clusters on hosts (SSHCluster) get their Machines from it.');
  registerAdd(command.command('add'));
  registerImport(command.command('import'));
  registerShowing(command);
  registerCheck(command.command('check'));
  registerTry(command.command('try'));
  registerUse(command);
  registerPatch(command);
}

function registerAdd(command: Command): void {
  command
    .summary('add a host, or update its settings')
    .description(
      'Adds hosts and checks them. Your own ssh logs in, and installs a login for Slipway. For a known host, updates the given settings.\n' +
        'With --key-file, Slipway uses that key instead, and you must confirm the host key. This prints its fingerprint on the host:\n' +
        '  ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub',
    )
    .argument('<address...>', 'IP address, DNS name, or without --key-file a name of your ssh')
    .option('--user <user>', 'root, or a user who may run sudo; with --key-file without a password')
    .option('--key-file <file>', 'private SSH key of that user; it is stored encrypted, so its passphrase is needed only now')
    .option('--port <port>', 'SSH port (default: 22)')
    .option('--node-address <ip|cidr>', 'address for Kubernetes, or its network, which later hosts of the pool inherit; "none" removes it')
    .option('--name <name>', 'name of the host in Slipway (default: its address)')
    .option('--pool <pool>', 'group of hosts that clusters choose from (default: "default")')
    .option('--label <key=value>', 'label by which clusters can select the host; may be repeated', collectArgument)
    .option('--failure-domain <name>', 'group of hosts that can fail together, such as a rack or a room')
    .addOption(new Option('--fingerprint <sha256>', 'expected fingerprint of the host key, "SHA256:…"').conflicts('trustOnFirstUse'))
    .option('--jump <[user@]host[:port]>', 'SSH server through which Slipway reaches the host; "none" removes it (default user: --user)')
    .option('--jump-key-file <file>', 'private SSH key for the jump host; it is stored encrypted (default: --key-file)')
    .option('--jump-fingerprint <sha256>', "expected fingerprint of the jump host's key")
    .option(...trust)
    .option(...reasonFlag)
    .action(async (addresses: readonly string[], flags: AddFlags) => (await import('../hosts/add-hosts.ts')).addHosts(addresses, flags));
}

function registerImport(command: Command): void {
  command
    .summary('add the hosts of a file')
    .description(
      'Adds the hosts of a CSV file (columns address, port, user, name, pool, failure domain, labels, key file, fingerprint; only address\n' +
        'is required), of an Ansible inventory, whose groups become labels, or of SSHHostPools. A file with errors is refused as a whole.',
    )
    .requiredOption(
      '-f, --filename <file>',
      'CSV, Ansible inventory (INI, YAML, JSON) or manifest, "-" for standard input; may be given several times',
      collectArgument,
    )
    .option('--user <user>', 'default for hosts that have none in the file')
    .option('--key-file <file>', 'default for hosts that have none in the file')
    .addOption(new Option('--own-login', 'let your ssh install a login for Slipway on each host, as "host add" does').conflicts('keyFile'))
    .option('--group <name>', 'only the hosts of this group of an Ansible inventory')
    .option('--pool <pool>', 'default for hosts that have none in the file')
    .option('--jump <[user@]host[:port]>', 'default for hosts that have none in the file')
    .option('--jump-key-file <file>', 'default for jump hosts that have none in the file')
    .option('--jump-fingerprint <sha256>', 'default for jump hosts that have none in the file')
    .option(...trust)
    .option(...reasonFlag)
    .action(async (flags: ImportFlags) => (await import('../hosts/add-hosts.ts')).importHosts(flags));
}

function registerShowing(command: Command): void {
  command
    .command('list')
    .summary('list all hosts and the clusters that use them')
    .description('Lists the hosts of the inventory, with the Machine that runs on each, and the other machines of provisioners.')
    .addOption(outputOption(outputFormats))
    .action(async ({ output }: { readonly output: OutputFormat }) => (await import('../hosts/show-hosts.ts')).listHosts(output));
  command
    .command('describe')
    .summary('show the details of a host')
    .description('Shows the details of a host, with the findings of its last check.')
    .argument(...host)
    .addOption(outputOption())
    .action(async (name: string, { output }: { readonly output: OutputFormat }) =>
      (await import('../hosts/show-hosts.ts')).describeHost(name, output),
    );
}

function registerCheck(command: Command): void {
  command
    .summary('check whether hosts are ready to become Machines')
    .description(
      'Checks hosts, and lists each problem that keeps a Machine from running there, with its remedy. Exits with 1 if there is any.\n' +
        "A host that fails is in quarantine until a later check passes. With --clean, a cluster's remains are removed first.",
    )
    .argument('[host...]', 'names of the hosts')
    .option('--all', 'check all hosts of the inventory')
    .option('--pull <image>', 'also pull this image, as the kubelet would; exit with 1 if that fails')
    .option('--clean', 'clean unused hosts that have remains of a cluster')
    .option('-y, --yes', 'do not ask for confirmation')
    .option(dataLossFlag[0], 'with --clean: also wipe hosts that run a Node of another cluster')
    .addOption(outputOption())
    .option(...reasonFlag)
    .action(async (names: readonly string[], flags: CheckFlags) => (await import('../hosts/check-hosts.ts')).checkHosts(names, flags));
}

function registerTry(command: Command): void {
  command
    .summary("try a pool's provisioner with one machine")
    .description(
      'Makes one machine, repeats the request, lists the machine, logs in, checks it as a host, and removes everything.\n' +
        'The report has no secrets. Exits with 1 if a step fails.',
    )
    .argument('<pool/name>', 'a pool that `slipway host import` or `slipway apply` has stored')
    .option('--endpoint', 'also ask for an endpoint, such as a load balancer')
    .option('-y, --yes', 'do not ask for confirmation')
    .addOption(outputOption())
    .option(...reasonFlag)
    .action(async (pool: string, flags: TryFlags) => (await import('../hosts/try-pool.ts')).tryPool(pool, flags));
}

function registerUse(command: Command): void {
  command
    .command('cordon')
    .summary('place no new Machine on a host')
    .description('Places no new Machine on a host. Its current Machine stays.')
    .argument(...host)
    .option(...reasonFlag)
    .action(async (name: string, flags: { readonly reason?: string }) => (await import('../hosts/change-host.ts')).cordonHost(name, flags));
  command
    .command('uncordon')
    .summary('allow new Machines on a host again')
    .description('Allows new Machines on a host again.')
    .argument(...host)
    .option(...reasonFlag)
    .action(async (name: string) => (await import('../hosts/change-host.ts')).uncordonHost(name));
  addFollowFlags(command.command('drain'))
    .summary("replace a host's Machine with one on another host")
    .description(
      'Cordons a host, and replaces its Machine with one on another host. Its Pods are evicted first.\n' +
        'The host is then cleaned, and stays cordoned.',
    )
    .argument(...host)
    .option('-y, --yes', 'do not ask for confirmation')
    .option(...dataLossFlag)
    .addOption(planOutputOption())
    .option(...reasonFlag)
    .action(
      async (name: string, flags: FollowFlags & DataLossFlags & PlanOutputFlags & { readonly yes?: true; readonly reason?: string }) =>
        (await import('../hosts/change-host.ts')).drainHost(name, flags),
    );
  command
    .command('remove')
    .summary('remove an unused host from the inventory')
    .description(
      'Removes an unused host from the inventory, and deletes its stored SSH key. Nothing is changed on the host.\n' +
        'A machine that a provisioner created is deleted, even if it belongs to no cluster. pool/NAME removes an unused provisioner.',
    )
    .argument(...host)
    .option(dataLossFlag[0], 'delete a machine in state "unknown", whose volumes Slipway cannot see')
    .option(...reasonFlag)
    .action(async (name: string, flags: DataLossFlags) => (await import('../hosts/change-host.ts')).removeHost(name, flags));
  command
    .command('free')
    .summary("free a host that still has files of a cluster's volumes")
    .description('Lets other clusters get a host in state "has data". Say whether the files of the former cluster\'s volumes go or stay.')
    .argument(...host)
    .addOption(new Option('--wipe', 'delete the files').conflicts('keepFiles'))
    .option('--keep-files', "leave the files, which the next cluster's Pods may then read")
    .option('-y, --yes', 'do not ask for confirmation')
    .option(...reasonFlag)
    .action(async (name: string, flags: FreeFlags) => (await import('../hosts/change-host.ts')).freeHost(name, flags));
  command
    .command('forget')
    .summary('say that you have deleted all machines of a pool yourself')
    .description(
      "Lets a pool go on whose provisioner finds none of its machines, or nothing of a deleted cluster. Until then, Slipway takes the pool's\n" +
        'credential for that of another project. A machine that answers is never forgotten.',
    )
    .argument('<pool/name>', 'a pool with a provisioner')
    .option('-y, --yes', 'do not ask for confirmation')
    .option(...reasonFlag)
    .action(async (pool: string, flags: { readonly yes?: true }) => (await import('../hosts/change-host.ts')).forgetMachines(pool, flags));
}

function registerPatch(command: Command): void {
  addFollowFlags(command.command('patch'))
    .summary("install system updates on a cluster's hosts")
    .description(
      "Installs system updates on the hosts of a cluster's Machines, one at a time and workers first: drain, update, reboot if the host\n" +
        'requires it, wait until the Node is Ready, uncordon. A host without updates is not drained. A host that fails stops the rest.',
    )
    .argument(...clusterArgument)
    .option('--machine <name>', 'only the host of this Machine; may be repeated', collectArgument)
    .option('--dry-run', 'show the steps, and do nothing')
    .addOption(planOutputOption())
    .option('-y, --yes', 'do not ask for confirmation')
    .option(...outsideWindowFlag)
    .option(...reasonFlag)
    .action(async (cluster: string, flags: PatchFlags) => (await import('../hosts/patch-hosts.ts')).patchHosts(cluster, flags));
  command
    .command('patch-schedule')
    .summary("patch a cluster's hosts on a schedule")
    .description('Shows, sets or removes the times at which Slipway starts a patch of all hosts of a cluster.')
    .argument(...clusterArgument)
    .option('--cron <expression>', 'when: minute hour day month weekday, or @weekly and the like')
    .option('--time-zone <name>', 'time zone of the schedule, such as Europe/Berlin (default: UTC)')
    .addOption(new Option('--remove', 'remove the schedule; a running patch continues').conflicts(['cron', 'timeZone']))
    .option(...reasonFlag)
    .action(async (cluster: string, flags: PatchScheduleFlags) =>
      (await import('../hosts/patch-hosts.ts')).changePatchSchedule(cluster, flags),
    );
}
