import type { DomainCounter } from './domain-counter.ts';
import type { PodClass } from '../pod-class.ts';

/** An affinity, anti-affinity or spread rule of a Pod, which limits the topology domains (such as zones) that it may run in. */
export type DomainRule =
  /**
   * Anti-affinity: a Pod stays out of topology domains with the counted Pods. `self`: Pods with this rule are counted themselves.
   * `claim`: name of the ReadWriteOncePod volume, if one causes the rule.
   */
  | { readonly kind: 'apart'; readonly counter: DomainCounter; readonly self: boolean; readonly claim?: string }
  /**
   * Required Pod affinity. `all` counts the matching Pods of every term. While there are none, a Pod that matches its own terms may be
   * placed.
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
  /** True if the Pods select Nodes by name or host name. Each Node must then be checked on its own, without the cache `fits`. */
  readonly isPinned: boolean;
  /** Caches whether the Pods may run on each kind of Node. Nodes of one kind have the same taints and relevant labels. */
  readonly fits: (boolean | undefined)[];
  /** Classes whose Pods cannot share a Node with a Pod of this class. May include the class itself. */
  readonly apart: Set<number>;
  /** Affinity and spread rules for topology domains such as zones. `nodeRules` has those for single Nodes. */
  readonly rules: DomainRule[];
  readonly nodeRules: DomainRule[];
  /** Counters of affinity and spread rules that must be updated when a Pod of this class is placed. */
  readonly countedBy: DomainCounter[];
};
