import type { GroupChange } from '../../commands/autoscale.ts';
import type { AutoscalerDecision, ScaleUp } from '../decision.ts';
import type { NodeGroup } from '../input.ts';

/** Converts an autoscaler decision to changes of the node groups' replicas, each with the reason that users see in its operation. */
export function requestChanges(decision: AutoscalerDecision, nodeGroups: readonly NodeGroup[]): readonly GroupChange[] {
  const { scaleUp, scaleDown, giveUp } = decision;
  const leaving = Map.groupBy(scaleDown?.nodes ?? [], ({ group }) => group);
  return [
    ...(scaleUp?.groups ?? []).map((change) => ({ ...change, reason: whyMore(scaleUp, change.group) })),
    ...giveUp.map(({ message, ...change }) => ({
      ...change,
      reason: `no longer waiting for Machines that did not become Nodes: ${message}`,
    })),
    ...[...leaving].flatMap(([group, nodes]): readonly GroupChange[] => {
      const from = nodeGroups.find(({ name }) => name === group)?.target;
      if (from === undefined) return [];
      const reason = `not needed: ${nodes.map(({ node, pods }) => `${node} (${describeMoving(pods)})`).join(', ')}`;
      return [{ group, from, to: from - nodes.length, machines: nodes.map(({ node }) => node), reason }];
    }),
  ];
}

function describeMoving(pods: number): string {
  if (pods === 0) return 'empty';
  return pods === 1 ? 'its Pod runs elsewhere' : `its ${pods} Pods run elsewhere`;
}

function whyMore(scaleUp: ScaleUp | undefined, group: string): string {
  const chosen = scaleUp?.options.find((option) => option.group === scaleUp.chosen);
  if (scaleUp === undefined || chosen === undefined) return 'the node group is below its minimum size';
  const others = scaleUp.options.length - 1;
  return `${chosen.pods === 1 ? '1 Pod has' : `${chosen.pods} Pods have`} no Node${others === 0 ? '' : `; ${group} is the best of ${others + 1} node groups`}`;
}

/** Reasons for keeping a Node that only postpone or limit its removal. The Node is still unneeded. */
const stillUnneeded: readonly string[] = ['Unneeded', 'Delay', 'NextTurn', 'MinSize', 'Limit'];

/** Takes Machines out of a requested scale-down if a newer decision of the autoscaler needs their Nodes again. */
export function confirmChanges(changes: readonly GroupChange[], { scaleDown, staying }: AutoscalerDecision): readonly GroupChange[] {
  const needed = new Set(staying.filter(({ reason }) => !stillUnneeded.includes(reason.code)).map(({ node }) => node));
  for (const { node } of scaleDown?.nodes ?? []) needed.delete(node);
  return changes.flatMap((change) => {
    if (change.machines === undefined) return [change];
    const machines = change.machines.filter((name) => !needed.has(name));
    return machines.length === 0 && change.machines.length > 0
      ? []
      : [{ ...change, machines, to: change.to + change.machines.length - machines.length }];
  });
}
