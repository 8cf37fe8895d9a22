import { stateOfHost } from '../../domain/hosts/host-state.ts';
import type { HostEntry, HostNote } from '../../domain/hosts/host.ts';
import { isoTime } from '../../domain/status/cluster-view.ts';

/** Returns a host for JSON and YAML output: times in ISO 8601, missing values as null. */
export function viewHost(entry: HostEntry) {
  const { host, claim } = entry;
  const { name, pool, address, port, user, hostKey, labels, facts } = host;
  const { state, reason } = stateOfHost(entry);
  return {
    kind: 'Host',
    name,
    pool,
    address,
    port,
    user,
    hostKey,
    jumpHost: host.jumpHost ?? null,
    /** The address or network that the user named. `facts` has the address in effect. */
    nodeAddress: host.nodeAddress ?? null,
    labels,
    failureDomain: host.failureDomain ?? null,
    packageRepository: host.packageRepository ?? null,
    state,
    reason: reason ?? null,
    cluster: claim?.cluster.name ?? null,
    /** Name of the Machine on the host; null if the host is free or runs the cluster's load balancer. */
    machine: claim?.machine ?? null,
    facts: facts === undefined ? null : { ...facts, at: isoTime(facts.at) },
    findings: host.findings ?? [],
    ...(host.ordered && { ordered: { cluster: host.ordered.cluster, id: host.ordered.machineId, since: isoTime(host.ordered.since) } }),
    cordoned: viewNote(host.cordoned),
    quarantined: viewNote(host.quarantined),
  };
}

function viewNote(note: HostNote | undefined): object | null {
  return note === undefined ? null : { at: isoTime(note.at), actor: note.actor, reason: note.reason };
}
