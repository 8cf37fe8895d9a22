import { describe, expect, test } from 'vitest';
import type { MachineHealthCheck } from '../../../../api/remediation.ts';
import type { Amount } from '../../../../api/rollout-settings.ts';
import { recordHealth } from '../../../../domain/health/record-health.ts';
import { beginRemediations, remediate } from '../../../../domain/commands/remediate.ts';
import { judgeNodes } from '../../../../domain/health/judge-nodes.ts';
import { applyReport } from '../../../../domain/progress/apply-report.ts';
import { stepsToStop } from '../../../../domain/progress/steps-to-stop.ts';
import { decideRemediation, nextRemediation } from '../../../../domain/remediation/decide-remediation.ts';
import { hasBegunAction, recordWatched, type Watched } from '../../../../domain/remediation/unwatched.ts';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import type { ControlPlaneHealth } from '../../../../domain/state/control-plane-health.ts';
import type { MachinePhase } from '../../../../domain/state/machine.ts';
import type { Remediation } from '../../../../domain/state/remediation.ts';
import { controlPlaneOwner, poolOwner, wholeCluster } from '../rollout/support/rolling.ts';
import { accepted, machine as machineNamed, now, step, withMachine, without, withOperations } from '../support/clusters.ts';
import {
  absent,
  afterReplacements,
  decide,
  minute,
  remediation,
  reportSilent,
  restarted,
  second,
  stopped,
  tells,
  withCheck,
} from './support/unhealthy.ts';
import { defined } from '../../../../api/defined.ts';
import { startOperation } from '../../../../domain/state/accept-command.ts';
import { withPools } from '../rollout/support/desired-changes.ts';

const withPhases = (phases: Readonly<Record<string, MachinePhase>>): ClusterState => ({
  ...atRest,
  machines: atRest.machines.map((machine) => ({ ...machine, phase: phases[machine.name] ?? machine.phase })),
});

const atRest = wholeCluster(3, 5);
const helped = restarted('w-1', now - 50 * minute, now - 49 * minute);
const failed = remediation('w-1', [{ action: 'restart', at: now, endedAt: now + second, notHelped: 'its kubelet does not start' }]);
const quorumLost = { message: 'etcd has lost its majority', since: now };
const skipRemediation = { 'cluster.x-k8s.io/skip-remediation': '' };

const goneAfter = (state: ClusterState, ms: number): readonly string[] =>
  beginRemediations(state, now + ms)
    .machines.filter(({ deletion }) => deletion !== undefined)
    .map(({ name }) => name);

describe('a remediation whose delay has passed', () => {
  const at = now + 60 * minute;
  const notReady = { ...atRest, health: tells('Ready=False', 'w-1') };
  const alert = { machine: 'w-1', signal: 'alert/NodeRAIDDiskFailure', id: '', message: '', since: now + minute };
  const alerted = (heardAt: number): ClusterState => ({ ...atRest, alerts: [{ ...alert, heardAt }] });
  test.for<readonly [string, ClusterState, Watched | undefined, waitMs: number]>([
    ['begins if the worker has watched all the time', notReady, { since: now, at }, 0],
    ['waits for the whole delay again after a gap', notReady, { since: at, at }, 5 * minute],
    ['waits for two health checks after a gap, even without a delay', { ...atRest, health: absent('w-1') }, { since: at, at }, minute],
    ['waits if the worker does not answer', notReady, undefined, 5 * minute],
    ['waits if a gap has followed the answer', notReady, { since: now, at: at - minute }, 5 * minute],
    ['waits for the end of an alert from before the gap', alerted(now + minute), { since: at, at }, 2 * minute],
    ['begins for an alert that was sent after the gap', alerted(at), { since: at, at }, 0],
  ])('%s', ([, before, watched, waitMs]) => {
    const state = recordWatched(before, watched, at);
    const begins = (ms: number): boolean => hasBegunAction(state, beginRemediations(state, at + ms));
    expect([begins(0), begins(waitMs)]).toEqual([waitMs === 0, true]);
    expect(nextRemediation(state, at) === at + waitMs).toBe(waitMs > 0);
  });
});

