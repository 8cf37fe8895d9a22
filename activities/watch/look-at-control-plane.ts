import { defined } from '../../api/defined.ts';
import { hasLostQuorum } from '../../domain/quorum/membership.ts';
import type { MembersAnswer, WatchedFacts } from '../../domain/health/judge-control-plane.ts';
import type { WatchedNode } from '../../domain/health/judge-nodes.ts';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import { joinedControlPlanes, type Machine } from '../../domain/state/machine.ts';
import { apiAccess } from '../kubernetes/api-access.ts';
import type { KubeconfigSyncDeps } from '../kubernetes/sync-access.ts';
import { createDriftLook, createNodesLook, type LookRequest } from './look-for-drift.ts';
import type { MeasureControlPlane } from './measure-control-plane.ts';
import { createObserver } from './observer.ts';
import type { EtcdMembers } from '../seams/etcd-members.ts';
import type { Provider } from '../seams/provider.ts';
import type { WorkloadCluster } from '../seams/workload-cluster.ts';
import { sshTarget } from '../ssh/ssh-target.ts';
import type { ClusterSecrets } from '../store/cluster-secrets.ts';

const patienceMs = 8_000;
/** Timeout for etcd. A member without a majority takes five seconds to report an error. */
const etcdPatienceMs = 15_000;

export type ControlPlaneLook = (request: LookRequest, signal: AbortSignal) => Promise<WatchedFacts>;

/**
 * Returns a function that observes an idle cluster's machines, Nodes and API server. It asks each etcd member only if the API server does not answer.
 */
export function createControlPlaneLook(
  deps: KubeconfigSyncDeps & {
    readonly provider: Pick<Provider, 'machines' | 'endpoint'>;
    readonly workload: Pick<
      WorkloadCluster,
      'isReady' | 'readNodes' | 'hasNetworkAddon' | 'hasKubeadmConfig' | 'approveServingRequests' | 'findChanged' | 'apply'
    >;
    readonly secrets: Pick<ClusterSecrets, 'resolveSecret'>;
    readonly members: Pick<EtcdMembers, 'observe'>;
    readonly measure: MeasureControlPlane;
    /** Gets the Nodes of each check that has listed them. */
    readonly sawNodes?: (request: LookRequest, nodes: readonly WatchedNode[], signal: AbortSignal) => void;
    readonly now: () => number;
  },
): ControlPlaneLook {
  const { provider, workload, members, measure, now } = deps;
  const lookForDrift = createDriftLook(deps);
  const lookAtNodes = createNodesLook(deps);

  /**
   * Queries the etcd member of every control-plane Machine. `refused` lists Machines whose member runs but returns an error, which can mean
   * that quorum is lost.
   */
  const askEtcd = async (cluster: ClusterIdentity, machines: readonly Machine[], signal: AbortSignal): Promise<MembersAnswer> => {
    const limited = AbortSignal.any([signal, AbortSignal.timeout(etcdPatienceMs)]);
    const joined = joinedControlPlanes(machines);
    const answers = await Promise.allSettled(joined.map((machine) => members.observe(sshTarget({ cluster, machine }), limited)));
    const answered = answers.find((answer) => answer.status === 'fulfilled');
    const refused = answers.flatMap((answer, index) =>
      answer.status === 'rejected' && isRefusal(answer.reason) ? (joined[index]?.name ?? []) : [],
    );
    return { ...(answered === undefined ? {} : { members: answered.value }), refused };
  };

  return async (request, signal) => {
    const { cluster, machines } = request;
    const observe = createObserver({ now, patienceMs, cancelled: () => signal });
    const [listed, nodes, measured] = await Promise.all([
      observe((limited) => provider.machines.list(cluster, limited)),
      lookAtNodes(request, observe),
      measure(request, signal),
    ]);
    if (nodes?.known === true) deps.sawNodes?.(request, nodes.value, signal);
    const infrastructure = listed.known
      ? { ...listed, value: listed.value.map(({ machine, state }) => ({ name: machine, state })) }
      : listed;
    // If listing the Nodes succeeded, API server and etcd work, so no separate probe is needed.
    const apiServer =
      nodes?.known === true ? { ...nodes, value: true } : await observe((limited) => workload.isReady(apiAccess(request), limited));
    const serves = apiServer.known && apiServer.value;
    const etcd = serves ? undefined : await askEtcd(cluster, machines, signal);
    // Checks load balancer, kubeadm configuration and add-ons for drift only if the API server answers or etcd has its quorum.
    const isWell = serves || (etcd?.members !== undefined && !hasLostQuorum(etcd.members));
    const beside = isWell ? await lookForDrift(request, observe, { nodes, listed: listed.known ? listed.value : [] }) : {};
    return { infrastructure, apiServer, ...beside, ...defined({ measured, etcd, nodes }) };
  };
}

/** True if etcdctl ran on the Machine, but its etcd could not answer. */
function isRefusal(error: unknown): boolean {
  return error instanceof Error && error.name === 'EtcdctlError';
}
