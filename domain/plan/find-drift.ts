import type { ClusterState } from '../state/cluster-state.ts';
import { hasJoined, isStaying, type Machine, type MachineRole } from '../state/machine.ts';
import type { PlanFacts } from '../holds/facts.ts';
import { quorumOf } from '../quorum/membership.ts';
import { kindOf, machinesOf } from '../state/owner.ts';

/** A control plane or MachineDeployment with Machines that are stopped, gone or without a Node. */
export type Drift = {
  readonly subject: string;
  readonly reasons: readonly string[];
  /** CLI commands that replace the lost Machines, or recover the cluster from a backup if etcd has lost its quorum. */
  readonly next: readonly string[];
};

type Facts = Pick<PlanFacts, 'infrastructure' | 'nodes'>;

/**
 * Finds Machines that were removed or stopped outside of Slipway. Used if a manifest asks for no change. If the control
 * plane has lost its quorum, only its recovery is suggested, because a cluster without quorum cannot replace Machines.
 */
export function findDrift(state: ClusterState, facts: Facts): readonly Drift[] {
  const { desired, identity } = state;
  const controlPlane = lookAt(state, { role: 'control-plane', ...desired.controlPlane }, facts);
  const workers = desired.machineDeployments.map((deployment) => lookAt(state, { role: 'worker', ...deployment }, facts));
  const { joined, away } = controlPlane;
  const isLost = joined.length > 0 && joined.length - away.filter(({ isOff }) => isOff).length < quorumOf(joined.length);
  const recover = `slipway recover cluster/${identity.name}   (from a surviving control plane or the newest backup; without either, delete the cluster and apply again)`;
  return [controlPlane, ...workers]
    .filter((owner) => owner.away.length > 0)
    .map((owner) => ({
      subject: owner.subject,
      reasons: [
        `${owner.joined.length - owner.away.length} of ${owner.replicas} Machines run`,
        ...owner.away.map(({ name, how }) => `${name} ${how}`),
      ],
      next: !isLost ? owner.away.map(replace) : owner === controlPlane ? [recover] : [],
    }));
}

type Owner = { readonly role: MachineRole; readonly name: string; readonly replicas: number };
type Away = { readonly name: string; readonly how: string; readonly isOff: boolean };

function lookAt({ machines }: ClusterState, { role, name, replicas }: Owner, facts: Facts) {
  const joined = machinesOf(machines, { role, name }).filter((machine) => isStaying(machine) && hasJoined(machine));
  const away = joined.flatMap((machine) => findAway(machine, facts));
  return { subject: `${kindOf(role)}/${name}`, replicas, joined, away };
}

function findAway({ name }: Machine, { infrastructure, nodes }: Facts): readonly Away[] {
  const state = infrastructure.known ? (infrastructure.value.find((found) => found.name === name)?.state ?? 'absent') : 'running';
  if (state === 'absent') return [{ name, how: 'is gone: its container or host no longer exists', isOff: true }];
  if (state === 'stopped') return [{ name, how: 'is switched off', isOff: true }];
  if (!nodes.known || nodes.value.some((node) => node.name === name)) return [];
  return [{ name, how: 'is running, but its Node no longer exists', isOff: false }];
}

function replace({ name }: Away): string {
  return `slipway delete machine ${name}   (a new Machine replaces it)`;
}