describe('deciding on the remediation of a Machine', () => {
  test.each<readonly [string, ControlPlaneHealth | undefined, string, RegExp]>([
    ['starts a Machine that was switched off', stopped('w-1'), 'restart', /is stopped/],
    ['restarts a Machine whose kubelet is silent', tells('Ready=Unknown', 'w-1'), 'restart', /Ready=Unknown/],
    ['replaces a Machine that is gone', absent('w-1'), 'reprovision', /gone/],
    [
      'replaces a Machine whose Node was deleted, as a restart would not restore labels',
      tells('NodeGone', 'w-1'),
      'reprovision',
      /NodeGone/,
    ],
    ['sets a Machine with a read-only file system aside for a person', tells('ReadonlyFilesystem=True', 'w-1'), 'breakfix', /Readonly/],
    ['ignores a Node condition that is known to clear by itself', tells('MemoryPressure=True', 'w-1'), 'none', /./],
    ['does nothing for a healthy Machine', undefined, 'none', /./],
  ])('remediation %s', (_what, health, action, reason) => {
    const decision = decide({ ...atRest, ...defined({ health }) }, 'w-1');
    expect(decision.action).toBe(action);
    expect(decision.reasons.join()).toMatch(reason);
  });

  test('a Node that is not Ready gets five minutes before its Machine is restarted', () => {
    const state = { ...atRest, health: tells('Ready=False', 'w-1') };
    expect(decide(state, 'w-1')).toMatchObject({ action: 'wait', until: now + 5 * minute });
    expect(decide(state, 'w-1', now + 5 * minute)).toMatchObject({ action: 'restart' });
  });

  test('a Machine is replaced if a restart failed or helped for less than an hour', () => {
    const state = { ...atRest, health: stopped('w-1') };
    expect(decide({ ...state, remediations: [failed] }, 'w-1')).toMatchObject({
      action: 'reprovision',
      reasons: [expect.any(String), 'a restart has not helped: its kubelet does not start'],
    });
    expect(decide({ ...state, remediations: [helped] }, 'w-1')).toMatchObject({ action: 'reprovision' });
    expect(decide({ ...state, remediations: [helped] }, 'w-1', now + 12 * minute)).toMatchObject({ action: 'restart' });
  });

  test('if a Node becomes unreachable again within an hour of a restart, remediation waits one minute and then replaces its Machine', () => {
    const state = { ...atRest, health: tells('Ready=Unknown', 'w-1'), remediations: [helped] };
    expect(decide(state, 'w-1')).toMatchObject({ action: 'wait', until: now + minute });
    expect(decide(state, 'w-1', now + minute)).toMatchObject({ action: 'reprovision' });
  });

  test.each<readonly [string, { readonly notHelped?: string }, ControlPlaneHealth]>([
    ['if Slipway could not restart it', { notHelped: 'it does not answer' }, tells('Ready=Unknown', 'w-1')],
    ['if it is rebooted twice within an hour', {}, tells('Ready=Unknown', 'w-1')],
    ['if it was switched off again', {}, stopped('w-1')],
  ])('an SSH host has five minutes to boot before it is replaced, %s', (_when, result, health) => {
    const machines = atRest.machines.map((machine) => ({ ...machine, infrastructure: { extraMounts: [], ssh: {} } }));
    const remediations = [remediation('w-1', [{ action: 'restart', at: now, endedAt: now, ...result }])];
    const state = { ...atRest, machines, health, remediations };
    expect(decide(state, 'w-1', now + 2 * minute)).toMatchObject({ action: 'wait', until: now + 5 * minute });
    expect(decide(state, 'w-1', now + 5 * minute)).toMatchObject({ action: 'reprovision' });
  });

  test('a Machine that fails again soon is replaced without a grace period if a second symptom confirms the fault', () => {
    const state = { ...atRest, remediations: [helped] };
    expect(decide({ ...state, health: { ...stopped('w-1'), nodes: tells('Ready=Unknown', 'w-1').nodes } }, 'w-1')).toMatchObject({
      action: 'reprovision',
      signal: { signal: 'MachineStopped' },
    });
    const broken = [...tells('Ready=Unknown', 'w-1').nodes, ...tells('ReadonlyFilesystem=True', 'w-1').nodes];
    expect(decide({ ...state, health: { lost: [], nodes: broken } }, 'w-1')).toMatchObject({
      action: 'breakfix',
      signal: { signal: 'ReadonlyFilesystem=True' },
    });
  });

  test("a Machine's symptoms that date from before the end of a repair get time to disappear", () => {
    const state = { ...atRest, health: stopped('w-1'), remediations: [restarted('w-1', now, now + 10 * second)] };
    expect(decide(state, 'w-1')).toMatchObject({ action: 'wait', until: now + 55 * second });
  });
});

