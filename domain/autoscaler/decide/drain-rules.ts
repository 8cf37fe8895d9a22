import { selects } from '../../../api/label-selector.ts';
import type { AutoscalerInput, PodRow } from '../input.ts';
import { isOfDaemonSet, type PodClass } from '../pod-class.ts';
import type { DrainRule } from '../refusal.ts';

const controllers: readonly string[] = ['ReplicaSet', 'ReplicationController', 'StatefulSet', 'Job'];
/** Milliseconds for which a new Pod of kube-system prevents the removal of its Node. */
const systemPodsStay = 60 * 60_000;

/** True for a Pod that still exists 30 seconds after its deletion time. The autoscaler ignores it. */
export function isLongTerminating(row: PodRow, now: number): boolean {
  return row[4] !== undefined && row[4] + 30_000 < now;
}

/** Returns why a Pod prevents the removal of its Node; undefined if it does not. The first rule that applies decides. */
export function findDrainRule(row: PodRow, input: AutoscalerInput, budgets: Budgets): DrainRule | undefined {
  const [, index, , createdAt] = row;
  const { now, settings } = input;
  const podClass = input.classes[index];
  if (podClass === undefined || podClass.mirror === true || isLongTerminating(row, now)) return undefined;
  const { owner, namespace, safeToEvict, localVolumes = [], unreadable } = podClass;
  // Detects a Pod whose controller, such as a ReplicaSet, was deleted. This works only for built-in kinds, because the autoscaler does not
  // list custom controllers.
  if (owner !== undefined && owner.group === undefined && controllers.includes(owner.kind) && input.controllers !== undefined) {
    const replicas = input.controllers[`${namespace}/${owner.kind}/${owner.name}`];
    if (replicas === undefined) return { code: 'ControllerGone' };
    if (replicas < settings.minReplicaCount) return { code: 'TooFewReplicas', replicas, min: settings.minReplicaCount };
  }
  if (isOfDaemonSet(podClass)) return undefined;
  const selecting = budgets.of(index);
  if (selecting.length > 1) return { code: 'SeveralBudgets', budgets: selecting.map((place) => input.budgets[place]?.name ?? '') };
  if (safeToEvict === 'true') return undefined;
  if (safeToEvict === 'false') return { code: 'NotSafeToEvict' };
  if (safeToEvict === 'on-completion') return { code: 'OnCompletion' };
  if (unreadable?.['safe-to-evict'] !== undefined) return { code: 'UnreadableAnnotation', value: unreadable['safe-to-evict'] };
  if (owner === undefined) return { code: 'NoController' };
  if (settings.skipNodesWithCustomControllerPods && !controllers.includes(owner.kind)) {
    return { code: 'CustomController', kind: owner.kind };
  }
  if (settings.skipNodesWithSystemPods && namespace === 'kube-system' && selecting.length === 0) {
    const until = createdAt + systemPodsStay;
    return until > now ? { code: 'SystemPod', until } : undefined;
  }
  const [volume] = localVolumes;
  if (settings.skipNodesWithLocalStorage && volume !== undefined) return { code: 'LocalStorage', volume };
  const usedUp = budgets.findUsedUp([index]);
  return usedUp && { code: 'Budget', budget: usedUp.budget };
}

/** Counts how many evictions the PodDisruptionBudgets still allow while several Nodes are examined. */
export class Budgets {
  readonly #budgets: AutoscalerInput['budgets'];
  readonly #classes: readonly PodClass[];
  readonly #left: number[];
  readonly #known: (readonly number[] | undefined)[] = [];

  constructor({ budgets, classes }: AutoscalerInput) {
    this.#budgets = budgets;
    this.#classes = classes;
    this.#left = budgets.map(({ disruptionsAllowed }) => disruptionsAllowed);
  }

  /** Returns the indexes of the PodDisruptionBudgets that select a class of equal Pods. */
  of(index: number): readonly number[] {
    return (this.#known[index] ??= this.#find(this.#classes[index]));
  }

  /** Returns the first PodDisruptionBudget that would block the eviction of these classes of Pods, and the class that it blocks. */
  findUsedUp(classes: Iterable<number>): { readonly budget: string; readonly podClass: number } | undefined {
    for (const podClass of classes) {
      const place = this.#asked(podClass).find((each) => (this.#left[each] ?? 0) < 1);
      if (place !== undefined) return { budget: this.#budgets[place]?.name ?? '', podClass };
    }
    return undefined;
  }

  /**
   * Subtracts planned evictions from the PodDisruptionBudgets.
   * @returns whether all Pods can be evicted at once; otherwise the drain evicts them one after the other
   */
  take(pods: ReadonlyMap<number, number>): boolean {
    let isEnough = true;
    for (const [index, count] of pods) {
      for (const place of this.#asked(index)) {
        const left = (this.#left[place] ?? 0) - count;
        this.#left[place] = left;
        isEnough &&= left >= 0;
      }
    }
    return isEnough;
  }

  /**
   * Returns the PodDisruptionBudgets that can keep the autoscaler from choosing a Pod's Node for removal. A Pod annotated as safe to evict
   * has none, because its budgets are only checked during the drain.
   */
  #asked(index: number): readonly number[] {
    return this.#classes[index]?.safeToEvict === 'true' ? [] : this.of(index);
  }

  #find(podClass: PodClass | undefined): readonly number[] {
    if (podClass === undefined) return [];
    return this.#budgets.flatMap(({ namespace, selector }, place) =>
      namespace === podClass.namespace && selector !== undefined && selects(selector, podClass.labels) ? [place] : [],
    );
  }
}
