import { InvalidArgumentError, type Command } from 'commander';
import { defined } from '../../api/defined.ts';
import { checkEndpointHost } from '../../api/validation/hosts.ts';
import { isBackupId } from '../../domain/backup/backup-id.ts';
import type { EndpointChoice } from '../../domain/recovery/decide-endpoint.ts';
import { addFollowFlags, atFlag, reasonFlag, collectArgument, endpointArgument, refuseFlags } from '../flags.ts';
import { planOutputOption } from '../output.ts';
import { recoverCluster, type RecoverFlags } from '../recover/recover-cluster.ts';
import { recoverOnto } from '../recover/recover-onto.ts';
import { requireAt } from '../backup/moment-argument.ts';

export function register(command: Command): void {
  addFollowFlags(command)
    .description(
      'Restores a cluster from a backup, in place: the control planes that answer get the snapshot, and endpoint and keys stay.\n' +
        'Use it after a lost quorum, corrupted data or a mistake. Everything written after that is lost; the command lists it and asks.\n' +
        'With scheduled backups it goes to the latest recorded moment, or to the one that --at names.\n' +
        'After `host add` has given control planes new addresses, it moves the cluster there, and loses nothing.\n' +
        'If Temporal and the store have lost the cluster too, the backup and --key are enough.\n' +
        "With --from, creates a new cluster from another cluster's backup, with new Machines.",
    )
    .argument('<cluster>', 'cluster/NAME', clusterArgument)
    .option(
      '--backup <id>',
      'restore this backup without the changes after it: an ID, or "newest", which may be a survivor\'s data if etcd has no majority',
    )
    .option(...atFlag)
    .option(
      '--from <cluster|backup>',
      "create a new cluster from a backup: give its ID, or cluster/OLD for that cluster's newest (--backup picks another)",
      sourceArgument,
    )
    .option(
      '--allow-clone',
      'with --from: the old cluster keeps running, and the new one gets its own certificate authorities and service-account keys',
    )
    .option(
      '--control-plane-endpoint <host[:port]>',
      'on hosts, if the manifest names an endpoint: the new one, for hosts in another network or with --from',
      newEndpointArgument,
    )
    .option(
      '--load-balancer-host <name>',
      'with --from and --control-plane-endpoint: a free host that holds it, if the old cluster has loadBalancer.hosts (can be repeated)',
      collectArgument,
    )
    .option('--key <file>', 'import the backup key from this file (written by slipway backup key export), if this installation lacks it')
    .option('--skip-backup', 'do not back up the present state first; the recovery cannot be taken back then')
    .option('--allow-data-loss', 'also remove Machines with the data that the command has named in its refusal')
    .option('-y, --yes', 'do not ask for confirmation')
    .addOption(planOutputOption())
    .option(...reasonFlag)
    .action(run);
}

type Flags = Omit<RecoverFlags, 'at'> & {
  readonly at?: string;
  readonly from?: string;
  readonly allowClone?: true;
  readonly controlPlaneEndpoint?: EndpointChoice;
  readonly loadBalancerHost?: readonly string[];
};

async function run(name: string, given: Flags): Promise<void> {
  const { from, controlPlaneEndpoint, loadBalancerHost, at: _at, ...rest } = given;
  const flags = { ...rest, ...defined({ at: await requireAt(given, from !== undefined && isBackupId(from) ? from : rest.backup) }) };
  if (controlPlaneEndpoint === undefined) refuseFlags(given, ['loadBalancerHost'], 'needs --control-plane-endpoint');
  if (from === undefined) {
    refuseFlags(given, ['allowClone', 'loadBalancerHost'], 'needs --from, which creates a new cluster');
    return recoverCluster(name, { ...flags, ...defined({ endpoint: controlPlaneEndpoint }) });
  }
  refuseFlags(given, ['skipBackup', 'allowDataLoss'], 'does not go with --from, which overwrites nothing');
  const loadBalancerHosts = loadBalancerHost && [...new Set(loadBalancerHost)];
  const endpoint = controlPlaneEndpoint && { ...controlPlaneEndpoint, ...defined({ loadBalancerHosts }) };
  return recoverOnto(name, { ...flags, from, ...defined({ endpoint }) });
}

function newEndpointArgument(text: string): EndpointChoice {
  const endpoint = endpointArgument(text.toLowerCase());
  const { host, port = 1 } = endpoint;
  const wrong = checkEndpointHost(host);
  if (wrong !== undefined) throw new InvalidArgumentError(`${host} ${wrong.message}.`);
  if (port < 1 || port > 65_535) throw new InvalidArgumentError('use a port from 1 to 65535.');
  return endpoint;
}

/**
 * Parses the source of a recovery: "cluster/NAME" or the ID of a backup.
 * @returns the cluster's name or the backup's ID
 */
function sourceArgument(text: string): string {
  if (isBackupId(text)) return text;
  const [, name] = /^clusters?\/([a-z0-9][a-z0-9-]*)$/.exec(text) ?? [];
  if (name === undefined) throw new InvalidArgumentError('use cluster/NAME, or the ID of a backup.');
  return name;
}

function clusterArgument(text: string): string {
  const [, name] = /^(?:clusters?\/)?([a-z0-9][a-z0-9-]*)$/.exec(text) ?? [];
  if (name === undefined) throw new InvalidArgumentError('use cluster/NAME.');
  return name;
}
