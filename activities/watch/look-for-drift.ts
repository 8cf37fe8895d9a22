import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { seeEndpoint, seeNodes, seeWhole, type SeenPart } from '../../domain/health/find-drift.ts';
import type { WatchedFacts } from '../../domain/health/judge-control-plane.ts';
import { judgeFlapping, type ReadyChanges } from '../../domain/health/judge-flapping.ts';
import type { WatchedNode } from '../../domain/health/judge-nodes.ts';
import { atCurrentAddresses, withoutEndpoint } from '../../domain/node/serving-request.ts';
import { kubeletsReturnMs } from '../../domain/state/control-plane-health.ts';
import { isHeldBack } from '../../domain/state/machine-annotations.ts';
import type { Machine } from '../../domain/state/machine.ts';
import type { Observed } from '../../domain/state/observation.ts';
import { ClusterCache } from '../runtime/cluster-cache.ts';
import { apiAccess } from '../kubernetes/api-access.ts';
import { syncAccess, type KubeconfigSyncDeps } from '../kubernetes/sync-access.ts';
import type { ClusterScope } from '../seams/cluster-scope.ts';
import type { ObservedMachine } from '../seams/machines.ts';
import type { Provider } from '../seams/provider.ts';
import type { WorkloadCluster } from '../seams/workload-cluster.ts';
import type { ClusterSecrets } from '../store/cluster-secrets.ts';
import { createKeptObjectsLook } from './look-at-kept-objects.ts';
import type { createObserver } from './observer.ts';
import { ownNodePolicy } from '../addons/flannel.ts';
import { publicClusterInfo } from '../../domain/kubeadm/cluster-info.ts';

/**
 * Milliseconds between two checks of load balancer, kubeadm configuration and network add-on. They cost more than the
 * health check.
 */
const endpointEveryMs = 35_000;

/** Milliseconds between two deletions of `publicClusterInfo`. Each is a line in the audit log. */
const hideEveryMs = 10 * 60_000;
/**
 * Largest cluster, in Machines, whose Nodes are listed at every health check. Larger clusters are listed less often, because each Node adds
 * about 10 kB to the response.
 */
const nodesOfEachLook = 100;
const nodesEveryMs = 18_000;

export type LookRequest = ClusterScope & {
  readonly machines: readonly Machine[];
  readonly desired: DesiredCluster;
  readonly isPaused?: true;
};
type Observe = ReturnType<typeof createObserver>;
type SeenBesideMachines = Pick<WatchedFacts, 'backends'> & { readonly drift: readonly SeenPart[] };

/**
 * Returns a function that lists a cluster's Nodes. It returns undefined if the cluster has many Nodes and they were
 * listed recently.
 */
export function createNodesLook({ workload, now }: { readonly workload: Pick<WorkloadCluster, 'readNodes'>; readonly now: () => number }) {
  /** When a cluster's Nodes were last listed, in epoch milliseconds, by cluster UID. */
  const seenAt = new ClusterCache<number>();
  /** When listing a cluster's Nodes last failed, in epoch milliseconds, by cluster UID. */
  const hiddenAt = new ClusterCache<number>();
  /** When Nodes became Ready or stopped being Ready, by cluster UID and Node name. */
  const changes = new ClusterCache<ReadyChanges>();
  /** Adds the condition Flapping to a Node that changes repeatedly, because it can look healthy at each single check. */
  const withFlapping = (cluster: string, node: WatchedNode, heldBack: ReadonlySet<string>): WatchedNode => {
    const key = `${cluster} ${node.name}`;
    const before = changes.get(key) ?? { changedAt: [] };
    const { condition, ...seen } = judgeFlapping(before, { ...node, isHeldBack: heldBack.has(node.name) }, now());
    if (seen.changedAt.length === 0) changes.delete(key);
    else changes.set(key, seen);
    return condition === undefined ? node : { ...node, conditions: [...node.conditions, condition] };
  };
  return async (request: LookRequest, observe: Observe): Promise<Observed<readonly WatchedNode[]> | undefined> => {
    const { uid } = request.cluster;
    const everyMs = nodesEveryMs * Math.floor(request.machines.length / nodesOfEachLook);
    if (now() - (seenAt.get(uid) ?? Number.NEGATIVE_INFINITY) < everyMs) return undefined;
    const nodes = await observe((signal) => workload.readNodes(apiAccess(request), signal));
    if (!nodes.known) {
      seenAt.delete(uid);
      hiddenAt.set(uid, now());
      return nodes;
    }
    seenAt.set(uid, now());
    const heldBack = new Set(request.machines.filter((machine) => isHeldBack(request, machine)).map(({ name }) => name));
    const seen = nodes.value.map((node) => withFlapping(uid, node, heldBack));
    const mayReturn = now() - (hiddenAt.get(uid) ?? Number.NEGATIVE_INFINITY) < kubeletsReturnMs;
    return {
      ...nodes,
      value: mayReturn ? seen.map((node) => ({ ...node, conditions: node.conditions.filter(({ status }) => status !== 'Unknown') })) : seen,
    };
  };
}

