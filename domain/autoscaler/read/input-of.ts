import { defined } from '../../../api/defined.ts';
import { whyNotScaled } from '../../commands/autoscale.ts';
import type { HostEntry } from '../../hosts/host.ts';
import type { ClusterState } from '../../state/cluster-state.ts';
import { isStaying } from '../../state/machine.ts';
import { groupsOfCluster } from './groups-of-cluster.ts';
import type { AutoscalerInput, NodeFacts } from '../input.ts';
import { settingsOf } from './settings-of.ts';
import type { PoolState } from '../../hosts/order.ts';

/** The parts of the autoscaler's input that come from the cluster's Kubernetes API. */
export type SeenObjects = Pick<
  AutoscalerInput,
  'nodes' | 'classes' | 'pods' | 'budgets' | 'daemonSets' | 'claims' | 'namespaces' | 'controllers'
>;

export type ObjectsSeen = {
  /** @param known returns what Slipway knows of a Node from its Machine */ readonly see: (
    known: (node: string) => Pick<NodeFacts, 'group' | 'deleting'>,
  ) => SeenObjects;
};

/** Combines Slipway's own state of a cluster with the objects of its Kubernetes API. */
export function inputOf(
  state: ClusterState,
  {
    objects,
    hosts,
    pools,
    architecture,
    ...rest
  }: Pick<AutoscalerInput, 'memory' | 'now' | 'seed'> & {
    readonly objects: ObjectsSeen;
    /** Hosts of the inventory, if Machines are hosts. */ readonly hosts?: readonly HostEntry[];
    readonly pools?: readonly PoolState[];
    /** Architecture of all Machines, as in the labels of Nodes. */ readonly architecture?: string;
  },
): AutoscalerInput {
  const { nodeGroups } = groupsOfCluster(state, defined({ hosts, pools, architecture }));
  const groups = new Set(nodeGroups.map(({ name }) => name));
  const machines = new Map(state.machines.filter(({ role }) => role === 'worker').map((machine) => [machine.name, machine]));
  const held = whyNotScaled(state);
  return {
    ...rest,
    settings: settingsOf(state.desired),
    ...(held !== undefined && { held }),
    nodeGroups,
    ...objects.see((node) => {
      const machine = machines.get(node);
      if (machine === undefined) return {};
      return { ...(groups.has(machine.owner) && { group: machine.owner }), ...(!isStaying(machine) && { deleting: true as const }) };
    }),
  };
}
