import type { OrphanedClaim } from '../../domain/data/orphaned-claim.ts';
import type { Budget } from '../../domain/drain/blocking-budgets.ts';
import type { AttachedVolume } from '../../domain/drain/decide-volume-detach.ts';
import type { DrainPod, EvictionAnswer } from '../../domain/drain/drain-pod.ts';
import type { ApiAccess } from './workload-cluster.ts';
import type { NodeLease } from '../../domain/fencing/node-lease.ts';

/** Cordons, drains and deletes Nodes. Every call succeeds if the Node is gone already. */
export interface NodeMaintenance {
  /**
   * Makes the Node unschedulable. A Node that is cordoned already stays unchanged. Returns false if there is no such
   * Node.
   */
  cordon(access: ApiAccess, node: string, signal: AbortSignal): Promise<boolean>;
  /**
   * Reverts `cordon`. A Node that a user or another tool cordoned stays cordoned. Returns false if there is no such
   * Node.
   */
  uncordon(access: ApiAccess, node: string, signal: AbortSignal): Promise<boolean>;
  listPods(access: ApiAccess, node: string, signal: AbortSignal): Promise<readonly DrainPod[]>;
  listPodsOfNamespace(access: ApiAccess, namespace: string, signal: AbortSignal): Promise<readonly DrainPod[]>;
  /** Returns the PodDisruptionBudgets of all namespaces. */
  listBudgets(access: ApiAccess, signal: AbortSignal): Promise<readonly Budget[]>;
  /** Returns the labels of all Namespaces by name. */
  listNamespaces(access: ApiAccess, signal: AbortSignal): Promise<ReadonlyMap<string, Readonly<Record<string, string>>>>;
  /** Requests the eviction of the Pod with this UID. `graceSeconds` replaces the Pod's own termination grace period. */
  evict(access: ApiAccess, pod: DrainPod, signal: AbortSignal, graceSeconds?: number): Promise<EvictionAnswer>;
  /** Deletes the Pod with this UID, with this termination grace period in seconds. */
  deletePod(access: ApiAccess, pod: Pick<DrainPod, 'namespace' | 'name' | 'uid'>, graceSeconds: number, signal: AbortSignal): Promise<void>;
  /** Reports that the Node's kubelet has stopped, a minute before Kubernetes would. Does nothing if there is no such Node. */
  markNotReady(access: ApiAccess, node: string, signal: AbortSignal): Promise<void>;
  /** Adds the breakfix taint, which keeps new Pods off a Node that is being repaired. `uncordon` removes it. */
  taintBreakfix(access: ApiAccess, node: string, signal: AbortSignal): Promise<void>;
  /**
   * Adds the taint node.kubernetes.io/out-of-service. Kubernetes then detaches volumes and deletes Pods without waiting
   * for the kubelet, so the Machine must be known to be off. Also sets `FENCED_ANNOTATION`, unless the taint is a person's.
   * @returns when the Node first got the taint, in epoch milliseconds
   */
  taintOutOfService(access: ApiAccess, node: string, signal: AbortSignal): Promise<number>;
  /** Reverts `taintOutOfService`. Returns false if the Node has no such taint of Slipway's. */
  returnToService(access: ApiAccess, node: string, signal: AbortSignal): Promise<boolean>;
  /** Reads the Leases of all Nodes, or of one. The answer includes every write that etcd had accepted before. */
  listLeases(access: ApiAccess, node: string | undefined, signal: AbortSignal): Promise<readonly NodeLease[]>;
  listAttachedVolumes(access: ApiAccess, node: string, signal: AbortSignal): Promise<readonly AttachedVolume[]>;
  /**
   * Deletes the claim with this UID, and the Pods that keep it from going. A claim without a successor also loses the Pods that wait for it.
   * @returns true once the claim is gone
   */
  deleteClaim(access: ApiAccess, claim: OrphanedClaim, signal: AbortSignal): Promise<boolean>;
  /** Deletes the Node of a Machine that no longer runs, and releases the Leases that it held as a leader. */
  deleteNode(access: ApiAccess, node: string, signal: AbortSignal): Promise<void>;
}
