import { defined } from '../../api/defined.ts';
import type { DesiredCluster, DesiredControlPlane, DesiredMachineDeployment } from '../../api/desired-cluster.ts';
import { nameMachine } from '../../api/machine-naming.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { isStaying, nameAlphabet, type Machine, type MachineRole } from '../state/machine.ts';
import { machinesOf, findDesired, type Owner, mapOwners } from '../state/owner.ts';
import type { PlannedSurge } from '../state/plan-parts.ts';
import { resolveAmounts } from '../state/resolve-amount.ts';
import type { Outdated } from '../rollout/rollout-turn.ts';
import { wantedTemplates } from '../rollout/wanted-templates.ts';
import { controlPlaneDomains, nextFailureDomains } from '../scale/failure-domains.ts';
import type { MachineTemplate } from '../rollout/machine-template.ts';
import { operationOfOwner } from '../state/operations-of.ts';
import { replicasToRestore } from '../holds/blocked.ts';
import { roomInRecovery } from '../recovery/plan-recovery.ts';
import { withoutSurgeIfNoHosts } from '../rollout/spare-hosts.ts';
import type { HeldTemplate } from './control-plane-rollout.ts';

/** A Machine to create, with its name. It has no address yet. */
export type NamedMachine = Pick<
  Machine,
  'name' | 'namedByTemplate' | 'uid' | 'role' | 'owner' | 'version' | 'infrastructure' | 'failureDomain' | 'parts'
> & {
  readonly template: string;
};

type Wanted = Pick<DesiredControlPlane | DesiredMachineDeployment, 'replicas' | 'rollout'> & { readonly role: MachineRole };

/** Returns five characters from the random bits of a UUID, as Kubernetes' generateName appends them. */
export function nameSuffix(uuid: string): string {
  const digits = uuid.replaceAll('-', '');
  return Array.from({ length: 5 }, (_, index) => {
    const byte = Number.parseInt(digits.slice(index * 2, index * 2 + 2), 16);
    return nameAlphabet[byte % nameAlphabet.length];
  }).join('');
}

/**
 * Generates names for the Machines that a cluster still lacks. `newUid` must return deterministic UUIDs, so that a workflow replay gives
 * the same names.
 */
export function nameMissingMachines(request: {
  readonly desired: DesiredCluster;
  readonly existing: readonly Machine[];
  /** Control-plane Machines that will be replaced. They do not count when a failure domain is chosen for a new one. */
  readonly outdated?: Outdated;
  /** Template of new control-plane Machines, if it is not the wanted one. */
  readonly held?: HeldTemplate | undefined;
  /** Surge Machines that rollouts create in addition to the replicas. */
  readonly surge?: readonly Pick<PlannedSurge, 'owner' | 'role' | 'count'>[];
  readonly newUid: () => string;
}): readonly NamedMachine[] {
  const { desired, existing, outdated, held, surge = [], newUid } = request;
  const taken = new Set(existing.map((machine) => machine.name));
  const owners = [
    { ...desired.controlPlane, role: 'control-plane' as const },
    ...desired.machineDeployments.map((deployment) => ({ ...deployment, role: 'worker' as const })),
  ];
  return owners.flatMap((owner) => {
    const peers = machinesOf(existing, owner);
    const missing =
      countMissing(owner, peers) + (surge.find((extra) => extra.owner === owner.name && extra.role === owner.role)?.count ?? 0);
    // Returns before hashing the templates, which is slow, because usually no Machine is missing.
    if (missing === 0) return [];
    const templates = wantedTemplates({ desired, machines: existing });
    const {
      version,
      hash,
      infrastructure = owner.infrastructure,
      parts,
    }: MachineTemplate & Partial<HeldTemplate> = (owner.role === 'control-plane' ? held : templates.workers.get(owner.name)) ??
    templates.controlPlane;
    const placed = peers.map((peer) => ({ ...peer, outdated: outdated?.has(peer.name) ?? false }));
    const places = owner.role === 'worker' ? [] : nextFailureDomains(controlPlaneDomains(desired), placed, missing);
    return Array.from({ length: missing }, (_, index) => {
      let name: string;
      do {
        name = nameMachine(desired.name, owner, nameSuffix(newUid()));
      } while (taken.has(name));
      taken.add(name);
      const failureDomain = owner.role === 'worker' ? owner.failureDomain : places[index];
      return {
        name,
        ...(owner.machineNaming === undefined ? {} : { namedByTemplate: true as const }),
        uid: newUid(),
        role: owner.role,
        owner: owner.name,
        version,
        template: hash,
        infrastructure,
        ...defined({ failureDomain, parts }),
      };
    });
  });
}

/** True if a control plane or MachineDeployment has fewer Machines than its replicas call for. */
export function lacksMachines({ desired, machines }: ClusterState, owner: Owner): boolean {
  const wanted = findDesired(desired, owner);
  return wanted !== undefined && countMissing({ ...wanted, role: owner.role }, machinesOf(machines, owner)) > 0;
}

/**
 * Returns the number of Machines to create. A worker in Deleting counts until it is gone, which a PodDisruptionBudget
 * can delay for hours: a pool never has more Machines than replicas plus surge. Control-plane Machines in Deleting do
 * not count, unless maxSurge is 0.
 */
function countMissing({ replicas, rollout = {}, role }: Wanted, peers: readonly Machine[]): number {
  const missing = replicas - peers.filter(isStaying).length;
  const { maxSurge } = resolveAmounts(replicas, rollout);
  const room = role === 'worker' || maxSurge === 0 ? replicas + maxSurge - peers.length : missing;
  return Math.max(0, Math.min(missing, room));
}

/**
 * Returns the desired specification with replicas capped at the number of Machines that may be allocated now. A control plane or
 * MachineDeployment gets 0 unless its operation is in the given phase.
 */
export function replicasToName(state: ClusterState, phase: 'Running' | 'Blocked'): DesiredCluster {
  return mapOwners(withoutSurgeIfNoHosts(state), (wanted, owner) => {
    const operation = operationOfOwner(state, owner);
    if (operation?.phase !== phase) return { ...wanted, replicas: 0 };
    const replicas =
      phase === 'Running' ? Math.min(wanted.replicas, roomInRecovery(state, owner)) : replicasToRestore(state, operation, owner);
    return replicas === wanted.replicas ? wanted : { ...wanted, replicas: replicas ?? 0 };
  });
}
