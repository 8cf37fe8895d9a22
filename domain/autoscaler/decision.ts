import type { AutoscalerMemory } from './memory.ts';
import type { NoScaleUp, Refusal, Skip, Stay } from './refusal.ts';
import type { Expander } from '../../api/autoscaler.ts';

/** A scale-up option: how one node group, together with similar ones, could place the waiting Pods. */
export type ScaleUpOption = {
  readonly group: string;
  /** Number of Nodes that this option adds, by node group. */
  readonly nodes: Readonly<Record<string, number>>;
  /** Number of waiting Pods that would run with this option. */
  readonly pods: number;
  /** Score that each expander gave this scale-up option; for the expander `random`, whether the option was drawn. */
  readonly scores: Partial<Readonly<Record<Expander, number>>>;
};

export type ScaleUp = {
  /** Changes of `replicas`, by MachineDeployment. */
  readonly groups: readonly { readonly group: string; readonly from: number; readonly to: number }[];
  readonly options: readonly ScaleUpOption[];
  /** Node group of the chosen scale-up option; undefined if groups grow only because they are below their minimum size. */
  readonly chosen?: string;
};

export type ScaleDown = { readonly nodes: readonly { readonly node: string; readonly group: string; readonly pods: number }[] };

/**
 * Machines that did not register a Node in time, or could not be created. The autoscaler gives up on them and lowers their node group's
 * replicas.
 */
export type GiveUp = {
  readonly group: string;
  readonly from: number;
  readonly to: number;
  readonly machines: readonly string[];
  readonly message: string;
};

/** Equal Pods that have no Node, and why the autoscaler adds none for them. */
export type Waiting = {
  /** Index of the Pods' class in `AutoscalerInput.classes`. */
  readonly podClass: number;
  readonly pods: number;
  /** Why no node group grows for these pending Pods. Undefined if each group has its own reason, or if a Node is being added for them. */
  readonly reason?: NoScaleUp;
  /** Why each node group does not grow for these pending Pods. A group that grows for them has no entry. */
  readonly groups: Readonly<Record<string, Refusal | Skip>>;
};

/** A Node that the autoscaler keeps, and why. `lookedAt`: when the reason was found, if it is cached from an earlier decision. */
export type Staying = { readonly node: string; readonly reason: Stay; readonly unneededSince?: number; readonly lookedAt?: number };

/** A resource whose amount in a node group's capacity annotations differs from that of its real Node. The Node's amount is used. */
export type TemplateDifference = { readonly group: string; readonly resource: string; readonly announced: number; readonly found: number };

export type AutoscalerDecision = {
  readonly scaleUp?: ScaleUp;
  readonly scaleDown?: ScaleDown;
  readonly giveUp: readonly GiveUp[];
  readonly waiting: readonly Waiting[];
  readonly staying: readonly Staying[];
  readonly differences: readonly TemplateDifference[];
  readonly memory: AutoscalerMemory;
};
