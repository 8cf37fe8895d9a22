import { defined } from '../../api/defined.ts';
import type { Addon } from '../../domain/status/addons.ts';
import type { ClusterAllocation } from '../../domain/network/cluster-network.ts';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import type { ClusterObservation } from '../../domain/state/observation.ts';
import { createSetWorkloads } from '../addons/set-workloads.ts';
import { OwnersEndpointError } from '../hosts/errors.ts';
import { apiAccess } from '../kubernetes/api-access.ts';
import { dataPatienceMs, readData, readVolumes } from '../kubernetes/read-data.ts';
import { readWorkloads } from '../kubernetes/read-workloads.ts';
import type { ClusterSecrets } from '../store/cluster-secrets.ts';
import { createObserver } from '../watch/observer.ts';
import type { ClusterScope } from '../seams/cluster-scope.ts';
import type { BackendState, Endpoint } from '../seams/endpoint.ts';
import type { Machines } from '../seams/machines.ts';
import type { WorkloadCluster } from '../seams/workload-cluster.ts';
import { toReferredCluster, withRoutes } from '../runtime/placement.ts';

const patienceMs = 5000;

type ApiServer = Pick<BackendState, 'name' | 'state'>;

/** Reads the status of machines, Nodes, API servers and static Pods for `slipway describe`. A failed read is reported as unknown. */
export function createObserveActivities(deps: {
  readonly provider: { readonly machines: Pick<Machines, 'list'>; readonly endpoint: Pick<Endpoint, 'listBackends'> };
  readonly workload: Pick<WorkloadCluster, 'isReady' | 'listNodes' | 'listComponents' | 'readObjects' | 'readNodes'>;
  readonly secrets: Pick<ClusterSecrets, 'resolveSecret'>;
  readonly now: () => number;
}) {
  const { provider, workload } = deps;
  const workloadsIn = createSetWorkloads(deps.secrets);

  const observe = createObserver({ now: deps.now, patienceMs });
  const observeAll = createObserver({ now: deps.now, patienceMs: dataPatienceMs });

  /**
   * Lists the API servers with the health that the load balancer reports. If Slipway does not manage the endpoint, uses
   * the health that their kubelets report.
   */
  const listApiServers = async (scope: ClusterScope, signal: AbortSignal): Promise<readonly ApiServer[]> => {
    try {
      return await provider.endpoint.listBackends(scope, signal);
    } catch (error) {
      if (!(error instanceof OwnersEndpointError)) throw error;
    }
    const components = await workload.listComponents(apiAccess(scope), signal);
    return components
      .filter(({ type }) => type === 'APIServerPodHealthy')
      .map(({ machine, healthy }) => ({ name: machine, state: healthy ? 'up' : 'down' }));
  };

  const activities = {
    async observeCluster(request: {
      cluster: { identity: ClusterIdentity; allocation: ClusterAllocation };
      components?: boolean;
      data?: boolean;
      volumes?: boolean;
      addons?: readonly Addon[];
    }): Promise<ClusterObservation> {
      const { identity, allocation } = request.cluster;
      const scope = { cluster: identity, allocation };
      const access = apiAccess(scope);
      const observeAddon = async (addon: Addon) => ({
        kind: addon.kind,
        name: addon.name,
        workloads: await observe(async (signal) =>
          readWorkloads({ workload, access, signal }, 'workloads' in addon ? addon.workloads : await workloadsIn(addon.resources)),
        ),
      });
      const [apiServer, nodes, machines, backends, components, data, volumes, addons] = await Promise.all([
        observe(async (signal) => {
          if (!(await workload.isReady(access, signal))) throw new Error(`no answer from ${access.server}`);
          return 'ready' as const;
        }),
        observe((signal) => workload.listNodes(access, signal)),
        observe(async (signal) =>
          (await provider.machines.list(identity, signal)).map(({ machine, state, unknown }) => ({
            name: machine,
            state,
            ...defined({ unknown }),
          })),
        ),
        observe((signal) => listApiServers(scope, signal)),
        request.components === true ? observe((signal) => workload.listComponents(access, signal)) : undefined,
        request.data === true ? observeAll((signal) => readData(workload, access, signal)) : undefined,
        request.volumes === true ? observeAll((signal) => readVolumes({ workload, access, signal })) : undefined,
        request.addons && Promise.all(request.addons.map(observeAddon)),
      ]);
      return { apiServer, nodes, machines, backends, ...defined({ components, data, volumes, addons }) };
    },
  };
  return withRoutes(activities, { observeCluster: toReferredCluster });
}
