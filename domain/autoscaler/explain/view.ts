import { defined } from '../../../api/defined.ts';
import type { GroupChange } from '../../commands/autoscale.ts';
import type { AutoscalerDecision, ScaleUpOption, TemplateDifference } from '../decision.ts';
import { explainNoScaleUp, explainRefusal, explainStay } from './explain.ts';
import type { AutoscalerInput } from '../input.ts';
import type { UnreadableAnnotation } from '../pod-class.ts';
import { requestChanges } from '../decide/request-changes.ts';

/** A decision of the autoscaler in the form that is shown to users. Times are in epoch milliseconds. */
export type AutoscalerView = {
  readonly at: number;
  readonly held?: string;
  /** Messages about annotations that cannot be read. */
  readonly warnings: readonly string[];
  readonly groups: readonly GroupStatus[];
  readonly waiting: readonly WaitingPods[];
  readonly nodes: readonly NodeStatus[];
  /** Replica changes that the autoscaler wants. `refused` says why a change cannot be made now. */
  readonly changes: readonly (GroupChange & { readonly refused?: string })[];
  /** For a scale-up: all options with the scores of the expanders. */
  readonly options: readonly ScaleUpOption[];
  readonly chosen?: string;
  readonly differences: readonly TemplateDifference[];
};

export type GroupStatus = {
  readonly name: string;
  readonly min: number;
  readonly max: number;
  readonly target: number;
  readonly ready: number;
  readonly backedOff?: { readonly until: number; readonly failedAt: number; readonly message: string };
};

/** Pending Pods with equal scheduling needs, as users see them. */
export type WaitingPods = {
  /** Name of one of the waiting Pods: "NAMESPACE/NAME". */
  readonly pod: string;
  readonly names: readonly string[];
  readonly pods: number;
  readonly reason: string;
  /** Reasons why each node group does not grow for the waiting Pods, by group. */
  readonly groups: Readonly<Record<string, string>>;
};

export type NodeStatus = {
  readonly name: string;
  readonly group?: string;
  readonly reason: string;
  /** When the autoscaler found the reason to keep the Node, in epoch milliseconds; undefined if the current decision found it. */
  readonly lookedAt?: number;
  readonly unneededSince?: number;
};

/** Largest number of Pod names that an autoscaler decision shows for one class of equal Pods. */
const mostNames = 100;

export function viewDecision(input: AutoscalerInput, decision: AutoscalerDecision, warnings: readonly string[]): AutoscalerView {
  const { scaleUp, scaleDown, waiting, staying, differences, memory } = decision;
  const leaving = (scaleDown?.nodes ?? []).map(({ node, group }) => ({ name: node, reason: 'it is unneeded, and is removed now', group }));
  const groupOf = new Map(input.nodes.map(({ name, group }) => [name, group]));
  return {
    at: input.now,
    ...(input.held !== undefined && { held: input.held }),
    warnings: [...warnings, ...findUnreadable(input)],
    groups: input.nodeGroups.map(({ name, minSize, maxSize, target }) => {
      const { until = 0, failedAt = 0, message = '' } = memory.backOffs[name] ?? {};
      const ready = input.nodes.filter((node) => node.group === name && node.readySince !== undefined).length;
      return { name, min: minSize, max: maxSize, target, ready, ...(until > input.now && { backedOff: { until, failedAt, message } }) };
    }),
    waiting: waiting.map(({ podClass, pods, reason, groups }) => {
      const namespace = input.classes[podClass]?.namespace ?? '';
      const names = input.pods
        .filter(([, index, node]) => index === podClass && node === -1)
        .slice(0, mostNames)
        .map(([name]) => name);
      const growing = scaleUp?.groups.map(({ group, to }) => `${group} grows to ${to}`).join(', ');
      const outcome = growing === undefined || Object.keys(groups).length > 0 ? 'no group can take it' : `${growing} for it`;
      return {
        pod: `${namespace}/${names[0] ?? ''}`,
        names,
        pods,
        reason: reason === undefined ? outcome : explainNoScaleUp(reason, input.now),
        groups: Object.fromEntries(Object.entries(groups).map(([group, refusal]) => [group, explainRefusal(refusal, input.now)])),
      };
    }),
    nodes: [
      ...leaving,
      ...staying.map(({ node, reason, unneededSince, lookedAt }) => ({
        name: node,
        reason: explainStay(reason, input.now),
        ...defined({ group: groupOf.get(node), lookedAt, unneededSince }),
      })),
    ],
    changes: requestChanges(decision, input.nodeGroups),
    options: scaleUp?.options ?? [],
    ...(scaleUp?.chosen !== undefined && { chosen: scaleUp.chosen }),
    differences,
  };
}

const unreadableAnnotations = [
  ['safe-to-evict', '"true", "false" or "on-completion"'],
  ['daemonset-pod', '"true" or "false"'],
  ['pod-scale-up-delay', 'a duration such as "10m"'],
] as const satisfies readonly (readonly [UnreadableAnnotation, string])[];

/** Returns messages about Pod annotations that the autoscaler cannot read, each with one Pod that has the annotation. */
function findUnreadable({ classes, pods }: AutoscalerInput): readonly string[] {
  return classes.flatMap(({ namespace, unreadable = {} }, index) => {
    const [name = ''] = pods.find(([, podClass]) => podClass === index) ?? [];
    return unreadableAnnotations.flatMap(([annotation, expected]) =>
      unreadable[annotation] === undefined
        ? []
        : `Pod ${namespace}/${name}: annotation cluster-autoscaler.kubernetes.io/${annotation}: ${JSON.stringify(unreadable[annotation])} cannot be read; write ${expected}`,
    );
  });
}
