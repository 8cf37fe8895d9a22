import { selects } from '../../../api/label-selector.ts';
import type { AutoscalerInput, PodRow } from '../input.ts';
import { isOfDaemonSet, type PodClass } from '../pod-class.ts';
import type { DrainRule } from '../refusal.ts';

/**
 * What the removal of a Node means for one of its Pods. `move`: the Pod needs another Node. `stays`: it ends with its Node. `block`: it
 * prevents the removal.
 */
type DrainAnswer = { readonly action: 'move' | 'stays' } | { readonly action: 'block'; readonly rule: DrainRule };

const controllers: readonly string[] = ['ReplicaSet', 'ReplicationController', 'StatefulSet', 'Job'];
/** Milliseconds after its deletion time from which a Pod that still exists is ignored. */
const longTerminating = 30_000;
const systemPodsStay = 60 * 60_000;

const move = { action: 'move' } as const;
const stays = { action: 'stays' } as const;

/** Decides what happens to a Pod when its Node is removed. The first rule that applies decides. */
export function askDrainRules([, index, , createdAt, deletionAt]: PodRow, input: AutoscalerInput, budgets: Budgets): DrainAnswer {
  const { now, settings } = input;
  const podClass = input.classes[index];
  if (podClass === undefined || podClass.mirror === true) return stays;
  if (deletionAt !== undefined && deletionAt + longTerminating < now) return stays;
  const { owner, namespace, safeToEvict, localVolumes = [], unreadable } = podClass;
  const replicas = owner && input.controllers?.[`${namespace}/${owner.kind}/${owner.name}`];
  // A Pod's controller that is missing from `input.controllers` counts as deleted only if it is of a built-in kind, because custom
  // controllers are never listed.
  if (owner !== undefined && owner.group === undefined && controllers.includes(owner.kind) && input.controllers !== undefined) {
    if (replicas === undefined) return block({ code: 'ControllerGone' });
    if (replicas < settings.minReplicaCount) return block({ code: 'TooFewReplicas', replicas, min: settings.minReplicaCount });
  }
  if (isOfDaemonSet(podClass)) return stays;
  const several = budgets.of(index);
  if (several.length > 1) return block({ code: 'SeveralBudgets', budgets: several.map((place) => input.budgets[place]?.name ?? '') });
  if (safeToEvict === 'true') return move;
  if (safeToEvict === 'false') return block({ code: 'NotSafeToEvict' });
  if (safeToEvict === 'on-completion') return block({ code: 'OnCompletion' });
  if (unreadable?.['safe-to-evict'] !== undefined) return block({ code: 'UnreadableAnnotation', value: unreadable['safe-to-evict'] });
  if (owner === undefined) return block({ code: 'NoController' });
  if (settings.skipNodesWithCustomControllerPods && !controllers.includes(owner.kind)) {
    return block({ code: 'CustomController', kind: owner.kind });
  }
  if (settings.skipNodesWithSystemPods && namespace === 'kube-system' && budgets.of(index).length === 0) {
    const until = createdAt + systemPodsStay;
    return until > now ? block({ code: 'SystemPod', until }) : move;
  }
  const [volume] = localVolumes;
  if (settings.skipNodesWithLocalStorage && volume !== undefined) return block({ code: 'LocalStorage', volume });
  const usedUp = budgets.findUsedUp([index]);
  return usedUp === undefined ? move : block({ code: 'Budget', budget: usedUp.budget });
}

function block(rule: DrainRule): DrainAnswer {
  return { action: 'block', rule };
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
   * Returns the PodDisruptionBudgets to check before a Node is chosen for removal. For Pods annotated as safe to evict there are none;
   * their budgets apply only at the eviction.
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
