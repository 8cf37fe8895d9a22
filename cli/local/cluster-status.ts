import { CliError, onlyFor } from '../../client/errors.ts';
import { listClusterViews } from '../../client/temporal/clusters.ts';
import type { TemporalSession } from '../../client/temporal/session.ts';
import { printableLine } from '../../domain/printable.ts';
import type { ClusterView } from '../../domain/status/cluster-view.ts';
import type { ComponentStatus } from './component-status.ts';

/** Returns a row of `slipway status` for each cluster that does not serve. */
export function observeClusterStatus(session: TemporalSession): Promise<readonly ComponentStatus[]> {
  return listClusterViews(session).then(
    clusterRows,
    onlyFor(CliError, ({ message }) => [{ name: 'clusters', healthy: false, state: `cannot be checked: ${message}` }]),
  );
}

/** A cluster that is being deleted, or whose create runs, is not expected to serve. */
export function clusterRows(clusters: readonly ClusterView[]): readonly ComponentStatus[] {
  return clusters
    .filter(({ available, reason, operation }) => {
      const isCreating = reason === 'NotInitialized' && operation?.phase === 'Running';
      return available === false && reason !== 'Deleting' && !isCreating;
    })
    .map(({ name, reason, message }) => ({
      name: `api/${name}`,
      healthy: false,
      state: printableLine(`${reason}: ${message}`, 120),
      next: `slipway describe cluster ${name}`,
    }));
}
