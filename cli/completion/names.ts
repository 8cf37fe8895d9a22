import { askInventory } from '../../client/hosts/ask-inventory.ts';
import { fetchCluster, listClusterNames, listClusters } from '../../client/temporal/clusters.ts';
import { summarizeCluster, type ClusterSummary } from '../../domain/status/summarize-cluster.ts';
import { withTemporal } from '../with-temporal.ts';
import type { NameKind } from './plan-completion.ts';
import { askBackups } from '../../client/backup/request.ts';
import { runWorkflow } from '../../client/temporal/run-workflow.ts';

/** Returns the names of existing objects of a kind. */
export async function fetchNames({ kind, cluster }: { readonly kind: NameKind; readonly cluster?: string }): Promise<readonly string[]> {
  return withTemporal(async (session) => {
    if (kind === 'cluster') return listClusterNames(session);
    if (kind === 'host') return (await askInventory(session, 'listHosts', {})).map(({ host }) => host.name);
    if (kind === 'backup') return (await askBackups(session, 'listBackups', { cluster: cluster ?? '' })).backups.map(({ id }) => id);
    if (kind === 'fleet') {
      return (await runWorkflow(session, { type: 'readFleet', idPrefix: 'fleets/list', input: { after: 0 } })).names ?? [];
    }
    const summaries = cluster === undefined ? await listClusters(session) : [summarizeCluster(await fetchCluster(session, cluster))];
    return summaries.flatMap((summary) => namesIn(summary, kind));
  });
}

function namesIn(summary: ClusterSummary, kind: Exclude<NameKind, 'cluster' | 'host' | 'backup' | 'fleet'>): readonly string[] {
  const { machines, operations, cluster } = summary;
  switch (kind) {
    case 'machine':
      return machines.map(({ name }) => name);
    case 'operation':
      return operations.map(({ id }) => id);
    case 'kubeadmcontrolplane':
      return [cluster.controlPlane.name];
    case 'machinedeployment':
      return cluster.machineDeployments.map(({ name }) => name);
    case 'target':
      return [`cluster/${cluster.name}`, ...namesIn(summary, 'owner')];
    case 'owner':
      return [
        `kubeadmcontrolplane/${cluster.controlPlane.name}`,
        ...cluster.machineDeployments.map(({ name }) => `machinedeployment/${name}`),
      ];
  }
}
