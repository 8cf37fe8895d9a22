import type { AutoscalerView } from '../../domain/autoscaler/explain/view.ts';
import { isoTime, isoTimeOrNull } from '../../domain/status/cluster-view.ts';

/** Returns the autoscaler's status for JSON and YAML output: times in ISO 8601, missing values as null. */
export function viewAutoscaler(
  cluster: string,
  { at, held, warnings, groups, waiting, nodes, changes, options, chosen, differences }: AutoscalerView,
) {
  return {
    kind: 'AutoscalerStatus',
    cluster,
    at: isoTime(at),
    held: held ?? null,
    warnings,
    groups: groups.map(({ backedOff, ...group }) => ({
      ...group,
      backedOff:
        backedOff === undefined
          ? null
          : { until: isoTime(backedOff.until), failedAt: isoTime(backedOff.failedAt), message: backedOff.message },
    })),
    waiting,
    nodes: nodes.map(({ name, group, reason, lookedAt, unneededSince }) => ({
      name,
      group: group ?? null,
      reason,
      lookedAt: isoTime(lookedAt ?? at),
      unneededSince: isoTimeOrNull(unneededSince),
    })),
    changes,
    options,
    chosen: chosen ?? null,
    differences,
  };
}
