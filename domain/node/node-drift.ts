import type { DesiredCluster } from '../../api/desired-cluster.ts';
import type { ExtendedResources } from '../../api/extended-resources.ts';
import type { Drift } from '../plan/find-drift.ts';
import { hasJoined, isStaying, type Machine } from '../state/machine.ts';
import { decideCapacity, nodeMetadata, nodeTaints } from './node-labels.ts';
import { decideNodeUpdate, type NodeState, type NodeTaint, type NodeUpdate } from './node-update.ts';

export type NamedNode = NodeState & {
  readonly name: string;
  /** The Node's extended resources; undefined if it is simulated. */
  readonly capacity?: ExtendedResources;
};

/**
 * Finds labels, taints and extended resources of Nodes that differ from the manifest because they were changed outside of Slipway. Does not
 * compare annotations, which Slipway uses only for its own bookkeeping.
 */
export function findNodeDrift(desired: DesiredCluster, machines: readonly Machine[], nodes: readonly NamedNode[]): readonly Drift[] {
  return machines
    .filter((machine) => hasJoined(machine) && isStaying(machine))
    .flatMap((machine) => {
      const node = nodes.find(({ name }) => name === machine.name);
      if (node === undefined) return [];
      const wanted = { ...nodeMetadata(desired, machine), taints: nodeTaints(desired, machine) };
      const update: NodeUpdate = decideNodeUpdate(node, wanted) ?? { labels: {}, annotations: {} };
      const capacity = node.capacity === undefined ? {} : decideCapacity({ ...node, capacity: node.capacity }, wanted);
      const labels = Object.entries(update.labels).map(([name, value]) => (value === null ? `${name}-` : `${name}=${value}`));
      const { taints: after = node.taints } = update;
      const taints = [
        ...without(after, node.taints).map(write),
        ...without(node.taints, after).map(({ key, effect }) => `${key}:${effect}-`),
      ];
      const patch = JSON.stringify({ status: { capacity } });
      const differing = [
        { what: 'labels', names: labels, command: `kubectl label node ${node.name} --overwrite ${labels.join(' ')}` },
        { what: 'taints', names: taints, command: `kubectl taint node ${node.name} --overwrite ${taints.join(' ')}` },
        {
          what: 'extended resources',
          names: Object.keys(capacity),
          command: `kubectl patch node ${node.name} --subresource=status --type=merge -p '${patch}'`,
        },
      ].filter(({ names }) => names.length > 0);
      const reasons = differing.map(({ what, names }) => `${what} differ from the manifest: ${names.join(', ')}`);
      return differing.length === 0 ? [] : [{ subject: `Node/${node.name}`, reasons, next: differing.map(({ command }) => command) }];
    });
}

function without(all: readonly NodeTaint[], others: readonly NodeTaint[]): readonly NodeTaint[] {
  return all.filter((taint) => !others.some((other) => write(other) === write(taint)));
}

function write({ key, value = '', effect }: NodeTaint): string {
  return `${key}${value === '' ? '' : `=${value}`}:${effect}`;
}
