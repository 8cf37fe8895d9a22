import type { ClusterOperation } from '../../../simulator/operations.ts';
import type { RequestOf } from '../../../simulator/protocol.ts';
import { settle } from '../../../simulator/rules/settle.ts';
import type { SimulatedCluster, SimulatedMachine } from '../../../simulator/rules/state.ts';
import { Simulator, type Answer } from '../../../simulator/simulator.ts';

const deeds = ['ensureMachine', 'deleteMachine', 'restartMachine', 'cordonNode', 'removeMember', 'deleteClaim', 'takeSnapshot'] as const;

/** Something that Slipway has done to a simulated cluster. */
export type Deed = { readonly operation: (typeof deeds)[number]; readonly before: SimulatedCluster; readonly after: SimulatedCluster };

/** A simulator that shows each deed to the witness of its cluster. */
export class World extends Simulator {
  /** By the name of the cluster. */
  readonly witnesses = new Map<string, (deed: Deed) => void>();

  find(nameOrUid: string): SimulatedCluster | undefined {
    const { clusters, now } = this.save();
    const found = clusters.find(({ name, uid }) => name === nameOrUid || uid === nameOrUid);
    return found && settle(found, now);
  }

  override call<O extends ClusterOperation>(called: O, request: RequestOf<O>, signal = new AbortController().signal): Promise<Answer> {
    const operation = deeds.find((deed) => deed === called);
    const before = operation && this.find(request.cluster);
    const answer = super.call(called, request, signal);
    const after = before && this.find(request.cluster);
    if (operation && before && after) this.witnesses.get(after.name)?.({ operation, before, after });
    return answer;
  }
}

/** Returns the Machines whose Nodes are Ready and take Pods. */
export function serving({ machines, nodes }: SimulatedCluster): readonly SimulatedMachine[] {
  return machines.filter(({ name }) => nodes.some((node) => node.name === name && node.ready === 'True' && !node.unschedulable));
}

/** Returns the Machines that have an etcd member. */
export function members({ machines, etcd }: SimulatedCluster): readonly SimulatedMachine[] {
  return machines.filter((machine) => etcd.members.some(({ id }) => id === machine.etcd?.memberId));
}

/** Returns the names of the Machines with a claimed volume. A story names each claim after its Machine. */
export function withData({ workloads: { stored = [] }, machines }: SimulatedCluster): readonly string[] {
  const claims = stored.filter(({ kind }) => kind === 'PersistentVolumeClaim').map(({ metadata }) => metadata.name);
  return claims.filter((claim) => machines.some(({ name }) => name === claim));
}

export function without(these: readonly SimulatedMachine[], those: readonly SimulatedMachine[]): readonly SimulatedMachine[] {
  return these.filter(({ name }) => !those.some((other) => other.name === name));
}
