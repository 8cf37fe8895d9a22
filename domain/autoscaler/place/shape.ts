import type { DomainCounter } from './domain-counter.ts';
import type { PodClass } from '../pod-class.ts';

/** An affinity, anti-affinity or spread rule of a Pod, which limits the topology domains (such as zones) that it may run in. */
export type DomainRule =
  /**
   * Anti-affinity: a Pod avoids topology domains that have matching Pods. `self`: the Pod matches its own rule. `claim`: name of the
   * ReadWriteOncePod volume, if the rule exists to keep that volume exclusive.
   */
  | { readonly kind: 'apart'; readonly counter: DomainCounter; readonly self: boolean; readonly claim?: string }
  /**
   * Required Pod affinity. `all` has one counter of matching Pods per term. As in the scheduler, the first Pod may be placed without a
   * match if it matches its own terms.
   */
  | { readonly kind: 'together'; readonly counter: DomainCounter; readonly self: boolean; readonly all: readonly DomainCounter[] }
  | {
      readonly kind: 'spread';
      readonly counter: DomainCounter;
      readonly self: boolean;
      readonly maxSkew: number;
      readonly minDomains: number;
    };

/** A class of Pods, prepared for fast checks against many Nodes. */
export type Shape = {
  readonly podClass: PodClass;
  /** Indexes of the resources that one Pod requests. `amounts` has the requested amounts in the same order. */
  readonly resources: readonly number[];
  readonly amounts: readonly number[];
  /** True if the Pods select Nodes by name or host name, so the result of checking one Node cannot be reused for similar Nodes. */
  readonly isPinned: boolean;
  /** Caches whether the Pods may run on each kind of Node. Nodes of one kind have the same taints and relevant labels. */
  readonly fits: (boolean | undefined)[];
  /** Classes whose Pods cannot share a Node with a Pod of this class. May include the class itself. */
  readonly apart: Set<number>;
  /** Affinity and spread rules whose topology domains span several Nodes, such as zones. */
  readonly rules: DomainRule[];
  readonly nodeRules: DomainRule[];
  /** Counters of affinity and spread rules that must be updated when a Pod of this class is placed. */
  readonly countedBy: DomainCounter[];
};
