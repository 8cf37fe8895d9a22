import type { DesiredCluster } from '../../api/desired-cluster.ts';
import type { NamedNode } from '../node/node-drift.ts';
import { actionFor, healthChecksOf, rulesOf } from '../remediation/rules.ts';
import { nodeRegistered, wellAgain, type NodeSignal } from '../state/control-plane-health.ts';
import { isStaying, type Machine } from '../state/machine.ts';
import type { NodeCondition, Observed } from '../state/observation.ts';
import { automatic } from '../state/operation.ts';
import { ownerOf } from '../state/owner.ts';

export type WatchedNode = NamedNode & { readonly conditions: readonly NodeCondition[] };

/** Maximum length of a signal's message, because the text comes from any program that writes conditions. */
const longestMessage = 300;

/**
 * Returns health signals from the conditions of Nodes: those that a rule names, and always a Ready condition that is
 * not True. If the Nodes cannot be read there are no signals, because the Nodes may be healthy. The time limits then
 * start again when they can be read.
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
    return phase === 'Running' && isStaying(machine) && isAskedFor(gone) ? [gone] : [];
  }
  const all = node.conditions.map((condition) => signalOf(name, condition));
  if (!isStaying(machine)) {
    const isWell = deletion?.actor === automatic && all.some(({ signal }) => signal === nodeReady) && !all.some(isActedOn);
    return isWell ? [{ signal: wellAgain, message: `Node ${name} is Ready` }] : [];
  }
  const faults = all.filter((seen) => isAskedFor(seen) || (seen.signal.startsWith('Ready=') && seen.signal !== nodeReady));
  if (phase === 'Running') return faults;
  // Reports the health of a Machine that is not Running yet only if a MachineHealthCheck selects it. Otherwise its join step alone waits
  // for the Node.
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
