import type { ObjectQuery } from '../../api/cluster-check.ts';
import type { DeliveredObject } from '../../api/delivered-objects.ts';
import type { ApiWarning } from '../../domain/addons/api-warnings.ts';
import type { ChangedObject } from '../../domain/health/find-drift.ts';
import type { MachineInfrastructure } from '../../api/desired-cluster.ts';
import type { AddonRollout } from '../../domain/addons/addon-rollout.ts';
import type { WatchedNode } from '../../domain/health/judge-nodes.ts';
import type { WantedNode } from '../../domain/node/node-update.ts';
import type { ServingMachine } from '../../domain/node/serving-request.ts';
import type { WebhookReference } from '../../domain/recovery/webhooks/condition.ts';
import type { ObservedNode } from '../../domain/state/observation.ts';
import type { ObservedComponent } from '../../domain/holds/facts.ts';
import type { RecoveryKeys } from '../../domain/state/recovery.ts';

export type ApiAccess = {
  readonly clusterUid: string;
  /** URL of the API server, "https://127.0.0.1:22000". */
  readonly server: string;
};

/** What is needed to check whether a cluster's API server still answers, even if the store has no record of the cluster. */
export type ApiServerLocation = {
  readonly uid: string;
  /** Candidate URLs of the cluster's API server, such as "https://172.30.4.2:6443". All of them are tried. */
  readonly servers: readonly string[];
  /** PEM certificate of the CA that signed the certificates of the cluster's API servers. */
  readonly caCertificate: string;
  readonly infrastructure: MachineInfrastructure;
};

/** Change of the API server's address, and of its keys after a restore from another cluster's snapshot. */
export type EndpointMove = {
  /** Former URL of the API server, such as "https://172.30.4.2:6443". */
  readonly from: string;
  readonly to: string;
  /** With 'own', the restored cluster has new keys and stops trusting everything that the backed-up cluster's keys signed. */
  readonly keys: RecoveryKeys;
};

