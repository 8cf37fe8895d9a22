import { defined } from '../../api/defined.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import type { ClusterAllocation } from '../network/cluster-network.ts';
import type { SshReach } from '../network/reach.ts';
import { type BreakfixTicket, existingMachines } from '../state/breakfix.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { ClusterIdentity } from '../state/identity.ts';
import type { UserSettings } from '../state/standing.ts';
import { hasJoined, type Machine, type MachineRole } from '../state/machine.ts';
import { withoutReturn } from '../steps/take-back.ts';
import { automatic } from '../state/operation.ts';

/** A Machine as its provider lists it, without the help of the store. */
export type FoundMachine = SshReach &
  Pick<Machine, 'name' | 'uid' | 'owner' | 'version' | 'address' | 'failureDomain' | 'runsSlipway'> & { readonly role: MachineRole };

/**
 * A cluster that neither the store nor Temporal knows, as described by a backup and by the infrastructure that still
 * exists.
 */
export type LostCluster = {
  readonly identity: ClusterIdentity;
  readonly host: string;
  readonly allocation: ClusterAllocation;
  readonly desired: DesiredCluster;
  readonly revision: number;
  readonly version: number;
  readonly operationCount: number;
  /** When the cluster was created (epoch milliseconds). */
  readonly createdAt: number;
  readonly sayings?: UserSettings;
  /** The cluster's Machines as the backup lists them, or as a cluster record lists them that is newer than the backup. */
  readonly machines: readonly Machine[];
  /** The breakfix tickets in the cluster's record. A backup has none. */
  readonly breakfix?: readonly BreakfixTicket[];
  /** Machines whose infrastructure exists, running or not. */
  readonly found: readonly FoundMachine[];
};

/** More versions and operations than a cluster is expected to have between its backup and its loss. */
const margin = 100_000;

/**
 * Returns the counters with which a lost cluster goes on. Commands are numbered by the version, and a Machine skips a number that it has
 * run. So the version follows the clock, faster than a cluster changes: another installation may have begun from the same record before.
 */
export function countersAfterLoss(
  { version, createdAt }: Pick<LostCluster, 'version' | 'createdAt'>,
  now: number,
): Pick<LostCluster, 'version' | 'operationCount'> {
  const byClock = margin + Math.floor((now - createdAt) / 10);
  return { version: byClock > version ? byClock : version + margin, operationCount: version + margin };
}

/**
 * Returns the state of a lost cluster before its recovery. Machines without infrastructure are left out and replaced by
 * new ones. Workers that were unfinished or did not exist when the backup was taken are removed, because the restored
 * cluster does not know their Nodes or keys.
 */
export function stateOfLostCluster(lost: LostCluster, changeRequest: { readonly actor: string; readonly now: number }): ClusterState {
  const { identity, host, allocation, desired, revision, version, createdAt, found } = lost;
  const there = new Set(found.map(({ uid }) => uid));
  const known = new Set(existingMachines(lost).map(({ uid }) => uid));
  const kept = lost.machines
    .filter(({ uid }) => there.has(uid))
    .map((machine) =>
      hasJoined(machine) ? machine : leaving(machine, changeRequest, 'the Machine was not finished when the backup was taken'),
    );
  const unknown = found
    .filter(({ uid }) => !known.has(uid))
    .map((one) => leaving(machineOf(one, lost), changeRequest, 'it is not in the backup'));
  return {
    identity,
    host,
    createdAt,
    revision,
    desired,
    ...lost.sayings,
    phase: 'Provisioned',
    allocation,
    // Makes the workflow create missing parts of the network and the load balancer. Existing ones stay unchanged.
    infrastructureReady: false,
    addonsReady: true,
    machines: [...kept, ...unknown],
    ...defined({ breakfix: lost.breakfix }),
    operations: [],
    operationCount: lost.operationCount,
    steps: [],
    version,
  };
}

/** Returns the Machines, and after them those of `unfinished`, which are to be removed. kubeadm may have begun on these. */
export function withUnfinished(lost: LostCluster, unfinished: readonly FoundMachine[], now: number): readonly Machine[] {
  const removed = unfinished
    .filter(({ name }) => !lost.machines.some((machine) => machine.name === name))
    .map((found) => leaving({ ...machineOf(found, lost), phase: 'Bootstrapping' }, { actor: automatic, now }, 'it has no Node'));
  return [...lost.machines, ...removed];
}

function leaving(machine: Machine, { actor, now }: { readonly actor: string; readonly now: number }, reason: string): Machine {
  return { ...withoutReturn(machine), deletion: { actor, at: now, reason } };
}

function machineOf(found: FoundMachine, { desired, createdAt }: LostCluster): Machine {
  const owner = desired.machineDeployments.find(({ name }) => name === found.owner) ?? desired.controlPlane;
  return { ...found, infrastructure: owner.infrastructure, phase: 'Provisioned', createdAt, phaseSince: createdAt };
}
