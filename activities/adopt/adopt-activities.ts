import { defined } from '../../api/defined.ts';
import type { AdoptableCluster } from '../../domain/recovery/adopt.ts';
import { ClusterNotFoundError } from '../requests/request-errors.ts';
import { apiAccess } from '../kubernetes/api-access.ts';
import { cancellationSignal } from '../runtime/progress.ts';
import type { Services } from '../runtime/services.ts';

/** Finds what is left of a cluster whose workflow is gone: its record, machines and Nodes. Reads only. */
export function createAdoptActivities({ host, records, provider, workload }: Services) {
  return {
    async findAdoptableCluster(request: { name: string }): Promise<AdoptableCluster> {
      const signal = cancellationSignal();
      const record = await records.findByName(request.name);
      if (record === undefined || record.fromBackup !== undefined) {
        throw new ClusterNotFoundError(
          `the store holds no cluster ${request.name} to adopt. For a cluster of a lost installation, add --key FILE. For a cluster that was made with kubeadm, use: slipway adopt kubeadm`,
        );
      }
      const { identity, allocation } = record;
      const machines = await provider.machines.list(identity, signal);
      const scope = allocation === undefined ? undefined : { cluster: identity, allocation };
      const access = scope === undefined ? undefined : apiAccess(scope);
      const answers = access !== undefined && (await workload.isReady(access, signal));
      const nodes = answers ? await workload.listNodes(access, signal) : [];
      return {
        identity,
        host: allocation?.host ?? host,
        desired: record.desired,
        revision: record.revision,
        version: record.version,
        createdAt: record.createdAt,
        ...defined({ allocation }),
        machines: record.machines,
        ...defined({ standing: record.standing }),
        // If the API server does not answer, the load balancer may be stopped too. After the adoption, the cluster workflow then creates or
        // starts the network and load balancer as needed.
        infrastructurePresent: answers,
        provisioned: machines.filter((machine) => machine.state === 'running').map((machine) => machine.machine),
        nodes: nodes.map((node) => node.name),
      };
    },
  };
}
