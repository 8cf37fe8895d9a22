import { defined } from '../api/defined.ts';
import type { AdoptableCluster } from '../domain/recovery/adopt.ts';
import { ClusterNotFoundError } from './request-errors.ts';
import { apiAccess } from './kubernetes/api-access.ts';
import { cancellationSignal } from './progress.ts';
import type { Provider } from './seams/provider.ts';
import type { WorkloadCluster } from './seams/workload-cluster.ts';
import type { ClusterRecords } from './store/cluster-records.ts';

/** Finds what is left of a cluster whose workflow is gone: its record, machines and Nodes. Reads only. */
export function createAdoptActivities(deps: {
  readonly host: string;
  readonly records: ClusterRecords;
  readonly provider: Pick<Provider, 'machines'>;
  readonly workload: WorkloadCluster;
}) {
  const { records, provider, workload } = deps;
  return {
    async findAdoptableCluster(request: { name: string }): Promise<AdoptableCluster> {
      const signal = cancellationSignal();
      const record = await records.findByName(request.name);
      if (record === undefined) {
        throw new ClusterNotFoundError(`the store holds no cluster ${request.name} that could be adopted`);
      }
      const { identity, allocation } = record;
      const machines = await provider.machines.list(identity, signal);
      const scope = allocation === undefined ? undefined : { cluster: identity, allocation };
      const access = scope === undefined ? undefined : apiAccess(scope);
      const answers = access !== undefined && (await workload.isReady(access, signal));
      const nodes = answers ? await workload.listNodes(access, signal) : [];
      return {
        identity,
        host: allocation?.host ?? deps.host,
        desired: record.desired,
        revision: record.revision,
        version: record.version,
        createdAt: record.createdAt,
        ...defined({ allocation }),
        machines: record.machines,
        ...defined({ standing: record.standing }),
        // If the API server does not answer, the load balancer may be stopped too. The adopted cluster's workflow then checks its network
        // and load balancer, and creates or starts them as needed.
        infrastructurePresent: answers,
        provisioned: machines.filter((machine) => machine.state === 'running').map((machine) => machine.machine),
        nodes: nodes.map((node) => node.name),
      };
    },
  };
}
