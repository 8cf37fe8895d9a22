import type { AutoscalerInput, PodRow } from '../input.ts';

/** The cluster's Pods grouped by Node, so that the autoscaler need not search all Pods for each Node. */
export type PlacedPods = {
  readonly onNone: readonly PodRow[];
  /** Pods on each Node, by the Node's index in `input.nodes`. */
  readonly onNodes: readonly (readonly PodRow[])[];
};

export function placedPods({ nodes, pods }: AutoscalerInput): PlacedPods {
  const onNone: PodRow[] = [];
  const onNodes = nodes.map((): PodRow[] => []);
  for (const row of pods) (onNodes[row[2]] ?? onNone).push(row);
  return { onNone, onNodes };
}
