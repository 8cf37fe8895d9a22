import { NotFoundError, UsageError } from '../../client/errors.ts';
import { fetchCluster } from '../../client/temporal/clusters.ts';
import { runWorkflow, type InputOf } from '../../client/temporal/run-workflow.ts';
import type { LedgerEntry } from '../../domain/autoscaler/explain/ledger-entry.ts';
import type { AutoscalerView } from '../../domain/autoscaler/explain/view.ts';
import { replicasField } from '../../domain/commands/merge-apply.ts';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import { autoscaler } from '../../domain/state/operation.ts';
import { servingHost } from '../../domain/state/serving-host.ts';
import { clusterWorkflowId } from '../../workflows/contracts/messages.ts';
import { writeValue, type OutputFlags } from '../output.ts';
import { renderAutoscaler, renderLedger, renderNode, renderWaiting, type ToldEntry } from '../render/autoscaler.ts';
import { writeData } from '../terminal.ts';
import { viewAutoscaler } from '../views/autoscaler-view.ts';
import { withTemporal } from '../with-temporal.ts';

/** Timeout for a request to the autoscaler. It is long, because the worker may first have to list all objects of a large cluster. */
const timeoutMs = 90_000;

type Question = Omit<InputOf<'simulateAutoscaling'>, 'host' | 'cluster'>;

async function askAutoscaler(cluster: string, question: Question = {}): Promise<AutoscalerView> {
  return withTemporal(async (session) => {
    const state = await fetchCluster(session, cluster);
    const input = { host: servingHost(state), cluster: state.identity, ...question };
    const idPrefix = `${clusterWorkflowId(cluster)}/simulate-autoscaling`;
    return runWorkflow(session, { type: 'simulateAutoscaling', idPrefix, input, timeoutMs });
  });
}

/** Prints the autoscaler's status, or the result of `slipway autoscaler simulate` if `question` is given. */
export async function showStatus(cluster: string, { output }: OutputFlags, question?: Question): Promise<void> {
  const seen = await askAutoscaler(cluster, question);
  if (output !== 'table') return writeValue(viewAutoscaler(cluster, seen), output);
  writeData(renderAutoscaler(seen));
}

/**
 * Prints why a Pod waits for a Node, or why a Node is not removed.
 * @param subject "pod/NAMESPACE/NAME" or "node/NAME"
 */
export async function explainSubject(cluster: string, subject: string): Promise<void> {
  const [, kind = '', name = ''] = /^(pod|node)s?\/(.+)$/.exec(subject) ?? [];
  const isPod = kind === 'pod' && /^[^/]+\/[^/]+$/.test(name);
  if (!isPod && (kind !== 'node' || name.includes('/'))) {
    throw new UsageError({ what: `"${subject}" names neither a Pod nor a Node`, next: ['use pod/NAMESPACE/NAME or node/NAME'] });
  }
  const { waiting, nodes, at } = await askAutoscaler(cluster);
  if (isPod) {
    const [namespace, pod = ''] = name.split('/');
    const found = waiting.find(({ pod: example, names }) => example.startsWith(`${namespace}/`) && names.includes(pod));
    if (found === undefined) {
      throw new NotFoundError({
        what: `cluster ${cluster} has no Pod ${name} that is waiting for a Node`,
        next: [`kubectl --namespace ${namespace} get pod ${pod}`, `slipway autoscaler status cluster/${cluster}`],
      });
    }
    return writeData(renderWaiting(found));
  }
  const node = nodes.find((each) => each.name === name);
  if (node === undefined) {
    throw new NotFoundError({ what: `cluster ${cluster} has no Node ${name}`, next: [`slipway autoscaler status cluster/${cluster}`] });
  }
  writeData(renderNode(node, at));
}

export async function showHistory(cluster: string, { output }: OutputFlags): Promise<void> {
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

/** Adds to an autoscaler decision the operations that carried it out, unless the cluster's state no longer lists them. */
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