describe('limits on remediation', () => {
  const nodeConditions = [{ type: 'Ready', status: 'Unknown', timeoutSeconds: 60 }] as const;
  const checked = (change: Partial<MachineHealthCheck>): ClusterState => withCheck(atRest, { nodeConditions, ...change });
  const inFlight = (maxInFlight: Amount): ClusterState => ({ ...atRest, desired: withPools({ maxInFlight })(atRest.desired) });
  const later = now + 2 * minute;

  test.each<readonly [string, ClusterState, string, RegExp]>([
    [
      'if more than 40 % of a pool are unhealthy',
      { ...atRest, health: tells('Ready=Unknown', 'w-1', 'w-2', 'w-3') },
      'w-1',
      /3 of 5 Machines .* unhealthy/,
    ],
    [
      'if more Machines are unhealthy than the manifest allows',
      { ...checked({ maxUnhealthy: 1 }), health: tells('Ready=Unknown', 'w-1', 'w-2') },
      'w-1',
      /requires at most 1:/,
    ],
    [
      "if the number of unhealthy Machines is outside the manifest's range",
      { ...checked({ unhealthyRange: { min: 3, max: 4 } }), health: tells('Ready=Unknown', 'w-1', 'w-2') },
      'w-1',
      /requires 3 to 4:/,
    ],
    [
      'if leaving, joining and unhealthy Machines together exceed the limit',
      { ...withPhases({ 'w-1': 'Deleting', 'w-2': 'Provisioned' }), health: tells('NodeGone', 'w-3') },
      'w-3',
      /3 of 5 Machines .* \(2 of them leaving or not Ready yet\), .* at most 2/,
    ],
    [
      "if a health check's limit is exceeded over all Machines that it selects",
      {
        ...checked({ maxUnhealthy: 1, owners: [poolOwner, controlPlaneOwner] }),
        health: { ...stopped('cp-1'), nodes: tells('Ready=Unknown', 'w-1').nodes },
      },
      'w-1',
      /2 of 8 Machines of MachineHealthCheck check .* at most 1/,
    ],
    [
      'even for Machines that are gone, if a health check does not allow it',
      { ...checked({ maxUnhealthy: 1 }), health: absent('w-1', 'w-2') },
      'w-1',
      /2 of 5 .* at most 1/,
    ],
    ['if maxInFlight is 0, even for a Machine that is off', { ...inFlight(0), health: stopped('w-1') }, 'w-1', /maxInFlight .* is 0/],
    ['if maxInFlight is 0 %', { ...inFlight('0%'), health: absent('w-1') }, 'w-1', /maxInFlight .* is 0%/],
    [
      'if the manifest turns remediation off',
      { ...atRest, desired: { ...atRest.desired, remediation: { off: true } }, health: stopped('w-1') },
      'w-1',
      /turns remediation off/,
    ],
    [
      'for a Machine with the annotation skip-remediation',
      { ...atRest, machines: atRest.machines.map((machine) => ({ ...machine, annotations: skipRemediation })), health: stopped('w-1') },
      'w-1',
      /skips remediation/,
    ],
    [
      "if etcd's majority is lost and Machines are gone, because only a recovery helps",
      { ...atRest, health: { ...absent('cp-1'), quorumLost } },
      'cp-1',
      /slipway recover cluster\/demo/,
    ],
  ])('remediation waits %s', (_what, state, name, reason) => {
    const decision = decide(state, name, later);
    expect(decision.action).toBe('wait');
    expect(decision.reasons.join()).toMatch(reason);
    expect(decision).toHaveProperty('waitsFor', expect.stringMatching(/./));
  });

  test('remediation restarts a Machine even while others are joining, because a restart removes no Machine', () => {
    const growing = withPhases({ 'w-1': 'Provisioned', 'w-2': 'Provisioned', 'w-3': 'Bootstrapping' });
    expect(decide({ ...growing, health: tells('Ready=Unknown', 'w-4') }, 'w-4')).toMatchObject({ action: 'restart' });
  });

  test('Machines with the skip-remediation annotation do not count towards maxUnhealthy', () => {
    const state = {
      ...withMachine(checked({ maxUnhealthy: 1 }), 'w-2', { annotations: skipRemediation }),
      health: tells('Ready=Unknown', 'w-1', 'w-2'),
    };
    expect(decide(state, 'w-1', later).action).toBe('restart');
  });

  test('a MachineHealthCheck decides which Node conditions count, and after how long', () => {
    expect(decide({ ...checked({}), health: tells('Ready=Unknown', 'w-1') }, 'w-1', now + 30 * second)).toMatchObject({
      action: 'wait',
      until: now + minute,
    });
    expect(decide({ ...checked({}), health: tells('Ready=False', 'w-1') }, 'w-1', now + 60 * minute)).toMatchObject({ action: 'none' });
    expect(decide({ ...checked({}), health: stopped('w-1') }, 'w-1')).toMatchObject({ action: 'restart' });
  });
});

