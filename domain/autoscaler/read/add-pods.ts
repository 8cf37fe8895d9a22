import type { AutoscalerInput } from '../input.ts';
import type { PodClass } from '../pod-class.ts';

/** Hypothetical Pods, with which a user asks what the autoscaler would do if they were created. */
export type ExtraPods = { readonly name: string; readonly podClass: PodClass; readonly count: number };

/** Adds hypothetical Pods to the autoscaler's input. They have no Node, and are old enough to trigger a scale-up. */
export function addPods(input: AutoscalerInput, extra: readonly ExtraPods[]): AutoscalerInput {
  const classes = [...input.classes, ...extra.map(({ podClass }) => podClass)];
  const createdAt = input.now - 60_000;
  const pods = extra.flatMap(({ name, count, podClass: { scaleUpDelay = 0 } }, index) =>
    Array.from({ length: count }, (_, number): AutoscalerInput['pods'][number] => [
      count === 1 ? name : `${name}-${number + 1}`,
      input.classes.length + index,
      -1,
      createdAt - scaleUpDelay,
    ]),
  );
  return extra.length === 0 ? input : { ...input, classes, pods: [...input.pods, ...pods] };
}