/**
 * Returns a function that checks a cluster's load balancer, kubeadm configuration, network add-on and ClusterResourceSet objects for drift.
 * It checks at intervals, or on every call while there is drift or a load balancer backend is down or unknown. It also approves kubelets'
 * CSRs if kubeletServingCertificates is enabled, and ends access that was revoked or has left the manifest.
 */
export function createDriftLook(
  deps: KubeconfigSyncDeps & {
    readonly provider: { readonly endpoint: Pick<Provider['endpoint'], 'listBackends' | 'checkHosts'> };
    readonly workload: Pick<WorkloadCluster, 'hasNetworkAddon' | 'hasKubeadmConfig' | 'approveServingRequests' | 'findChanged' | 'apply'>;
    readonly secrets: Pick<ClusterSecrets, 'resolveSecret'>;
    readonly now: () => number;
  },
) {
  const { provider, workload, now } = deps;
  const lookAtKeptObjects = createKeptObjectsLook(deps);
  /** When a check last found no drift in a cluster, by cluster UID. */
  const wellAt = new ClusterCache<number>();
  /** UIDs of the clusters that this worker has given flannel's policy, which those of earlier releases lack. */
  const confined = new ClusterCache<true>();
  const lookAtFlannel = async (request: LookRequest, signal: AbortSignal): Promise<boolean> => {
    const isThere = await workload.hasNetworkAddon(apiAccess(request), signal);
    if (isThere && confined.get(request.cluster.uid) === undefined) {
      await workload.apply(apiAccess(request), ownNodePolicy, signal).then(
        () => confined.set(request.cluster.uid, true),
        () => undefined,
      );
    }
    return isThere;
  };
  /** When this worker has last closed cluster-info, by cluster UID. A `kubeadm upgrade apply` by hand opens it again. */
  const hiddenAt = new ClusterCache<number>();
  const hideClusterInfo = async (request: LookRequest, signal: AbortSignal): Promise<void> => {
    if (now() - (hiddenAt.get(request.cluster.uid) ?? Number.NEGATIVE_INFINITY) < hideEveryMs) return;
    await workload.deleteObject(apiAccess(request), publicClusterInfo, signal);
    hiddenAt.set(request.cluster.uid, now());
  };
  return async (
    request: LookRequest,
    observe: Observe,
    { nodes, listed }: { readonly nodes: Observed<readonly WatchedNode[]> | undefined; readonly listed: readonly ObservedMachine[] },
  ): Promise<SeenBesideMachines> => {
    const { uid } = request.cluster;
    const labels = nodes === undefined ? [] : seeNodes(request, nodes);
    if (now() - (wellAt.get(uid) ?? Number.NEGATIVE_INFINITY) < endpointEveryMs) return { drift: labels };
    const isOurs = request.desired.networkAddon === undefined;
    const [keptObjects, backends, hosts, config, network] = await Promise.all([
      lookAtKeptObjects(request, observe),
      observe((signal) => provider.endpoint.listBackends(request, signal)),
      observe(async (signal) => provider.endpoint.checkHosts?.(request, signal)),
      observe((signal) => workload.hasKubeadmConfig(apiAccess(request), signal)),
      isOurs ? observe((signal) => lookAtFlannel(request, signal)) : undefined,
      request.desired.controlPlane.safeguards?.kubeletServingCertificates === true
        ? observe((signal) =>
            workload.approveServingRequests(
              apiAccess(request),
              atCurrentAddresses(request.machines, listed).map((machine) => withoutEndpoint(machine, request.allocation)),
              signal,
            ),
          )
        : undefined,
      observe((signal) => hideClusterInfo(request, signal)),
      observe((signal) => syncAccess(deps, { access: apiAccess(request) }, signal)),
    ]);
    const need = hosts.known ? hosts.value : undefined;
    const seen = [
      ...seeEndpoint(request, backends, need?.action === 'repair' ? need.reasons : []),
      ...seeWhole('kubeadm configuration', config),
      ...(network === undefined ? [] : seeWhole('network add-on', network)),
      ...keptObjects,
    ];
    const isWell =
      need === undefined &&
      backends.known &&
      backends.value.every(({ state }) => state !== 'down') &&
      seen.every(({ reason }) => reason === undefined);
    // Rests only after two successive checks without a finding, because confirmHealth needs both to drop an earlier finding.
    if (isWell) wellAt.set(uid, wellAt.get(uid) === undefined ? Number.NEGATIVE_INFINITY : now());
    else wellAt.delete(uid);
    return { drift: [...seen, ...labels], backends };
  };
}
