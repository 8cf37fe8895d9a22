import { expect, test } from 'vitest';
import { breakfix, type BreakfixEnd } from '../../../../domain/commands/breakfix.ts';
import { deleteCluster } from '../../../../domain/commands/delete.ts';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import { wholeCluster } from '../rollout/support/rolling.ts';
import { accepted, machine, now } from '../support/clusters.ts';
import { actor } from '../support/commands.ts';

const tickets = ['w-9', 'cp-9'].map((name) => ({ machine: machine(name, 'Deleting'), since: now, actor, reason: 'its disk failed' }));
const waiting: ClusterState = { ...wholeCluster(), breakfix: tickets };

test.each<[BreakfixEnd, string]>([
  ['return', 'Running'],
  ['resolve', 'Deleting'],
  ['retire', 'Deleting'],
])('"breakfix %s" ends the breakfix of a worker and makes it %s', (how, phase) => {
  const state = accepted(breakfix(waiting, { machine: 'w-9', how, actor }, now));
  expect(state.machines.at(-1)).toMatchObject({ name: 'w-9', phase });
  expect(state.breakfix).toEqual(tickets.slice(1));
});

test.each<[string, ClusterState, string, string]>([
  ['a Machine that is not in breakfix', waiting, 'w-1', 'NotFound'],
  ['a former control plane', waiting, 'cp-9', 'Conflict'],
  ['a cluster that is being deleted', accepted(deleteCluster(waiting, { actor, prepared: [] }, now)), 'w-9', 'Conflict'],
])('"breakfix return" is refused for %s', (_what, state, name, refusal) => {
  expect(breakfix(state, { machine: name, how: 'return', actor }, now)).toMatchObject({ refusal });
});