test('workers that were switched off are started again, however many there are', () => {
  const state = { ...atRest, health: { ...stopped('w-1', 'w-2', 'w-3', 'w-4', 'w-5'), common: '3 of 3 clusters are not well' } };
  expect(decide(state, 'w-1')).toMatchObject({ action: 'restart' });
});

test('control planes that were switched off are started again, even if etcd has lost its majority', () => {
  const state = { ...atRest, health: { ...stopped('cp-1', 'cp-2'), quorumLost } };
  expect([decide(state, 'cp-1').action, decide(state, 'cp-2').action]).toEqual(['restart', 'restart']);
});

test('a Machine that is switched off again soon is replaced, or restarted if it cannot be replaced', () => {
  const remediations = ['cp-1', 'cp-2', 'w-1'].map((name) => restarted(name, now - 5 * minute, now - 4 * minute));
  expect(decide({ ...atRest, remediations, health: stopped('w-1') }, 'w-1').action).toBe('reprovision');
  expect(decide({ ...atRest, remediations, health: stopped('w-1', 'w-2', 'w-3') }, 'w-1').action).toBe('restart');
  expect(decide({ ...atRest, remediations, health: { ...stopped('cp-1', 'cp-2'), quorumLost } }, 'cp-1').action).toBe('restart');
});

const afterFailedRestart = (name: string, owner: Remediation['owner'], health: Partial<ControlPlaneHealth>): ClusterState => ({
  ...atRest,
  health: { ...stopped(name), ...health },
  remediations: [{ ...failed, machine: name, owner }],
});

