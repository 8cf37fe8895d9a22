import type { Operation } from '../state/operation.ts';
import type { Wait } from '../state/wait.ts';

/** How long Slipway waits for a problem to pass before it sends a notice to people. */
export const patienceMs = 5 * 60_000;

/**
 * Blocked     the retries of an operation are used up
 * Cancelled   a person cancelled an operation before it was finished
 * Paused      a person paused the cluster
 * QuorumLost  etcd has no majority
 * APISilent   the API server does not answer, although etcd may have its majority
 * HeldUp      a preflight check, a gate, data, a hook, a ClusterCheck or a person holds a change of one owner
 * RepairHeld  a Machine is unhealthy, and its remediation does not begin yet
 * Breakfix    a Machine was taken out of service for a person to examine
 * MovedOn     the cluster has changed since the copy of its state that Slipway has
 * NotManaged  the cluster workflow cannot do its own work
 * HostAway    no worker of the cluster's provider host runs
 * Draining    a removal waits for Pods or volumes
 * NotFenced   Pods of a silent Machine wait for proof that its host has stopped them
 */
export type WaitKind =
  | 'Blocked'
  | 'Cancelled'
  | 'Paused'
  | 'QuorumLost'
  | 'APISilent'
  | 'HeldUp'
  | 'RepairHeld'
  | 'Breakfix'
  | 'MovedOn'
  | 'NotManaged'
  | 'HostAway'
  | 'Draining'
  | 'NotFenced';

/**
 * A wait with what people need to act on it. `kind` and `subject` identify it together; an owner's `subject` has the form that commands
 * take, such as "machinedeployment/demo-md-0".
 */
export type ExplainedWait = Wait & {
  readonly kind: WaitKind;
  /** The Blocked operation. Undefined for other kinds. */
  readonly operation?: Pick<Operation, 'id' | 'verb' | 'actor'>;
  /** What is waiting, for example "the remediation of Machine demo-md-0-x2f9k". */
  readonly what: string;
  /** Commands that Slipway accepts in this state, the most useful first. */
  readonly next: readonly string[];
  /**
   * When Slipway sends a notice about this wait (epoch milliseconds). Undefined: never, because the wait ends by itself or a person chose
   * it.
   */
  readonly tellAt?: number;
};

/** Returns all lines that explain a wait: its reasons, and what has to happen before it continues. */
export function explainWait({ reasons, waitsFor }: Pick<Wait, 'reasons' | 'waitsFor'>): readonly string[] {
  return waitsFor === undefined ? reasons : [...reasons, `It waits for ${waitsFor}`];
}

/**
 * How long failing preflight checks may delay a control-plane change before users are notified. MachineDeployments use
 * progressDeadlineSeconds instead.
 */
export const progressMs = 10 * 60_000;
