import { describe, expect, it, test } from 'vitest';
import { clusterConditions } from '../../../../domain/status/cluster-conditions.ts';
import { condition, summarize, type Condition } from '../../../../domain/state/conditions.ts';
import { machineConditions } from '../../../../domain/status/machine-conditions.ts';
import type { Machine } from '../../../../domain/state/machine.ts';
import { unknownObservation, type ClusterObservation, mapObserved } from '../../../../domain/state/observation.ts';
import { at, goodObservation, runningState, sampleMachine, sampleState } from '../../cli/support/sample-cluster.ts';
import { withPools } from '../rollout/support/desired-changes.ts';

const yes = condition('A', 'True', { reason: 'Good', since: 1 });
const no = condition('B', 'False', { reason: 'Bad', message: 'it broke', since: 3 });
const unsure = condition('C', 'Unknown', { reason: 'NotObserved', message: 'no answer' });

function statuses(machine: Machine, observation: ClusterObservation): Readonly<Record<string, string>> {
  return Object.fromEntries(
    machineConditions(machine, observation).conditions.map(({ type, status, reason }) => [type, `${status} ${reason}`]),
  );
}

function seen<T>(value: T): { readonly known: true; readonly value: T; readonly at: number } {
  return { known: true, value, at: at(1) };
}

function available({ conditions: [first] }: ReturnType<typeof clusterConditions>): string {
  return `${first?.type} ${first?.status}`;
}

describe('summarizing conditions', () => {
  test.each([
    ['True if all conditions are True', [yes, yes], 'True'],
    ['False if one condition is False, even if another is Unknown', [yes, no, unsure], 'False'],
    ['Unknown if one condition is Unknown and none is False', [yes, unsure], 'Unknown'],
    ['True if there are no conditions', [], 'True'],
  ] satisfies readonly (readonly [string, readonly Condition[], Condition['status']])[])('conditions sum up to %s', (_, parts, status) => {
    expect(summarize('Ready', parts).status).toBe(status);
  });

  it('a summary condition names the conditions that are not True, each message once, and takes the newest time', () => {
    const other = condition('D', 'False', { reason: 'Worse', message: 'it broke', since: 5 });
    expect(summarize('Ready', [yes, no, other, unsure])).toEqual({
      type: 'Ready',
      status: 'False',
      reason: 'NotReady',
      message: 'B, D: it broke',
      since: 5,
    });
  });

  it('a summary condition takes over the reason if only one of its conditions is not True', () => {
    expect(summarize('Ready', [yes, no])).toMatchObject({ reason: 'Bad', message: 'B: it broke', since: 3 });
  });
});

describe('the conditions of a Machine', () => {
  const state = runningState();
  const good = goodObservation(state);
  const running = sampleMachine('demo-control-plane-x2f9k', 'Running');

  it('a Machine is Ready if everything observed is healthy', () => {
    expect(statuses(running, good)).toEqual({
      Ready: 'True Ready',
      InfrastructureReady: 'True Running',
      NodeReady: 'True KubeletReady',
      APIServerReady: 'True BackendUp',
    });
  });

  it("a Machine's conditions are Unknown, not False, if nothing could be observed", () => {
    expect(statuses(running, unknownObservation('no answer', at(1)))).toEqual({
      Ready: 'Unknown ReadyUnknown',
      InfrastructureReady: 'Unknown NotObserved',
      NodeReady: 'Unknown NotObserved',
      APIServerReady: 'Unknown NotObserved',
    });
  });

  test.each(['Pending', 'Provisioning', 'Provisioned', 'Bootstrapping'] as const)(
    'a Machine without a Node has NodeReady False, not Unknown, while it is %s',
    (phase) => {
      const worker = sampleMachine('demo-md-0-aaaaa', phase);
      expect(statuses(worker, unknownObservation('no answer', at(1)))['NodeReady']).toMatch(/^False /);
    },
  );

  it("a Machine's condition is False if it is gone or stopped, has no Node, or has no working load balancer backend", () => {
    const { name } = running;
    expect(statuses(running, { ...good, machines: seen([]) })['InfrastructureReady']).toBe('False Absent');
    expect(statuses(running, { ...good, machines: seen([{ name, state: 'stopped' }]) })['InfrastructureReady']).toBe('False Stopped');
    expect(statuses(running, { ...good, nodes: seen([]) })['NodeReady']).toBe('False NodeDoesNotExist');
    expect(statuses(running, { ...good, backends: seen([]) })['APIServerReady']).toBe('False NoBackend');
    expect(statuses(running, { ...good, backends: seen([{ name, state: 'maintenance' }]) })['APIServerReady']).toBe(
      'False BackendInMaintenance',
    );
    expect(statuses(running, { ...good, backends: seen([{ name, state: 'down' }]) })['Ready']).toBe('False BackendDown');
  });

  it('a Machine that is being deleted is not Ready, even if it is healthy', () => {
    expect(statuses({ ...running, phase: 'Deleting' }, good)).toMatchObject({ Ready: 'False Deleting', NodeReady: 'True KubeletReady' });
  });
});

describe('the conditions of a cluster', () => {
  it('a cluster is Available if all its parts are', () => {
    const state = runningState();
    expect(available(clusterConditions(state, goodObservation(state)))).toBe('Available True');
  });

  it('a pool is Available once its workers have been Ready for minReadySeconds', () => {
    const state = runningState();
    // The Nodes have been Ready for 30 seconds.
    const after = (minReadySeconds: number) =>
      clusterConditions({ ...state, desired: withPools({ minReadySeconds })(state.desired) }, goodObservation(state));
    expect(after(30).machineDeployments[0]?.conditions.map(({ type, status }) => `${type} ${status}`)).toEqual([
      'Available True',
      'MachinesReady True',
    ]);
    const settling = after(31);
    expect(available(settling)).toBe('Available False');
    expect(settling.machineDeployments[0]).toMatchObject({
      ready: 2,
      conditions: [
        { type: 'Available', status: 'False', reason: 'NotAvailable' },
        { type: 'MachinesReady', status: 'True' },
        { type: 'MachinesAvailable', message: '0 of 2 Machines are available (minReadySeconds 31)' },
      ],
    });
  });

  it("a cluster's Available condition is Unknown without an observation", () => {
    expect(available(clusterConditions(runningState()))).toBe('Available Unknown');
  });

  it('a cluster without infrastructure is not Available, whether it was observed or not', () => {
    const state = sampleState({ infrastructureReady: false });
    expect(available(clusterConditions(state))).toBe('Available False');
    expect(clusterConditions(state).controlPlane).toMatchObject({ ready: 0, desired: 1, machines: [] });
  });

  it('a cluster that is being deleted is not Available', () => {
    const state = { ...runningState(), phase: 'Deleting' as const };
    expect(clusterConditions(state, goodObservation(state)).conditions[0]).toMatchObject({ status: 'False', reason: 'Deleting' });
  });

  it('a Machine whose readiness is Unknown counts neither as ready nor as not ready', () => {
    const state = runningState();
    const good = goodObservation(state);
    const nodes = mapObserved(good.nodes, (all) =>
      all.map((node) => (node.name.endsWith('aaaaa') ? { ...node, ready: 'Unknown' as const } : node)),
    );
    const [deployment] = clusterConditions(state, { ...good, nodes }).machineDeployments;
    expect(deployment).toMatchObject({
      ready: 1,
      desired: 2,
      conditions: [{ type: 'Available', status: 'Unknown' }, { type: 'MachinesReady' }],
    });
  });
});
