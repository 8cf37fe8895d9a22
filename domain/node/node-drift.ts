import type { DesiredCluster } from '../../api/desired-cluster.ts';
import type { ExtendedResources } from '../../api/extended-resources.ts';
import type { Drift } from '../plan/find-drift.ts';
import { hasJoined, isStaying, type Machine } from '../state/machine.ts';
import { decideCapacity, nodeMetadata, nodeTaints } from './node-labels.ts';
import { decideNodeUpdate, type NodeState, type NodeTaint } from './node-update.ts';

export type NamedNode = NodeState & {
  readonly name: string;
  /** The Node's extended resources; undefined if it is simulated. */
  readonly capacity?: ExtendedResources;
};

/**
 * Finds labels, taints and extended resources of Nodes that differ from the manifest because they were changed outside of Slipway.
 * Annotations are not compared, because they are only used internally.
 */
export function findNodeDrift(desired: DesiredCluster, machines: readonly Machine[], nodes: readonly NamedNode[]): readonly Drift[] {
  return machines
    .filter((machine) => hasJoined(machine) && isStaying(machine))
    .flatMap((machine) => {
      const node = nodes.find(({ name }) => name === machine.name);
      if (node === undefined) return [];
      const wanted = { ...nodeMetadata(desired, machine), taints: nodeTaints(desired, machine) };
      const update = decideNodeUpdate(node, wanted) ?? { labels: {}, annotations: {} };
      const capacity = node.capacity === undefined ? {} : decideCapacity({ ...node, capacity: node.capacity }, wanted);
      const resources = Object.keys(capacity);
      const labels = Object.entries(update.labels).map(([name, value]) => (value === null ? `${name}-` : `${name}=${value}`));
      const taints =
        update.taints === undefined
          ? []
          : [
              ...without(update.taints, node.taints).map(write),
              ...without(node.taints, update.taints).map(({ key, effect }) => `${key}:${effect}-`),
            ];
      if (labels.length + taints.length + resources.length === 0) return [];
      return [
        {
          subject: `Node/${node.name}`,
          reasons: [
            ...(labels.length === 0 ? [] : [`labels differ from the manifest: ${labels.join(', ')}`]),
            ...(taints.length === 0 ? [] : [`taints differ from the manifest: ${taints.join(', ')}`]),
            ...(resources.length === 0 ? [] : [`extended resources differ from the manifest: ${resources.join(', ')}`]),
          ],
          next: [
            ...(labels.length === 0 ? [] : [`kubectl label node ${node.name} --overwrite ${labels.join(' ')}`]),
            ...(taints.length === 0 ? [] : [`kubectl taint node ${node.name} --overwrite ${taints.join(' ')}`]),
            ...(resources.length === 0
              ? []
              : [`kubectl patch node ${node.name} --subresource=status --type=merge -p '${JSON.stringify({ status: { capacity } })}'`]),
          ],
        },
      ];
    });
}

function without<T extends NodeTaint>(all: readonly T[], others: readonly NodeTaint[]): readonly T[] {
  return all.filter((taint) => !others.some((other) => write(other) === write(taint)));
}

function write({ key, value = '', effect }: NodeTaint): string {
  return `${key}${value === '' ? '' : `=${value}`}:${effect}`;
}