/** The Kubernetes API of a cluster that Slipway manages. */
export interface WorkloadCluster {
  /**
   * True if the API server answers an administrator's read through the load balancer. This requires a ready API server
   * and a working etcd.
   */
  isReady(access: ApiAccess, signal: AbortSignal): Promise<boolean>;
  listNodes(access: ApiAccess, signal: AbortSignal): Promise<readonly ObservedNode[]>;
  /** Returns the labels, annotations, taints and conditions of all Nodes, including those that Slipway did not write. */
  readNodes(access: ApiAccess, signal: AbortSignal): Promise<readonly WatchedNode[]>;
  /**
   * Lists objects of any kind as the API server's JSON, and calls `onPage` with each page.
   * @throws UnknownKindError, or NotNamespacedError if the query has a namespace and the kind has none
   */
  readObjects(
    access: ApiAccess,
    query: ObjectQuery,
    options: { readonly signal: AbortSignal; readonly onPage: (objects: readonly unknown[]) => void },
  ): Promise<void>;
  /** True if the network add-on that Slipway installs exists in the cluster. */
  hasNetworkAddon(access: ApiAccess, signal: AbortSignal): Promise<boolean>;
  /** True if the ConfigMaps that kubeadm reads when a Machine joins exist. */
  hasKubeadmConfig(access: ApiAccess, signal: AbortSignal): Promise<boolean>;
  /** Returns the health of the control plane's static Pods. */
  listComponents(access: ApiAccess, signal: AbortSignal): Promise<readonly ObservedComponent[]>;
  /** Returns the rollout progress of CoreDNS, kube-proxy and flannel. Leaves out an add-on that the cluster does not have. */
  listAddonRollouts(access: ApiAccess, signal: AbortSignal): Promise<readonly AddonRollout[]>;
  /** Resolves when the Node is Ready and initialized. Calls `onProgress` with what it is waiting for. */
  waitForNodeReady(
    access: ApiAccess,
    node: string,
    options: { readonly signal: AbortSignal; readonly onProgress: (waitingFor: string) => void },
  ): Promise<ObservedNode>;
  /**
   * Resolves when the Node is Ready and its kubelet has reported after `since` (epoch milliseconds). Calls `onProgress`
   * with what it is waiting for.
   */
  waitForKubelet(
    access: ApiAccess,
    node: string,
    options: { readonly since: number; readonly signal: AbortSignal; readonly onProgress: (waitingFor: string) => void },
  ): Promise<void>;
  /**
   * Applies the labels, annotations and taints of the Machine to its Node as domain/node/node-update.ts decides, and changes
   * nothing else. Returns false if there is no such Node.
   */
  updateNode(access: ApiAccess, node: string, wanted: WantedNode, signal: AbortSignal): Promise<boolean>;
  /** Removes conditions of these types from the Node, also those that other programs wrote. */
  forgetConditions(access: ApiAccess, node: string, types: readonly string[], signal: AbortSignal): Promise<void>;
  /**
   * Approves the valid pending CSRs for the kubelet serving certificates of these Machines (rules: domain/node/serving-request.ts).
   * @returns names of the Machines whose newest CSR is signed. Kubernetes deletes a signed CSR after an hour, so Machines with older
   * certificates are missing.
   */
  approveServingRequests(access: ApiAccess, machines: readonly ServingMachine[], signal: AbortSignal): Promise<readonly string[]>;
  /** True if the API server can proxy a request to the kubelet's /healthz. That fails while the kubelet has no serving certificate. */
  reachesKubelet(access: ApiAccess, node: string, signal: AbortSignal): Promise<boolean>;
  /** Makes the API server encrypt and store each Secret again with its current encryption key. */
  rewriteSecrets(access: ApiAccess, signal: AbortSignal): Promise<void>;
  /**
   * Deletes all Services of type LoadBalancer, and returns a description of each that still existed. A cloud controller's finalizer keeps
   * a Service until the cloud's balancer is gone.
   */
  deleteLoadBalancers(access: ApiAccess, signal: AbortSignal): Promise<readonly string[]>;
  /** Applies the objects in this order with server-side apply, as field manager "slipway". */
  apply(access: ApiAccess, objects: readonly DeliveredObject[], signal: AbortSignal): Promise<void>;
  /** Sends a JSON merge patch to the object that it names, if that exists. Unlike `apply`, it keeps the fields that Slipway has applied. */
  patchObject(access: ApiAccess, patch: DeliveredObject, signal: AbortSignal): Promise<void>;
  /** Deletes an object, if it exists. */
  deleteObject(access: ApiAccess, object: DeliveredObject, signal: AbortSignal): Promise<void>;
  /**
   * Creates the missing objects of a ClusterResourceSet. Also updates those in `changed`, and with the strategy 'Reconcile' all.
   * @throws DeliveryError or ObjectsNotAcceptedError if an object could not be created. Their messages do not contain the object's content.
   */
  deliver(
    access: ApiAccess,
    delivery: {
      readonly objects: readonly DeliveredObject[];
      readonly strategy: 'ApplyOnce' | 'Reconcile';
      readonly changed?: readonly DeliveredObject[];
    },
    signal: AbortSignal,
  ): Promise<readonly ApiWarning[]>;
  /** Returns the given ClusterResourceSet objects that have drifted: they were deleted, or a field that Slipway set was changed. */
  findChanged(access: ApiAccess, objects: readonly DeliveredObject[], signal: AbortSignal): Promise<readonly ChangedObject[]>;
  /** True if an API server of exactly this cluster answers, even if it only refuses the request. */
  isServing(where: ApiServerLocation, signal: AbortSignal): Promise<boolean>;
  /**
   * Points clients inside the cluster to the API server's new address: kube-proxy, and Pods that use
   * KUBERNETES_SERVICE_HOST. Idempotent.
   */
  moveEndpoint(access: ApiAccess, move: EndpointMove, signal: AbortSignal): Promise<void>;
  /** Gives an admission webhook the match condition of a recovery, or removes it if `expression` is undefined. Idempotent. */
  setWebhookCondition(access: ApiAccess, webhook: WebhookReference, expression: string | undefined, signal: AbortSignal): Promise<void>;
}
