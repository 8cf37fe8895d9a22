import { defined } from '../../api/defined.ts';
import type { Host, HostEntry } from '../../domain/hosts/host.ts';
import { lookForKubeadmScript, readClusterScript } from '../../domain/hosts/kubeadm-look-scripts.ts';
import { endpointOf } from '../../domain/recovery/adopt-kubeadm/endpoint.ts';
import type { KubeadmCluster, KubeadmFacts, KubeadmHost } from '../../domain/recovery/adopt-kubeadm/facts.ts';
import { describeAddress } from '../../domain/network/reach.ts';
import { scrub } from '../../domain/secrets/scrub.ts';
import type { CommandRunner } from '../seams/command-runner.ts';
import type { ApiServerLocation } from '../seams/workload-cluster.ts';
import { SshError } from '../ssh/errors.ts';
import { lastLines } from '../ssh/last-lines.ts';
import { HostNotFoundError } from './errors.ts';
import { hostTarget } from './host-target.ts';
import type { Inventory } from './inventory.ts';
import { lookAtHost } from './look-at-host.ts';
import { readKubeadmCluster } from './read-kubeadm-cluster.ts';
import { readKubeadmHost, type ReadHost } from './read-kubeadm-host.ts';

const lookTimeoutMs = 30_000;
/** Maximum bytes of output of the script that describes a kubeadm cluster, far more than a thousand Nodes need. */
const mostBytes = 64 * 1024 * 1024;

export type KubeadmLook = {
  readonly inventory: Pick<Inventory, 'list'>;
  /** Runs commands on hosts. Logs in with the inventory's SSH keys. */
  readonly runner: CommandRunner;
  readonly isServing: (where: Pick<ApiServerLocation, 'servers' | 'caCertificate'>, signal: AbortSignal) => Promise<boolean>;
};

/** Result of inspecting one host for a kubeadm cluster. `caCertificate` is only needed to check the API server's certificate. */
type Looked = { readonly entry: HostEntry; readonly seen: KubeadmHost['seen'] } & Pick<ReadHost, 'caCertificate'>;

/**
 * Inspects an existing kubeadm cluster without changing it. `names` needs to list only some of its hosts; the others are found in the
 * inventory by address. @throws HostNotFoundError
 */
export async function lookAtKubeadm(
  { inventory, runner, isServing }: KubeadmLook,
  names: readonly string[],
  signal: AbortSignal,
): Promise<KubeadmFacts> {
  const entries = await inventory.list();
  const named = new Set(names.map((name) => findHost(entries, name)));
  const look = (some: readonly HostEntry[]): Promise<readonly Looked[]> => Promise.all(some.map((entry) => lookFor(runner, entry, signal)));
  const first = await look([...named]);
  const { cluster, unanswered, caCertificate = '' } = await askControlPlanes(runner, first, signal);
  if (cluster === undefined) return { hosts: first.map(describe), ...defined({ unanswered }) };
  const addresses = cluster.nodes.flatMap(({ address }) => address ?? []);
  const isOfNode = ({ host }: HostEntry): boolean =>
    [host.address, host.facts?.nodeAddress ?? ''].some((address) => addresses.includes(address));
  const hosts = [...first, ...(await look(entries.filter((entry) => !named.has(entry) && isOfNode(entry))))].map(describe);
  const endpoint = endpointOf({ cluster, hosts });
  const isReached =
    endpoint !== undefined && (await isServing({ servers: [`https://${describeAddress(endpoint)}`], caCertificate }, signal));
  return { hosts, cluster, isReached };
}

function findHost(entries: readonly HostEntry[], name: string): HostEntry {
  const entry = entries.find(({ host }) => host.name === name) ?? entries.find(({ host }) => host.address === name);
  if (entry === undefined) throw new HostNotFoundError(name);
  return entry;
}

function describe({ entry: { host, claim }, seen }: Looked): KubeadmHost {
  const { cluster, machine } = claim ?? {};
  return { name: host.name, seen, ...(cluster === undefined ? {} : { claim: { cluster, ...defined({ machine }) } }) };
}

async function lookFor(runner: CommandRunner, entry: HostEntry, signal: AbortSignal): Promise<Looked> {
  // Runs the general host check first, because it explains why a host cannot be reached.
  const reached = await lookAtHost(runner, entry.host, signal);
  if ('failure' in reached) return { entry, seen: reached };
  const { stdout } = await runner.run(hostTarget(entry.host), lookForKubeadmScript, { signal, timeoutMs: lookTimeoutMs });
  const read = readKubeadmHost(stdout);
  return read === undefined
    ? { entry, seen: { failure: { message: 'the check of the host ended early', next: 'Run the command again.' } } }
    : { entry, ...read };
}

/** Asks the control planes of a kubeadm cluster to describe the cluster, and returns the first answer. */
async function askControlPlanes(
  runner: CommandRunner,
  hosts: readonly Looked[],
  signal: AbortSignal,
): Promise<Pick<KubeadmFacts, 'cluster' | 'unanswered'> & Pick<Looked, 'caCertificate'>> {
  const reasons: string[] = [];
  for (const { entry, seen, caCertificate } of hosts) {
    const { host } = entry;
    if ('failure' in seen || seen.controlPlane === undefined) continue;
    const told = await askCluster(runner, host, signal);
    if (typeof told !== 'string') return { cluster: { ...told, toldBy: host.name }, ...defined({ caCertificate }) };
    reasons.push(`host ${host.name}: ${told}`);
  }
  return reasons.length === 0 ? {} : { unanswered: reasons.join('; ') };
}

/** Asks one control plane to describe its kubeadm cluster. Returns the reason as a message if it cannot. */
async function askCluster(runner: CommandRunner, host: Host, signal: AbortSignal): Promise<Omit<KubeadmCluster, 'toldBy'> | string> {
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  const onChunk = async (chunk: Uint8Array): Promise<void> => {
    bytes += chunk.length;
    if (bytes > mostBytes) throw new Error(`host ${host.name} sent more than ${mostBytes} bytes about its cluster`);
    chunks.push(chunk);
  };
  try {
    const { stderr } = await runner.stream(hostTarget(host), readClusterScript, { signal, onChunk });
    return readKubeadmCluster(Buffer.concat(chunks).toString('utf8')) ?? (lastLines(scrub(stderr), 2) || 'its output was cut off');
  } catch (error) {
    if (!(error instanceof SshError)) throw error;
    return error.message;
  }
}
