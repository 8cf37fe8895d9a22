import type { DomainCounter } from './domain-counter.ts';
import type { PodClass } from '../pod-class.ts';

/** A rule about the other Pods in the domain of a Node, for example in its zone. */
export type DomainRule =
  /**
   * `self`: a Pod of the class also excludes further Pods of its own class. `claim`: name of the ReadWriteOncePod
   * volume that causes the rule.
   */
  | { readonly kind: 'apart'; readonly counter: DomainCounter; readonly self: boolean; readonly claim?: string }
  /** `all`: counters of all affinity terms. While they count no Pod, a Pod that matches its own terms may be the first. */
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
  /** Resources that one Pod needs, by number, and below the amount of each. */
  readonly resources: readonly number[];
  readonly amounts: readonly number[];
  /** True if the class requires specific Nodes. A result for one Node then does not hold for others of its kind. */
  readonly isPinned: boolean;
  /** Cached results of checks, by kind of Node. */
  readonly fits: (boolean | undefined)[];
  /** Classes whose Pods cannot share a Node with a Pod of this class. May include the class itself. */
  readonly apart: Set<number>;
  /** Rules about domains such as zones, and below the rules about single Nodes. */
  readonly rules: DomainRule[];
  readonly nodeRules: DomainRule[];
  /** Counters that count the Pods of this class. */
  readonly countedBy: DomainCounter[];
};
