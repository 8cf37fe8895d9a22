import { expect, test } from 'vitest';
import { beginRemediations } from '../../../../domain/commands/remediate.ts';
import { replace } from '../../../../domain/commands/replace.ts';
import { resume } from '../../../../domain/commands/resume.ts';
import { judgeControlPlane, type WatchedFacts } from '../../../../domain/health/judge-control-plane.ts';
import { recordHealth } from '../../../../domain/health/record-health.ts';
import { concludeOperations } from '../../../../domain/plan/conclude-operation.ts';
import { planSteps } from '../../../../domain/plan/plan-steps.ts';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import type { PhaseName } from '../../../../domain/state/phase.ts';
import { addMachines } from '../../../../domain/state/update-state.ts';
import { healthyFacts } from '../../../healthy-facts.ts';
import { poolOwner, wholeCluster } from '../rollout/support/rolling.ts';
import { accepted, machine, now } from '../support/clusters.ts';
import { tells } from '../remediation/support/unhealthy.ts';
import { blockNewest } from '../support/newest-operation.ts';
import { endSteps, startStep } from '../support/steps.ts';

const [decidedAt, later] = [now + 60_000, now + 600_000];
const actor = 'ada@laptop';
const known = <T>(value: T) => ({ known: true, value, at: later }) as const;

function replacing(signal = 'Ready=Unknown', name = 'w-1'): ClusterState {
  const state = wholeCluster(3, 3);
  const desired = { ...state.desired, remediation: { rules: [{ signal, action: 'reprovision', afterSeconds: 0 } as const] } };
  return beginRemediations({ ...state, desired, health: tells(signal, name) }, decidedAt);
}

function withoutHost(state: ClusterState): ClusterState {
  return blockNewest(state, { at: '', error: 'NoHostError', message: 'no host is free', attempts: 1 });
}

function blockedAt(phase: PhaseName, state: ClusterState): ClusterState {
  const outcome = { kind: 'blocked', evidence: { at: phase, error: 'Error', message: 'it fails', attempts: 1 } } as const;
  return endSteps(startStep(state, 'RemoveMachine', 'w-1', decidedAt), outcome, [{ name: phase, startedAt: decidedAt }], decidedAt);
}

/** Returns the cluster's state after a health check. The check finds everything healthy, unless the second argument overrides it. */
function afterLook(state: ClusterState, facts: Partial<WatchedFacts> = {}): ClusterState {
  const conditions = [{ type: 'Ready', status: 'True', reason: '', message: '' }] as const;
  const nodes = known(state.machines.map(({ name }) => ({ name, labels: {}, annotations: {}, taints: [], conditions })));
  const seen = { infrastructure: healthyFacts(state.machines).infrastructure, apiServer: known(true), nodes, ...facts };
  return beginRemediations(recordHealth(state, judgeControlPlane(state, seen, { uid: state.identity.uid, lost: [] }), later), later);
}

const withNew = (name: string, state: ClusterState): ClusterState => {
  const { template = '' } = state.machines.find(({ role }) => role === machine(name).role) ?? {};
  return addMachines(state, [machine(name, 'Running', { createdAt: decidedAt, template })]);
};

test.each<readonly [string, ClusterState, readonly string[]]>([
  ['no host is free', withoutHost(replacing()), []],
  ['its drain is Blocked', blockedAt('drain', replacing()), ['UncordonNode w-1']],
  ['a new worker has already joined', withNew('w-4', replacing()), ['RemoveMachine w-4']],
  ['a new control plane has already joined', withNew('cp-4', replacing('APIServerDown', 'cp-1')), ['RemoveMachine cp-4']],
])('a Machine that recovers during its replacement is kept, and the operation continues, when %s', (_when, before, steps) => {
  const state = afterLook(before);
  expect(state.remediations).toMatchObject([{ phase: 'Recovered' }]);
  expect(state.operations.at(-1)?.phase).toBe('Running');
  expect(planSteps(state, healthyFacts(state.machines)).start.map((step) => `${step.kind} ${step.machine}`)).toEqual(steps);
});

test.each<readonly [string, ClusterState, Partial<WatchedFacts>]>([
  ['the Nodes cannot be read', replacing(), { nodes: { known: false, reason: 'no answer', at: later } }],
  ['the Node is Ready, but its machine is off', replacing(), { infrastructure: known([{ name: 'w-1', state: 'stopped' }]) }],
  ['its API server is still down', replacing('APIServerDown', 'cp-1'), { backends: known([{ name: 'cp-1', state: 'down' }]) }],
  ['a person has asked for it too', accepted(replace(replacing(), { machine: 'w-1', actor }, later)), {}],
  ['the Node was deleted and has registered again', replacing('NodeGone'), {}],
  ['the drain may have made the symptom disappear', blockedAt('drain', replacing('DiskPressure=True')), {}],
  ['the removal has gone beyond the drain', blockedAt('infrastructure', replacing()), {}],
])('the replacement of an unhealthy Machine continues if %s', (_when, state, facts) => {
  expect(afterLook(state, facts).remediations?.[0]?.phase).toBe('Replacing');
});

test('if an unhealthy Machine recovers, its unneeded replacement is removed even if another remediation ends at the same time', () => {
  const recovered = afterLook(withNew('w-4', replacing()));
  const operations = recovered.operations.flatMap((operation) =>
    operation.phase === 'Running' ? [{ ...operation, id: 'older', scope: [{ ...poolOwner, machine: 'w-0' }] }, operation] : operation,
  );
  const [state, facts] = [{ ...recovered, operations }, healthyFacts(recovered.machines)];
  const concluded = concludeOperations(state, planSteps(state, facts), later);
  expect(planSteps(concluded, facts).start).toMatchObject([{ kind: 'RemoveMachine', machine: 'w-4' }]);
});

test('a remediation ends when a person aborts its replacement', () => {
  const aborted = accepted(resume(withoutHost(replacing()), { actor, how: 'abort' }, later));
  expect(beginRemediations(aborted, later).remediations).toMatchObject([{ phase: 'CalledOff' }]);
});
