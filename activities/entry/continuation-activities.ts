import { ClusterNotFoundError } from '../runtime/request-errors.ts';
import type { Services } from '../services/services.ts';
import type { Asker } from '../continuation/continue-cluster.ts';
import type { WorkflowKeeper } from '../continuation/workflow-keeper.ts';
import { toNamedCluster, withRoutes } from '../runtime/placement.ts';

/** Lets commands ask for what each worker does by itself: continuing clusters and fleets from the store. */
export function createContinuationActivities({ records }: Pick<Services, 'records'>, keeper: WorkflowKeeper) {
  const activities = {
    continueAll: () => keeper.continueAll(),
    listUnmanaged: () => keeper.listUnmanaged(),

    /** @throws ClusterNotFoundError */
    async continueCluster({ name, ...asker }: Asker & { readonly name: string }) {
      await keeper.continueCluster(name, asker);
      const record = await records.findByName(name);
      if (record === undefined || record.fromBackup !== undefined) {
        throw new ClusterNotFoundError(
          `the store holds no cluster ${name} to adopt. For a cluster of a lost installation, add --key FILE. For a cluster that was made with kubeadm, use: slipway adopt kubeadm`,
        );
      }
      return { identity: record.identity, machines: record.machines.length, hasMovedOn: record.work?.movedOn !== undefined };
    },
  };
  return withRoutes(activities, { continueCluster: toNamedCluster });
}
