import type { AutoscalerInput, PodRow } from '../input.ts';

/** The Pods of an input, grouped by Node once, so that no function has to search all of them again. */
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