describe('a Machine that cannot be started again', () => {
  const unseen = 'the API server does not answer';

  test.each<readonly [string, ClusterState, string, string]>([
    ['is replaced at once', afterFailedRestart('w-1', poolOwner, {}), 'w-1', 'reprovision'],
    ['is not replaced while Slipway cannot see the other workers', afterFailedRestart('w-1', poolOwner, { unseen }), 'w-1', 'wait'],
    ['is replaced if it no longer exists', afterFailedRestart('w-1', poolOwner, { unseen, ...absent('w-1') }), 'w-1', 'reprovision'],
    [
      'is replaced if it is a control plane, which may bring the API server back',
      afterFailedRestart('cp-1', controlPlaneOwner, { unseen }),
      'cp-1',
      'reprovision',
    ],
  ])('a Machine that cannot be started again %s', (_what, state, name, action) => {
    expect(decide(state, name, now + minute).action).toBe(action);
  });

  test('a Machine that cannot be started is replaced during an API server outage if a person asks for that', () => {
    const state = afterFailedRestart('w-1', poolOwner, { unseen });
    const [machine] = state.machines.filter(({ name }) => name === 'w-1');
    expect(machine && decideRemediation(state, machine, now + minute, true).action).toBe('reprovision');
  });
});

test('running control planes are repaired one at a time', () => {
  const health = tells('Ready=Unknown', 'cp-1', 'cp-2');
  const underWay = remediation('cp-1', [{ action: 'restart', at: now }], { owner: controlPlaneOwner });
  expect(decide({ ...atRest, health, remediations: [underWay] }, 'cp-2')).toMatchObject({
    action: 'wait',
    reasons: [expect.stringContaining('one at a time')],
  });
});

describe('with two unhealthy control planes, the second', () => {
  const first = remediation('cp-1', [{ action: 'reprovision', at: now }], { owner: controlPlaneOwner });
  const notHelped = { ...failed, machine: 'cp-2', owner: controlPlaneOwner };
  const others = without(atRest, 'cp-1').machines;
  const newcomer = { ...machineNamed('cp-4'), phase: 'Bootstrapping' as const };
  const health = tells('Ready=Unknown', 'cp-2');

  test.each<readonly [string, Partial<ClusterState>]>([
    ['while the first one is being replaced', { remediations: [first, notHelped] }],
    ['until the replacement of the first one has joined', { remediations: [notHelped], machines: [...others, newcomer] }],
  ])('a second unhealthy control plane is not replaced %s', (_when, facts) => {
    expect(decide({ ...atRest, health, ...facts }, 'cp-2', now + 10 * minute)).toMatchObject({ action: 'wait' });
  });

  test('a second unhealthy control plane does not delay the replacement of the first one', () => {
    const steps = [step('JoinControlPlane', { machine: 'cp-4' })];
    const state = { ...withCheck(atRest, { owners: [controlPlaneOwner] }), machines: [...others, newcomer], steps };
    expect(goneAfter({ ...state, remediations: [first] }, 10 * minute)).toEqual(['cp-4']);
  });

  test("a second unhealthy control plane is replaced once the first one's replacement is an etcd voter", () => {
    const machines = [...others, { ...newcomer, phase: 'Running' as const }];
    expect(decide({ ...atRest, health, machines, remediations: [notHelped] }, 'cp-2', now + 10 * minute).action).toBe('reprovision');
  });

  test('a second unhealthy control plane is replaced first if its etcd member is down, because etcd accepts no new member then', () => {
    const state = { ...atRest, health: stopped('cp-2'), machines: [...others, newcomer], remediations: [first, notHelped] };
    expect(decide(state, 'cp-2', now + 10 * minute)).toMatchObject({ action: 'reprovision' });
  });
});

describe('a repair whose restart has not helped', () => {
  const notAskedFor = tells('Ready=False', 'w-1');
  const eager = { remediation: { rules: [{ signal: 'Ready=False', action: 'ignore' as const, afterSeconds: 0 }] } };

  test.each<readonly [string, ControlPlaneHealth | undefined, string | undefined]>([
    ['ends as Recovered once the Node is Ready', undefined, 'Recovered'],
    ['does not end while the API server does not answer', { lost: [], unseen: 'no answer' }, 'Waiting'],
    ['does not end while the Node is not Ready, even if no rule covers that', notAskedFor, 'Waiting'],
  ])('a repair whose restart has not helped %s', (_what, health, phase) => {
    const state = { ...atRest, desired: { ...atRest.desired, ...eager }, remediations: [failed], ...defined({ health }) };
    expect(beginRemediations(state, now + minute).remediations?.[0]?.phase).toBe(phase);
  });
});

