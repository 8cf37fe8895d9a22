import { expect, test } from 'vitest';
import { currentOperation, type ClusterState } from '../../../../domain/state/cluster-state.ts';
import { startOperation } from '../../../../domain/state/accept-command.ts';
import { ClusterInbox } from '../../../../workflows/cluster/cluster-inbox.ts';
import { acceptedCluster, clusterWith, machine, now, step } from '../../domain/support/clusters.ts';
import { inPhase } from '../../domain/support/newest-operation.ts';

const deleting = startOperation(acceptedCluster(), { verb: 'delete', actor: 'ada@laptop', onFailure: 'block', now });

/** A cluster's workflow closes soon after the cluster is deleted. A second delete request must not wait for a new operation then. */
test.each([
  { what: 'a delete that runs', state: deleting, result: 'attached', outcome: 'attaches to that operation' },
  {
    what: 'a delete that has just ended',
    state: inPhase(deleting, 'Succeeded'),
    result: 'attached',
    outcome: 'attaches to that operation',
  },
  {
    what: 'a create that has just been undone',
    state: inPhase(acceptedCluster(), 'Undone'),
    result: 'attached',
    outcome: 'attaches to that operation',
  },
  { what: 'a delete that is Blocked', state: inPhase(deleting, 'Blocked'), result: 'started', outcome: 'starts a new delete' },
  { what: 'a create that runs', state: acceptedCluster(), result: 'started', outcome: 'starts a new delete' },
])('a delete request during or after $what $outcome', ({ state, result }) => {
  const inbox = new ClusterInbox({ name: 'demo', state });
  expect(inbox.carryOut('delete', { actor: 'grace@laptop', prepared: [] }).result).toBe(result);
});

test.each([
  { what: 'a create that runs', state: acceptedCluster(), phase: 'Cancelling' },
  { what: 'a create that is Blocked', state: inPhase(acceptedCluster(), 'Blocked'), phase: 'Cancelling' },
  { what: 'a create that is being undone', state: inPhase(acceptedCluster(), 'Undoing'), phase: 'Undoing' },
  { what: 'a create that has ended', state: inPhase(acceptedCluster(), 'Succeeded'), phase: 'Succeeded' },
  { what: 'a delete', state: deleting, phase: 'Running' },
])("after a cancel from Temporal's Web UI, $what has the phase $phase", ({ state, phase }) => {
  const inbox = new ClusterInbox({ name: 'demo', state });
  inbox.cancelFromOutside();
  expect(currentOperation(inbox.current())?.phase).toBe(phase);
});

test('an apply that resumes a create decides anew what happens if it fails', () => {
  const state = inPhase(acceptedCluster(), 'Blocked');
  const inbox = new ClusterInbox({ name: 'demo', state });
  const placement = { ...state.identity, host: state.host };
  expect(inbox.carryOut('apply', { desired: state.desired, placement, actor: 'ci', onFailure: 'retain' }).result).toBe('resumed');
  expect(currentOperation(inbox.current())).toMatchObject({ verb: 'create', phase: 'Running', onFailure: 'retain' });
});

const phases = (seen: ClusterState) => seen.machines.map(({ phase }) => phase);

test("a cluster's workflow handles queued messages one by one, and passes the remaining ones on when it continues as new", () => {
  const state = clusterWith([machine('w-1', 'Provisioning'), machine('w-2', 'Provisioning')], {
    steps: ['w-1', 'w-2'].map((name) => step('ProvisionMachine', { machine: name })),
  });
  const inbox = new ClusterInbox({ name: 'demo', state });
  for (const { id, generation } of state.steps) inbox.signals.report({ stepId: id, generation, outcome: { kind: 'done' }, phases: [] });
  expect(phases(inbox.current())).toEqual(['Provisioning', 'Provisioning']);
  inbox.signals.takeNext({ isChanged: false });
  expect(phases(inbox.current())).toEqual(['Provisioned', 'Provisioning']);
  inbox.signals.takeAll();
  expect([phases(inbox.current()), inbox.current().version]).toEqual([['Provisioned', 'Provisioned'], state.version + 2]);
  expect(inbox.signals.isWaiting()).toBe(false);
});

test('a signal waits until the state has settled, but not for ever', () => {
  const state = clusterWith([machine('w-1', 'Provisioning')], { steps: [step('ProvisionMachine', { machine: 'w-1' })] });
  const { signals } = new ClusterInbox({ name: 'demo', state });
  for (const { id, generation } of state.steps) signals.report({ stepId: id, generation, outcome: { kind: 'done' }, phases: [] });
  const passes = Array.from({ length: 20 }, () => signals.takeNext({ isChanged: true }));
  expect(passes.findIndex((report) => report !== undefined)).toBe(9);
});
