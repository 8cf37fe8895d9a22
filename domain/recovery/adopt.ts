import { defined } from '../../api/defined.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { behindTemplate } from '../rollout/rollout-turn.ts';
import { startAutomatic, startOperation } from '../state/accept-command.ts';
import type { ClusterAllocation } from '../network/cluster-network.ts';
import { currentOperation, type ClusterState } from '../state/cluster-state.ts';
import type { ClusterIdentity } from '../state/identity.ts';
import { mayHaveJoined, type Machine, type MachinePhase } from '../state/machine.ts';
import { automatic } from '../state/operation.ts';
import { findDesired, ownersIn, type Owner } from '../state/owner.ts';
import { withOperation } from '../state/update-state.ts';
import type { Standing } from '../state/standing.ts';
import { withoutReturn } from '../steps/take-back.ts';

/** A cluster whose record has only a part of its state, as found in the store and in its infrastructure. */
export type AdoptableCluster = {
  readonly identity: ClusterIdentity;
  readonly host: string;
  readonly desired: DesiredCluster;
  readonly revision: number;
  readonly version: number;
  readonly createdAt: number;
  readonly allocation?: ClusterAllocation;
  readonly machines: readonly Machine[];
  readonly standing?: Standing;
  readonly infrastructurePresent: boolean;
  /** Names of Machines whose infrastructure exists. The stored record may be older than the last step. */
  readonly provisioned: readonly string[];
  /** Names of the Nodes that the cluster's API server lists. */
  readonly nodes: readonly string[];
};

/**
 * Rebuilds the state of the cluster workflow. Each Machine gets the later one of its recorded and its observed phase,
 * because the record may be older than the last step but never newer.
 */
export function adoptedState(
  found: AdoptableCluster & { readonly actor: string; readonly reason?: string; readonly now: number },
): ClusterState {
  const { actor, reason, now } = found;
  const state: ClusterState = {
    identity: found.identity,
    host: found.host,
    createdAt: found.createdAt,
    revision: found.revision,
    desired: found.desired,
    ...found.standing,
    phase: 'Provisioning',
    ...defined({ allocation: found.allocation }),
    infrastructureReady: found.infrastructurePresent,
    // Makes the adopted cluster apply the network add-on again, which is harmless if it is installed.
    addonsReady: false,
    machines: found.machines.map((machine) => ({ ...withoutReturn(machine), phase: observedPhase(found, machine) })),
    operations: [],
    // Operation and step numbers must not repeat, because the journal and the Machines remember them. The stored state's version is higher
    // than any number used so far, so numbering continues from there.
    operationCount: found.version,
    steps: [],
    version: found.version,
  };
  if (outdatedOwners(state).length > 0) return withRolloutHeld({ ...state, phase: 'Provisioned' }, now);
  return startOperation(state, { verb: 'adopt', actor, onFailure: 'block', now, ...defined({ reason }) });
}

/**
 * Adds a cancelled operation for the owners that have outdated Machines. Slipway does not know whether a person had stopped their rollout,
 * so only a person's apply continues it. Remediations go on.
 */
export function withRolloutHeld(state: ClusterState, now: number): ClusterState {
  const scope = outdatedOwners(state);
  if (scope.length === 0) return state;
  const reason = 'Machines differ from the stored manifest, and the store does not say why';
  const started = startAutomatic(state, { verb: 'apply', scope, reason, now });
  const operation = currentOperation(started);
  const cancelled = { actor: automatic, at: now, reason };
  return operation === undefined ? started : withOperation(started, { ...operation, phase: 'Cancelled', cancelled, endedAt: now });
}

function outdatedOwners(state: ClusterState): readonly Owner[] {
  return ownersIn(state.desired).filter((owner) => {
    const wanted = findDesired(state.desired, owner);
    return wanted !== undefined && behindTemplate(state, wanted).size > 0;
  });
}

/**
 * Returns the phase of an adopted Machine. A joined Machine stays joined even if its API server does not answer or its
 * Node is missing: a second bootstrap would delete its etcd member.
 */
function observedPhase(found: AdoptableCluster, machine: Machine): MachinePhase {
  if (found.nodes.includes(machine.name)) return 'Running';
  if (mayHaveJoined(machine)) return machine.phase;
  if (!found.provisioned.includes(machine.name)) return 'Pending';
  // A Bootstrapping Machine may have finished kubeadm init meanwhile. It keeps its phase, so that no other Machine initializes the cluster
  // again.
  return machine.phase === 'Bootstrapping' ? 'Bootstrapping' : 'Provisioned';
}
