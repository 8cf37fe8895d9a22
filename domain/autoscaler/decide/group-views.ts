import type { TemplateDifference } from '../decision.ts';
import { progressOf, type GroupProgress } from './group-progress.ts';
import type { AutoscalerInput, NodeGroup } from '../input.ts';
import type { NodeTemplate } from '../memory.ts';
import { exampleOf, rememberNode, templateOf, type KnownTemplate } from '../place/node-template.ts';
import { lacksDevice } from '../place/node-readiness.ts';
import type { PlacedPods } from '../place/placed-pods.ts';
import { compareNames } from '../../scale/failure-domains.ts';

/** A node group with its Node template and its scale-up progress, computed once for each decision. */
export type GroupView = {
  readonly group: NodeGroup;
  readonly template: KnownTemplate | undefined;
  /** Stored template of the group's Nodes, for use while the group has none. */
  readonly remembered: NodeTemplate | undefined;
  readonly progress: GroupProgress;
};

/** Returns each node group with its Node template and its scale-up progress, sorted by name. */
export function viewGroups(input: AutoscalerInput, { onNodes }: PlacedPods): readonly GroupView[] {
  return input.nodeGroups.toSorted(compareNames).map((group) => {
    const node = exampleOf(group, input);
    const example = node && { node, pods: (onNodes[input.nodes.indexOf(node)] ?? []).flatMap((row) => input.classes[row[1]] ?? []) };
    const before = input.memory.templates[group.name];
    const seen = example === undefined ? before : rememberNode(example, group, input.settings);
    // A Node whose GPUs or other devices have not appeared yet does not overwrite its node group's stored Node template, because the
    // template would lose the devices. Such a Node serves as the template for this decision only.
    const remembered = node !== undefined && lacksDevice(node, input) ? before : seen;
    return { group, remembered, template: templateOf(group, input, { example, remembered: seen }), progress: progressOf(group, input) };
  });
}

/** Returns the resources whose amount in a node group's capacity annotations differs from that of its real Nodes. */
export function findDifferences(views: readonly GroupView[]): readonly TemplateDifference[] {
  return views.flatMap(({ group, template }) => {
    if (group.capacity === undefined || template === undefined || template.from === 'Annotations') return [];
    const found = template.capacity;
    return Object.entries(group.capacity).flatMap(([resource, announced]) => {
      // A Node does not list devices that it lacks, so a missing device counts as 0.
      const there = found[resource] ?? (resource.includes('/') ? 0 : announced);
      return there === announced ? [] : [{ group: group.name, resource, announced, found: there }];
    });
  });
}
