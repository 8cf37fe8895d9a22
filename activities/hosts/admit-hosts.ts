import { type Admission, admitHostsScript, listAddressesScript } from '../../domain/hosts/firewall-scripts.ts';
import { listMachineAddresses, parseHostAddresses, withoutFormerMachines } from '../../domain/hosts/firewall.ts';
import type { Host, HostEntry } from '../../domain/hosts/host.ts';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import type { Reading } from '../kubernetes/read-data.ts';
import { readNodeAddresses, readPodNetworks } from '../kubernetes/read-network.ts';
import { inBatches } from '../runtime/until-all-ended.ts';
import { withinTime } from '../runtime/within-time.ts';
import type { HostDeps } from './inventory.ts';
import { askAll, createRunOnHost } from './run-on-host.ts';

/** Number of hosts that are changed in parallel. */
export const sideBySide = 50;
const [hostTimeoutMs, apiTimeoutMs] = [10_000, 15_000];

export type Surveyed = {
  readonly cluster: Pick<ClusterIdentity, 'uid'>;
  /** Undefined: the API is not asked, and hosts keep what they know of the Nodes. */
  readonly api?: Omit<Reading, 'signal'>;
};

export const isInUse = ({ claim }: HostEntry): boolean => claim?.machine === undefined || claim.made !== undefined;

/** Asks the cluster's hosts and its API from which addresses the cluster talks. Returns why they have not answered, if so. */
export async function surveyAddresses({ inventory, runner }: HostDeps, { cluster, api }: Surveyed, signal: AbortSignal) {
  const entries = await inventory.listOf(cluster);
  const ask = async ({ host }: HostEntry) => {
    const options = { signal, timeoutMs: hostTimeoutMs };
    const { answers, silent } = await askAll([host], () =>
      createRunOnHost(runner)(host, 'listing its addresses', listAddressesScript, options),
    );
    return { name: host.name, addresses: answers[0] && parseHostAddresses(answers[0].stdout), failure: silent[0] };
  };
  const read = async (reading: Reading) => {
    const nodes = withoutFormerMachines(await readNodeAddresses(reading), cluster, await inventory.list());
    return { nodes: nodes.flatMap(({ addresses }) => addresses), pods: await readPodNetworks(reading, nodes) };
  };
  const [[ofApi], ofHosts] = await Promise.all([
    Promise.allSettled([api && withinTime(signal, apiTimeoutMs, (limited) => read({ ...api, signal: limited }))]),
    inBatches(entries.filter(isInUse), sideBySide, ask),
  ]);
  signal.throwIfAborted();
  const admission: Admission = {
    known: listMachineAddresses(entries),
    hosts: new Map(ofHosts.map(({ name, addresses }) => [name, addresses])),
    api: ofApi.status === 'fulfilled' ? ofApi.value : undefined,
  };
  const silent = new Map(ofHosts.flatMap(({ name, failure }) => (failure === undefined ? [] : [[name, failure] as const])));
  return { entries, admission, silent, apiFailure: ofApi.status === 'rejected' ? (ofApi.reason as unknown) : undefined };
}

/**
 * Makes each host of a cluster that has the firewall admit exactly the cluster. Leaves out hosts that do not answer; they catch up at the
 * next call. Repeats until the inventory is still the same afterwards, because it may have overwritten a later call's addresses.
 */
export async function admitHosts(deps: HostDeps, surveyed: Surveyed, signal: AbortSignal): Promise<Admission> {
  for (;;) {
    const { entries, admission, silent } = await surveyAddresses(deps, surveyed, signal);
    const [script, options] = [admitHostsScript(admission), { signal, timeoutMs: hostTimeoutMs }];
    const admit = (host: Host) => createRunOnHost(deps.runner)(host, 'admitting hosts in its firewall', script, options);
    const answering = entries.filter((entry) => isInUse(entry) && !silent.has(entry.host.name));
    await inBatches(answering, sideBySide, ({ host }) => askAll([host], admit));
    if (listMachineAddresses(await deps.inventory.listOf(surveyed.cluster)).join() === admission.known.join()) return admission;
  }
}
