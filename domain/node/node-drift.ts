import type { DesiredCluster } from '../../api/desired-cluster.ts';
import type { Drift } from '../plan/find-drift.ts';
import { hasJoined, isStaying, type Machine } from '../state/machine.ts';
import { nodeMetadata, nodeTaints } from './node-labels.ts';
import { decideNodeUpdate, type NodeState, type NodeTaint } from './node-update.ts';

export type NamedNode = NodeState & { readonly name: string };

/**
 * Finds labels and taints of Nodes that differ from the manifest because they were changed outside of Slipway.
 * Annotations are not compared, because they are only used internally.
 */
export function findNodeDrift(desired: DesiredCluster, machines: readonly Machine[], nodes: readonly NamedNode[]): readonly Drift[] {
  return machines
    .filter((machine) => hasJoined(machine) && isStaying(machine))
    .flatMap((machine) => {
      const node = nodes.find(({ name }) => name === machine.name);
      const update =
        node === undefined
          ? undefined
          : decideNodeUpdate(node, { ...nodeMetadata(desired, machine), taints: nodeTaints(desired, machine) });
      if (node === undefined || update === undefined) return [];
      const labels = Object.entries(update.labels).map(([name, value]) => (value === null ? `${name}-` : `${name}=${value}`));
      const taints =
        update.taints === undefined
          ? []
          : [
              ...without(update.taints, node.taints).map(write),
              ...without(node.taints, update.taints).map(({ key, effect }) => `${key}:${effect}-`),
            ];
      if (labels.length + taints.length === 0) return [];
      return [
        {
          subject: `Node/${node.name}`,
          reasons: [
            ...(labels.length === 0 ? [] : [`labels differ from the manifest: ${labels.join(', ')}`]),
            ...(taints.length === 0 ? [] : [`taints differ from the manifest: ${taints.join(', ')}`]),
          ],
          next: [
            ...(labels.length === 0 ? [] : [`kubectl label node ${node.name} --overwrite ${labels.join(' ')}`]),
            ...(taints.length === 0 ? [] : [`kubectl taint node ${node.name} --overwrite ${taints.join(' ')}`]),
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
