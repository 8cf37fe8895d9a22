import { whyNotScaled } from '../../commands/autoscale.ts';
import { claimsOn } from '../../state/machine-data.ts';
import type { ClusterState } from '../../state/cluster-state.ts';
import { isStaying } from '../../state/machine.ts';
import type { HeldData } from '../../state/observation.ts';
import { groupsOfCluster, type Installation } from './groups-of-cluster.ts';
import type { AutoscalerInput, NodeFacts } from '../input.ts';
import { settingsOf } from './settings-of.ts';

/** The fields of the autoscaler's input that come from the cluster's Kubernetes API. */
export type SeenObjects = Pick<
  AutoscalerInput,
  'nodes' | 'classes' | 'pods' | 'budgets' | 'daemonSets' | 'claims' | 'namespaces' | 'controllers'
> & { /** Data on the Nodes. Undefined: none. */ readonly data?: readonly HeldData[] };

export type ObjectsSeen = {
  /** @param known returns a Node's node group, and whether its Machine is being removed */
  readonly see: (known: (node: string) => Pick<NodeFacts, 'group' | 'deleting'>) => SeenObjects;
};

/** Builds the autoscaler's input from the cluster workflow's state and the objects read from the cluster's Kubernetes API. */
export function inputOf(
  state: ClusterState,
  {
    objects,
    memory,
    now,
    seed,
    ...installation
  }: Pick<AutoscalerInput, 'memory' | 'now' | 'seed'> & Installation & { readonly objects: ObjectsSeen },
): AutoscalerInput {
  const { nodeGroups } = groupsOfCluster(state, installation);
  const groups = new Set(nodeGroups.map(({ name }) => name));
  const machines = new Map(state.machines.filter(({ role }) => role === 'worker').map((machine) => [machine.name, machine]));
  const held = whyNotScaled(state);
  const {
    data = [],
    nodes,
    ...seen
  } = objects.see((node) => {
    const machine = machines.get(node);
    if (machine === undefined) return {};
    return { ...(groups.has(machine.owner) && { group: machine.owner }), ...(!isStaying(machine) && { deleting: true as const }) };
  });
  const withClaims = (node: NodeFacts): NodeFacts => {
    const machine = machines.get(node.name);
    const holds = machine === undefined ? [] : claimsOn(state, machine, { known: true, value: data, at: now }).wanted;
    return holds.length === 0 ? node : { ...node, holds };
  };
  return {
    memory,
    now,
    seed,
    settings: settingsOf(state.desired),
    ...(held !== undefined && { held }),
    nodeGroups,
    nodes: nodes.map(withClaims),
    ...seen,
  };
}
