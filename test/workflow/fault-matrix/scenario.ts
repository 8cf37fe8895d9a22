import type { DesiredCluster } from '../../../api/desired-cluster.ts';
import type { ClusterState } from '../../../domain/state/cluster-state.ts';
import type { MachineRole } from '../../../domain/state/machine.ts';
import type { Operation, RequestOf } from '../../../simulator/protocol.ts';
import type { ScenarioName } from './rows.ts';
import type { HeldCluster, Size } from './snapshot.ts';

/**
 * The operations that a test scenario can run on its cluster while faults are injected. Each function resolves once its operation has ended
 * as expected and the cluster's invariants hold.
 */
export type DrivenCluster = {
  readonly name: string;
  readonly create: (size: Size) => Promise<void>;
  /** Scales the control plane or the workers. With `blocks`, the operation is expected to become Blocked once even without a fault. */
  readonly scale: (role: MachineRole, replicas: number, options?: { readonly blocks?: true }) => Promise<void>;
  /** Replaces a Machine. For a control plane, this is the one whose etcd member leads. */
  readonly deleteMachine: (role: MachineRole) => Promise<void>;
  /** Causes a remediation of a worker Machine: "restart" restarts it, and "breakfix" replaces it but keeps it for examination. */
  readonly remediate: (action: 'restart' | 'breakfix') => Promise<void>;
  /** Installs operating system updates on a worker's host. */
  readonly patch: () => Promise<void>;
  /** Renews the control plane's certificates, then defragments etcd. */
  readonly maintain: () => Promise<void>;
  /** Permanently removes the Machine that a breakfix has kept for examination. */
  readonly retire: () => Promise<void>;
  /** Applies the manifest with this change, and resumes or approves the rollout if it waits for a person. */
  readonly apply: (change: (manifest: DesiredCluster) => DesiredCluster) => Promise<void>;
  /** Pauses the rollout of the control plane or of the workers, which starts no operation. */
  readonly pauseRollout: (role: MachineRole) => Promise<void>;
  /** Rolls the control plane or the workers back to the templates of an earlier revision, like `slipway rollout undo`. */
  readonly undo: (role: MachineRole, to: Pick<ClusterState, 'revision' | 'desired'>) => Promise<void>;
  readonly delete: () => Promise<void>;
  /** Returns the state of the workflow and of the simulator between two operations. */
  readonly look: () => Promise<{ readonly state: ClusterState; readonly held: HeldCluster }>;
  /** Calls the simulator to change this cluster from outside. The request gets the cluster's UID. */
  readonly simulate: <O extends Operation>(operation: O, request: (uid: string) => RequestOf<O>) => Promise<void>;
};

/** A sequence of operations that ends with the cluster's deletion. It runs several times, so that each activity in it gets every kind of fault. */
export type Scenario = {
  readonly name: ScenarioName;
  /** Returns the specification of the scenario's cluster with the given numbers of control planes and workers. */
  readonly manifest: (cluster: string, size: Size) => DesiredCluster;
  readonly drive: (cluster: DrivenCluster) => Promise<void>;
  /** If true, the cluster's workflow continues as new after each pass. */
  readonly continueAsNewEveryPass?: true;
};
