import type { LedgerEntry } from '../../domain/autoscaler/explain/ledger-entry.ts';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import { replicasField } from '../../domain/commands/merge-apply.ts';
import { autoscaler } from '../../domain/state/operation.ts';
import { clusterWorkflowId } from '../../workflows/contracts/messages.ts';
import { writeValue } from '../output.ts';
import { renderLedger, type ToldEntry } from '../render/autoscaler.ts';
import { fetchCluster } from '../temporal/clusters.ts';
import { runWorkflow } from '../temporal/run-workflow.ts';
import { withTemporal } from '../temporal/session.ts';
import { writeData } from '../terminal.ts';
import { servingHost } from '../../domain/state/serving-host.ts';

export async function showHistory(cluster: string, { output }: { readonly output: 'table' | 'json' | 'yaml' }): Promise<void> {
  const entries = await withTemporal(async (session) => {
    const state = await fetchCluster(session, cluster);
    const input = { host: servingHost(state), cluster: state.identity };
    const ledger = await runWorkflow(session, {
      type: 'readAutoscalerLedger',
      idPrefix: `${clusterWorkflowId(cluster)}/autoscaler-ledger`,
      input,
    });
    return ledger.entries.map((entry) => withOutcomes(entry, state));
  });
  if (output === 'table') return writeData(renderLedger(entries, Date.now()));
  await writeValue(
    { kind: 'AutoscalerDecisionList', cluster, items: entries.map(({ at, ...entry }) => ({ ...entry, at: new Date(at).toISOString() })) },
    output,
  );
}

/** Adds to each scaling decision of the autoscaler the operation that carried it out, if the cluster's state still contains it. */
function withOutcomes(entry: LedgerEntry, { operations }: ClusterState): ToldEntry {
  const outcomes = entry.changes.map(({ group, from, to }) => {
    const change = `${replicasField({ role: 'worker', name: group })}: ${from} → ${to}`;
    const operation = operations.find(
      ({ actor, startedAt, changes = [] }) => actor === autoscaler && startedAt >= entry.at && changes.includes(change),
    );
    return operation === undefined ? '-' : `${operation.phase} (${operation.id})`;
  });
  return { ...entry, outcomes };
}
