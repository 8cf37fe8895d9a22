import { defined } from '../../api/defined.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { ClusterIdentity } from '../state/identity.ts';
import { lostMachines } from '../state/lost-machines.ts';
import { type Machine, controlPlanesOf } from '../state/machine.ts';
import { hasRank } from '../state/operation-kinds.ts';
import { servingHost } from '../state/serving-host.ts';
import type { Step } from '../state/step.ts';
import { draining } from './step-kinds.ts';

/** The cluster to back up, as its workflow describes it now. */
export type BackupSource = {
  readonly identity: ClusterIdentity;
  readonly host: string;
  readonly machines: readonly Machine[];
  /** Names of the cluster's Machines that are being removed. */
  readonly leaving: readonly string[];
  /** Names of the Machines that the health watch has found stopped or gone. */
  readonly lost: readonly string[];
  /** When the last recovery began, in epoch milliseconds. Undefined: the state remembers none. */
  readonly recoveredAt?: number;
  /** True if Slipway runs on one of the cluster's hosts, and its backups lie there. */
  readonly isOnOwnHost?: true;
  /** Absolute paths to back up together with etcd's snapshot. */
  readonly files: readonly string[];
};

export function backupSourceOf(state: ClusterState): BackupSource {
  const { identity, desired, machines, steps, operations } = state;
  const { files } = desired.controlPlane.bootstrap;
  return {
    identity,
    host: servingHost(state),
    machines: controlPlanesOf(machines),
    leaving: leavingMachines(steps),
    lost: lostMachines(state).map(({ name }) => name),
    ...defined({ recoveredAt: operations.findLast((operation) => hasRank(operation, 'recovery'))?.startedAt }),
    files: ['/etc/kubernetes', ...files.map(({ path }) => path).filter((path) => !path.startsWith('/etc/kubernetes/'))],
  };
}

/** Returns the Machines whose etcd member a running step removes or may reboot. */
export function leavingMachines(steps: readonly Pick<Step, 'kind' | 'state' | 'machine'>[]): readonly string[] {
  return steps.flatMap(({ kind, state, machine }) =>
    draining.includes(kind) && state === 'Running' && machine !== undefined ? [machine] : [],
  );
}