describe('a repair that replaces a Machine', () => {
  const begun = beginRemediations({ ...atRest, health: absent('w-1') }, now);
  const gone = without(begun, 'w-1');
  const phaseWith = (phase: MachinePhase): string | undefined =>
    beginRemediations({ ...gone, machines: [...gone.machines, { ...machineNamed('w-6'), phase, phaseSince: now + minute }] }, now + minute)
      .remediations?.[0]?.phase;

  test('a repair by replacement ends when the Node of the new Machine is Ready', () => {
    expect((['Pending', 'Bootstrapping', 'Joined', 'Running'] as const).map(phaseWith)).toEqual([
      'Replacing',
      'Replacing',
      'Replacing',
      'Replaced',
    ]);
  });

  test('a repair stays open while its new Machine is itself replaced, and ends when the last new Machine runs', () => {
    const remediations = [...(gone.remediations ?? []), remediation('w-6', [{ action: 'reprovision', at: now + 10 * minute }])];
    const phases = (phase: MachinePhase) =>
      beginRemediations(
        { ...gone, remediations, machines: [...gone.machines, machineNamed('w-7', phase, { phaseSince: now + 11 * minute })] },
        now + 11 * minute,
      ).remediations?.map((each) => each.phase);
    expect([phases('Bootstrapping'), phases('Running')]).toEqual([
      ['Replacing', 'Replacing'],
      ['Replaced', 'Replaced'],
    ]);
  });

  test('a repair by replacement ends as Removed if its control plane or pool has enough Machines without a new one', () => {
    const machines = [...gone.machines, machineNamed('w-0', 'Running')];
    expect(beginRemediations({ ...gone, machines }, now + minute).remediations).toMatchObject([{ phase: 'Removed' }]);
  });

  test('a repair by replacement is called off if a person has cancelled the operation that creates the new Machine', () => {
    const cancelled = withOperations(gone, { phase: 'Cancelled' });
    expect(beginRemediations(cancelled, now + minute).remediations).toMatchObject([{ phase: 'CalledOff' }]);
  });
});

test('when a mass failure in a pool is over, a Machine that is still unhealthy gets five more minutes before it is restarted', () => {
  const stormy = reportSilent(atRest, now, 'w-1', 'w-2', 'w-3');
  expect(decide(stormy, 'w-1', now + minute)).toMatchObject({ action: 'wait', reasons: [expect.stringContaining('3 of 5')] });
  const calmer = reportSilent(stormy, now + minute, 'w-1');
  expect(decide(calmer, 'w-1', now + 2 * minute)).toMatchObject({ action: 'wait', until: now + 6 * minute });
  expect(decide(calmer, 'w-1', now + 6 * minute)).toMatchObject({ action: 'restart' });
});

test('after four replacements in a row have failed, Slipway leaves the Machine to a person', () => {
  expect(decide(afterReplacements(atRest, 3), 'w-1')).toMatchObject({ action: 'reprovision' });
  expect(decide(afterReplacements(atRest, 4), 'w-1')).toMatchObject({
    action: 'wait',
    reasons: [expect.stringMatching(/4 Machines .* one after another.*slipway remediate w-1/)],
  });
});

