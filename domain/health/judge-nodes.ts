import type { DesiredCluster } from '../../api/desired-cluster.ts';
import type { NamedNode } from '../node/node-drift.ts';
import { actionFor, healthChecksOf, rulesOf } from '../signals/rules.ts';
import { nodeRegistered, wellAgain, type NodeSignal } from '../state/control-plane-health.ts';
import { isStaying, type Machine } from '../state/machine.ts';
import type { NodeCondition, Observed } from '../state/observation.ts';
import { automatic } from '../state/operation.ts';
import { ownerOf } from '../state/owner.ts';

export type WatchedNode = NamedNode & { readonly conditions: readonly NodeCondition[] };

/** Length to which the message of a Node condition is cut in health reports, because any program can write such a message. */
const longestMessage = 300;

/**
 * Returns the unhealthy conditions of Nodes: those that a health check rule names, and Ready if it is not True. Reports nothing if the
 * Nodes cannot be read, because they may be healthy. The conditions' timeouts restart once the Nodes can be read again.
 */
export function judgeNodes(
  { machines, desired }: { readonly machines: readonly Machine[]; readonly desired: DesiredCluster },
  nodes: Observed<readonly WatchedNode[]>,
): readonly NodeSignal[] {
  if (!nodes.known) return [];
  const byName = new Map(nodes.value.map((node) => [node.name, node]));
  return machines.flatMap((machine) =>
    judgeNode(machine, byName.get(machine.name), desired).map((seen) => ({ machine: machine.name, ...seen })),
  );
}

type Seen = Omit<NodeSignal, 'machine'>;

function judgeNode(machine: Machine, node: WatchedNode | undefined, desired: DesiredCluster): readonly Seen[] {
  const { name, phase, deletion } = machine;
  const rules = rulesOf(desired, ownerOf(machine));
  const isActedOn = ({ signal }: Seen): boolean => actionFor(desired, machine, signal) !== undefined;
  const isAskedFor = (seen: Seen): boolean => isActedOn(seen) || rules.get(seen.signal)?.taint !== undefined;
  if (node === undefined) {
    const gone = { signal: 'NodeGone', message: `the Node of Machine ${name} was deleted outside Slipway` };
    return phase === 'Running' && (isStaying(machine) || machine.role === 'control-plane') && isAskedFor(gone) ? [gone] : [];
  }
  const all = node.conditions.map((condition) => signalOf(name, condition));
  if (!isStaying(machine)) {
    const isWell = deletion?.actor === automatic && all.some(({ signal }) => signal === nodeReady) && !all.some(isActedOn);
    return isWell ? [{ signal: wellAgain, message: `Node ${name} is Ready` }] : [];
  }
  const faults = all.filter((seen) => isAskedFor(seen) || (seen.signal.startsWith('Ready=') && seen.signal !== nodeReady));
  if (phase === 'Running') return faults;
  // A Machine that is not Running yet gets health reports only if a MachineHealthCheck selects it. Otherwise only the step that joins the
  // Machine watches its Node.
  if (healthChecksOf(desired, ownerOf(machine)).length === 0) return [];
  return faults.length > 0 ? faults : [{ signal: nodeRegistered, message: `Machine ${name} has a Node` }];
}

const nodeReady = 'Ready=True';

function signalOf(node: string, { type, status, reason, message }: NodeCondition): Seen {
  const why = [reason, message].filter((part) => part !== '').join(': ');
  return {
    signal: `${type}=${status}`,
    message: `Node ${node}: ${type} is ${status}${why === '' ? '' : `, ${why}`}`.slice(0, longestMessage),
  };
}
