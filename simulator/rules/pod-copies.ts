import { endpointAnswers } from './endpoint.ts';
import { findMachine } from './machines.ts';
import { kubeletReports } from './nodes.ts';
import type { PodCopy, SimulatedCluster } from './state.ts';
import { protocolTimes } from './timing.ts';

/** Lets the kubelets that reach the API start and stop the Pods of StatefulSets. On all other Machines those Pods run on. */
export function updateCopies(cluster: SimulatedCluster): SimulatedCluster {
  const { copies: before = [], workloads } = cluster;
  const wanted = workloads.pods.flatMap(({ identity, name, node, terminatingSince }) =>
    identity === undefined || node === undefined || terminatingSince !== undefined ? [] : [{ identity, pod: name, machine: node }],
  );
  const started = wanted.filter(
    (copy) => hearsApi(cluster, copy) && !before.some(({ pod, machine }) => pod === copy.pod && machine === copy.machine),
  );
  const copies = [...before.flatMap((copy) => keepCopy(cluster, copy)), ...started];
  return copies.length === before.length && copies.every((copy, index) => copy === before[index]) ? cluster : { ...cluster, copies };
}

function hearsApi(cluster: SimulatedCluster, { machine }: PodCopy): boolean {
  return kubeletReports(cluster, { name: machine }) && endpointAnswers(cluster);
}

/** Returns the copy unless it has ended. A reset of its Machine ends it too. */
function keepCopy(cluster: SimulatedCluster, copy: PodCopy): readonly PodCopy[] {
  const machine = findMachine(cluster, copy.machine);
  if (machine === undefined || machine.frozen === true) return [copy];
  if (machine.kubelet === undefined && machine.bootstrapData === undefined) return [];
  if (!hearsApi(cluster, copy)) return [copy];
  const pod = cluster.workloads.pods.find(({ name, node }) => name === copy.pod && node === copy.machine);
  if (pod !== undefined) return (pod.terminatingSince ?? Infinity) + pod.graceSeconds * 1000 <= cluster.at ? [] : [copy];
  if (copy.endsAt === undefined) return [{ ...copy, endsAt: cluster.at + protocolTimes.strayPod }];
  return copy.endsAt <= cluster.at ? [] : [copy];
}

/** Records each Pod of which two copies run now. A copy on a frozen Machine counts once that Machine continues. */
export function logOverlaps(cluster: SimulatedCluster): SimulatedCluster {
  const { copies = [], overlaps = [] } = cluster;
  const running = copies.filter(({ machine }) => findMachine(cluster, machine)?.frozen !== true);
  const found = [...Map.groupBy(running, ({ identity }) => identity)]
    .filter(([, same]) => same.length > 1)
    .map(([identity, same]) => `${identity} has run at once on ${same.map(({ machine }) => machine).join(' and ')}`)
    .filter((overlap) => !overlaps.includes(overlap));
  return found.length === 0 ? cluster : { ...cluster, overlaps: [...overlaps, ...found] };
}
