import { isoTimeOrNull } from '../../domain/status/cluster-view.ts';
import type { ClusterHistory, HistoryItem } from '../history/history.ts';
import { viewWaiting } from './description-view.ts';

/** Returns the value for `history -o json` (docs/reference/output.md). Users' scripts rely on the keys, so do not rename them. */
export function viewHistory(history: ClusterHistory): object {
  const { name, uid, clusters, items, earlier, waits = [] } = history;
  return {
    kind: 'History',
    cluster: name,
    uid,
    clusters: clusters.map(({ uid: each, createdAt, deletedAt }) => ({
      uid: each,
      createdAt: isoTimeOrNull(createdAt),
      deletedAt: isoTimeOrNull(deletedAt),
    })),
    earlierEntries: earlier,
    items: items.map(viewItem),
    waits: waits.map(viewWaiting),
  };
}

export function viewItem(item: HistoryItem): object {
  const { id, kind, operation, subject, action, actor, reason, changes, startedAt, endedAt, attempts, outcome, evidence, phases } = item;
  return {
    id,
    kind,
    operation,
    subject,
    action,
    actor: actor ?? null,
    reason,
    changes: changes ?? [],
    startedAt: isoTimeOrNull(startedAt),
    endedAt: isoTimeOrNull(endedAt),
    durationSeconds: seconds(startedAt, endedAt),
    attempts: attempts ?? null,
    outcome,
    evidence: evidence ?? null,
    warnings: phases.flatMap(({ warnings = [] }) => warnings),
    phases: phases.map((phase) => ({
      name: phase.name,
      startedAt: isoTimeOrNull(phase.startedAt),
      endedAt: isoTimeOrNull(phase.endedAt),
      durationSeconds: seconds(phase.startedAt, phase.endedAt),
      failed: phase.failed === true,
    })),
  };
}

function seconds(from: number, to: number | undefined): number | null {
  return to === undefined ? null : (to - from) / 1000;
}