describe('a new Machine whose Node has not registered', () => {
  const bootstrapping = { phase: 'Bootstrapping', createdAt: now - 60 * minute } as const;
  const starting = {
    ...withMachine(withMachine(atRest, 'w-1', bootstrapping), 'cp-1', bootstrapping),
    steps: [step('JoinWorker', { machine: 'w-1' })],
  };
  const checked = (nodeStartupTimeoutSeconds?: number): ClusterState => withCheck(starting, defined({ nodeStartupTimeoutSeconds }));

  test.each<readonly [string, ClusterState, number, readonly string[]]>([
    ['is replaced after ten minutes if a MachineHealthCheck selects it', checked(), 10 * minute, ['w-1']],
    ['gets its ten minutes anew after a gap in watching', { ...checked(), watchedSince: now + 20 * minute }, 29 * minute, []],
    ['is waited for during the first ten minutes', checked(), 10 * minute - 1, []],
    ["is replaced after the check's own nodeStartupTimeout", checked(60), minute, ['w-1']],
    ['is waited for without limit if nodeStartupTimeout is 0', checked(0), 100 * minute, []],
    ['is waited for without limit if no check selects it', starting, 100 * minute, []],
    ['does not time out while it waits for its turn to join', { ...checked(), steps: [] }, 100 * minute, []],
    [
      'does not time out while its infrastructure is being created',
      { ...checked(), steps: [step('ProvisionMachine', { machine: 'w-1' })] },
      100 * minute,
      [],
    ],
    ['no longer times out once the Node registers, Ready or not', { ...checked(), health: tells('Ready=False', 'w-1') }, 100 * minute, []],
  ])('a new Machine without a Node %s', (_what, state, ms, gone) => {
    expect(goneAfter(state, ms)).toEqual(gone);
  });

  test("a Node's startup timeout is suspended while Slipway powers its host on and installs software, and restarts afterwards", () => {
    const report = { stepId: step('JoinWorker', { machine: 'w-1' }).id, generation: 1, phases: [] };
    const installing = applyReport(checked(), { ...report, outcome: { kind: 'provisioning' } }, now);
    expect(goneAfter(installing, 20 * minute)).toEqual([]);
    const installed = applyReport(installing, { ...report, outcome: { kind: 'provisioned' } }, now + 20 * minute);
    expect([goneAfter(installed, 30 * minute - 1), goneAfter(installed, 30 * minute)]).toEqual([[], ['w-1']]);
  });

  test("a Machine's startup timeout ends when the health watch sees its Node, even before the join has reported", () => {
    const machines = [machineNamed('w-1', 'Bootstrapping')];
    const conditions = [{ type: 'Ready', status: 'False', reason: '', message: '' }] as const;
    const value = [{ name: 'w-1', labels: {}, annotations: {}, taints: [], conditions }];
    const nodes = judgeNodes({ ...checked(), machines }, { known: true, at: now, value });
    expect(goneAfter(recordHealth(checked(), { uid: atRest.identity.uid, lost: [], nodes }, now), 15 * minute)).toEqual([]);
  });

  test("a new Machine without a Node can be replaced on a user's request after ten minutes, which stops its join", () => {
    const request = { machine: 'w-1', actor: 'ada@laptop' };
    expect(remediate(checked(), request, now + minute).action).toBe('refuse');
    expect(stepsToStop(accepted(remediate(checked(), request, now + 10 * minute)))).toMatchObject([{ machine: 'w-1' }]);
  });

  test('the startup timeout of a control plane begins when it is its turn to join', () => {
    const inLine = withCheck({ ...starting, steps: [] }, { owners: [controlPlaneOwner], nodeStartupTimeoutSeconds: 60 });
    expect(nextRemediation(inLine, now)).toBeUndefined();
    const joining = {
      ...inLine,
      steps: [step('JoinControlPlane', { machine: 'cp-1', operation: 'demo-scale-2', startedAt: now + 5 * minute })],
    };
    expect(goneAfter(joining, 6 * minute - 1)).toEqual([]);
    expect(goneAfter(joining, 6 * minute)).toEqual(['cp-1']);
  });

  test("after a Machine's startup timeout its join is stopped, and a timer wakes the workflow for that", () => {
    const scaling = startOperation(checked(), { verb: 'scale', actor: 'ada@laptop', onFailure: 'block', scope: [poolOwner], now });
    const state = { ...scaling, steps: [step('JoinWorker', { machine: 'w-1', operation: 'demo-scale-2' })] };
    expect(nextRemediation(state, now)).toBe(now + 10 * minute);
    expect(stepsToStop(state)).toEqual([]);
    expect(stepsToStop(beginRemediations(state, now + 10 * minute)).map(({ machine }) => machine)).toEqual(['w-1']);
  });
});
