import { describe, expect, test } from 'vitest';
import { resultOf } from '../../../../domain/commands/command.ts';
import { decide, type CommandName, type Requests } from '../../../../domain/commands/commands.ts';
import { correctDrift } from '../../../../domain/commands/correct-drift.ts';
import { beginScheduledPatch } from '../../../../domain/commands/patch.ts';
import { beginRemediations } from '../../../../domain/commands/remediate.ts';
import { currentNotices } from '../../../../domain/notices/decide-notices.ts';
import type { PlanFacts } from '../../../../domain/holds/facts.ts';
import { mapObserved } from '../../../../domain/state/observation.ts';
import { planSteps } from '../../../../domain/plan/plan-steps.ts';
import { projectSteps } from '../../../../domain/plan/project-steps.ts';
import { stepsToStop } from '../../../../domain/progress/steps-to-stop.ts';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import { standingOf } from '../../../../domain/state/standing.ts';
import type { PhaseRecord, StepOutcome } from '../../../../domain/state/step.ts';
import { findWaits } from '../../../../domain/status/waits.ts';
import { healthyFacts } from '../../../healthy-facts.ts';
import { controlPlaneOwner, madeFrom, poolOwner, wholeCluster } from '../rollout/support/rolling.ts';
import { accepted, now } from '../support/clusters.ts';
import { pass as onePass } from '../support/lifecycle.ts';
import { tryCommand } from '../support/try-command.ts';
import { applying, actor } from '../support/commands.ts';
import { starts, withMember, endSteps } from '../support/steps.ts';
import { withControlPlane } from '../rollout/support/desired-changes.ts';

const id = 'demo-patch-2';
const minute = 60_000;

function onHosts(controlPlanes = 3): ClusterState {
  const state = wholeCluster(controlPlanes);
  const endpoint = { host: '192.0.2.100', port: 6443 };
  const desired = withControlPlane({ infrastructure: { extraMounts: [], ssh: {} } })({ ...state.desired, endpoint, firewall: {} });
  return { ...state, desired, machines: madeFrom(desired, state.machines) };
}

const after = <Name extends CommandName>(state: ClusterState, name: Name, request: Requests[Name]): ClusterState =>
  accepted(decide(name, state, request, now));
const patching = (machines?: readonly string[]): ClusterState => after(onHosts(), 'patch', { actor, ...(machines && { machines }) });
const phaseOf = ({ operations }: ClusterState) => operations.find((operation) => operation.id === id)?.phase;

/** Runs one pass of the cluster workflow over a healthy cluster. */
const pass = (state: ClusterState): ClusterState => onePass(state, now, healthyFacts(state.machines)).state;

const uncordoned: PhaseRecord = { name: 'uncordon', startedAt: now, endedAt: now };

const end = (state: ClusterState, outcome: StepOutcome, last = uncordoned): ClusterState => endSteps(state, outcome, [last]);

function blockedAt(phase: string, last?: PhaseRecord): ClusterState {
  const step = 'cluster/demo/machine/w-1/patch';
  const evidence = { at: `${step}: ${phase}`, step, phase, error: 'HostNotBackError', message: 'host rack-1 does not answer', attempts: 3 };
  return end(pass(patching()), { kind: 'blocked', evidence }, last);
}

describe('the patch command, which installs OS updates on hosts', () => {
  test('an OS patch updates one host at a time, the workers first', () => {
    const state = patching();
    const { steps, waiting } = projectSteps(state, id, healthyFacts(state.machines));
    expect(steps.map(({ machine, round }) => `${round} ${machine}`)).toEqual(['1 w-1', '2 w-2', '3 cp-1', '4 cp-2', '5 cp-3']);
    expect(waiting).toEqual([]);
  });

  test('the plan of a patch that has to wait for a rollout shows the hosts that are left after it', () => {
    const rolling = accepted(decide('restart', onHosts(), { actor, owner: controlPlaneOwner }, now + minute));
    const state = after(rolling, 'patch', { actor });
    const { steps, waiting } = projectSteps(state, 'demo-patch-3', healthyFacts(state.machines));
    expect([steps.map(({ machine }) => machine), waiting]).toEqual([['w-1', 'w-2'], []]);
  });

  test('the patch command warns that patching the only control plane interrupts the Kubernetes API', () => {
    const state = after(onHosts(1), 'patch', { actor, machines: ['cp-1'] });
    expect(planSteps(state, healthyFacts(state.machines)).start).toMatchObject([
      { machine: 'cp-1', reasons: expect.arrayContaining([expect.stringContaining('interrupts the API')]) },
    ]);
  });

  test.each([
    ['Machines in Docker', wholeCluster(), {}, 'ChangeNotSupported', 'rollout restart'],
    [
      'a cluster that is being created',
      { ...onHosts(), phase: 'Provisioning' as const },
      {},
      'Conflict',
      'try again when it has been created',
    ],
    ['a cluster that is being deleted', after(onHosts(), 'delete', { actor, prepared: [] }), {}, 'Conflict', 'being deleted'],
    ['an unknown Machine', onHosts(), { machines: ['w-1', 'w-9'] }, 'NotFound', 'no Machine w-9'],
    ['a second patch', patching(), {}, 'Conflict', `${id} is Running`],
    ['a second patch while the first is Blocked', blockedAt('reboot'), {}, 'Conflict', `${id} is Blocked`],
  ])('the OS patch command refuses %s', (_what, state, request, refusal, reason) => {
    expect(decide('patch', state, { actor, ...request }, now)).toMatchObject({ refusal, reasons: [expect.stringContaining(reason)] });
  });
});

describe('the OS patch of the next host', () => {
  const healthy = healthyFacts(onHosts().machines);

  test.each<[string, PlanFacts, string]>([
    ['an etcd member is down', withMember(healthy, 'cp-3', { healthy: false }), 'cp-3'],
    ['etcd cannot be read', { ...healthy, etcd: { known: false, reason: 'no member answers', at: 0 } }, 'no member answers'],
    ['a static Pod is missing', { ...healthy, components: mapObserved(healthy.components, (all) => all.slice(1)) }, 'cp-1'],
  ])('the OS patch of the next host waits while %s, and the operation stays open', (_what, facts, reason) => {
    for (const state of [patching(['cp-2']), end(pass(patching(['cp-3'])), { kind: 'done' })]) {
      expect(planSteps(state, facts)).toMatchObject({
        action: 'wait',
        waiting: [{ recheck: true, reasons: expect.arrayContaining([expect.stringContaining(reason)]) }],
      });
    }
  });

  test.each([
    ['another host is being patched', pass(patching())],
    ['the cluster is paused', after(patching(), 'pause', { actor, paused: true })],
    ['another operation runs', after(patching(), 'replace', { actor, machine: 'w-2' })],
    ['the patch is Blocked', blockedAt('reboot')],
  ])('the OS patch of the next host does not begin while %s', (_what, state) => {
    expect(starts(state).filter((step) => step.startsWith('PatchMachine'))).toEqual([]);
  });

  test('an OS patch begins after another operation was cancelled, unless a Machine is left halfway through an upgrade in place', () => {
    const replacing = after(patching(), 'replace', { actor, machine: 'w-2' });
    const cancelled = pass(after(replacing, 'cancel', { actor, operationId: 'demo-replace-3' }));
    const upgrading = { version: 'v1.35.0', template: 'newer' };
    expect(starts(cancelled)).toEqual(['PatchMachine w-1']);
    expect(starts({ ...cancelled, machines: cancelled.machines.map((machine) => ({ ...machine, upgrading })) })).toEqual([]);
  });

  test('an OS patch is shown as waiting while another operation goes first', () => {
    expect(findWaits({ state: after(patching(), 'replace', { actor, machine: 'w-2' }) }, now)).toMatchObject([
      { kind: 'HeldUp', subject: id, reasons: ['operation demo-replace-3 has to end first'] },
    ]);
  });

  test("an OS patch is repeated on the same host if that host's reboot was postponed", () => {
    expect(starts(end(pass(patching()), { kind: 'cancelled', reasons: ['etcd needs it'] }))).toEqual(['PatchMachine w-1']);
  });
});

describe('other operations during an OS patch', () => {
  test('no control plane is removed while another one gets an OS patch', () => {
    const request = { actor, owner: controlPlaneOwner, replicas: 1 };
    const shrink = (state: ClusterState) => starts(after(state, 'scale', request));
    expect(shrink(patching(['cp-3']))).toEqual([expect.stringMatching(/^RemoveMachine cp-[12]$/)]);
    expect(shrink(pass(patching(['cp-3'])))).toEqual([]);
  });

  test('replacing a Machine stops its OS patch step, and the patch continues with the other Machines', () => {
    const leaving = after(pass(patching()), 'replace', { actor, machine: 'w-1' });
    expect(starts(leaving)).toEqual([]);
    expect(stepsToStop(leaving)).toMatchObject([{ kind: 'PatchMachine' }]);
    const stopped = end(leaving, { kind: 'cancelled' });
    expect(starts(stopped)).toEqual(['RemoveMachine w-1']);
    const replaced = after(stopped, 'cancel', { actor, operationId: 'demo-replace-3' });
    expect(starts(pass(replaced))).toEqual(['PatchMachine w-2']);
  });

  test('cancelling another operation does not stop a running OS patch', () => {
    const scaled = after(pass(patching()), 'scale', { actor, owner: poolOwner, replicas: 3 });
    const cancelled = after(scaled, 'cancel', { actor, operationId: 'demo-scale-3' });
    expect(stepsToStop(cancelled)).toEqual([]);
    expect(phaseOf(cancelled)).toBe('Running');
  });

  test("deleting a cluster supersedes its OS patch and stops the patch's step", () => {
    const deleting = after(pass(patching()), 'delete', { actor, prepared: [] });
    expect(phaseOf(deleting)).toBe('Superseded');
    expect(stepsToStop(deleting)).toMatchObject([{ kind: 'PatchMachine' }]);
  });

  test.each([
    ['Running', patching()],
    ['Blocked', blockedAt('reboot')],
    ['Cancelled', pass(after(patching(), 'cancel', { actor, operationId: id }))],
  ])('an apply of the same manifest changes nothing while an OS patch is %s', (phase, state) => {
    expect(phaseOf(state)).toBe(phase);
    expect(resultOf(applying(state, state.desired))).toBe('unchanged');
  });

  test('a Machine is not remediated during its OS patch, nor immediately after the patch has failed', () => {
    const health = { lost: [], nodes: [{ machine: 'w-1', signal: 'Ready=Unknown', message: 'silent', since: now - 10 * minute }] };
    const rebooting = { ...pass(patching()), health };
    expect(beginRemediations(rebooting, now).remediations).toBeUndefined();
    expect(currentNotices(rebooting, now)).toEqual([]);
    const notBack = { ...blockedAt('reboot'), health };
    expect(beginRemediations(notBack, now + 1000).remediations).toBeUndefined();
    expect(beginRemediations(notBack, now + minute).remediations).toMatchObject([{ machine: 'w-1' }]);
  });

  test('a host that loses power during its patch is switched on, and the patch goes on', () => {
    const health = { lost: [{ name: 'w-1', state: 'stopped', since: now }] } as const;
    const state = beginRemediations({ ...pass(patching()), health }, now);
    expect([starts(state), stepsToStop(state)]).toEqual([['RestartMachine w-1'], []]);
  });

  test.for([
    ['Node', { lost: [], nodes: [{ machine: 'w-1', signal: 'NodeGone', message: 'deleted', since: now }] }],
    ['host', { lost: [{ name: 'w-1', state: 'absent', since: now }] }],
  ] as const)('a Machine that loses its %s during its patch is replaced, which stops that step', ([, health]) => {
    const state = beginRemediations({ ...pass(patching()), health }, now);
    expect(state.remediations).toMatchObject([{ machine: 'w-1', phase: 'Replacing' }]);
    expect(stepsToStop(state)).toMatchObject([{ kind: 'PatchMachine' }]);
  });
});

describe('a host that does not come back during an OS patch', () => {
  test('a host that stays down after an OS patch causes a notice with the number of unpatched hosts and working commands', async () => {
    const state = blockedAt('reboot');
    const [notice] = currentNotices(state, now);
    expect(notice).toMatchObject({ kind: 'Blocked', subject: id });
    expect(notice?.reasons.join('\n')).toMatch(/host rack-1 does not answer\nNo other host is patched.*: 5/);
    const results = await Promise.all((notice?.next ?? []).map((line) => tryCommand(state, line, now)));
    expect(results).toEqual(['resumed resume', 'resumed resume', 'changed resume']);
  });

  test.each([
    ['retry', 'reboot', 'patches the same host again', ['PatchMachine w-1']],
    ['skip', 'reboot', 'continues with the next host', ['PatchMachine w-2']],
    ['skip', 'drain', 'patches the same host without a drain', ['PatchMachine w-1']],
    ['abort', 'reboot', 'patches no further host', []],
  ] as const)('resuming an OS patch with --%s after a failed %s %s', (how, phase, _effect, expected) => {
    expect(starts(after(blockedAt(phase), 'resume', { actor, how }))).toEqual(expected);
  });

  test('an aborted OS patch is no longer shown as waiting, and a drain skipped in a cancelled patch is not skipped in the next one', () => {
    const skipped = after(blockedAt('drain'), 'resume', { actor, how: 'skip' });
    const cancelled = pass(after(skipped, 'cancel', { actor, operationId: id }));
    expect(cancelled.skipped).toHaveLength(1);
    expect(after(cancelled, 'patch', { actor }).skipped).toBeUndefined();
    expect(findWaits({ state: after(blockedAt('reboot'), 'resume', { actor, how: 'abort' }) }, now)).toEqual([]);
  });

  test('a Node that an OS patch could not uncordon is uncordoned once the API server is back', () => {
    const left = after(blockedAt('reboot', { ...uncordoned, gaveUp: ['no answer'] }), 'resume', { actor, how: 'abort' });
    const away = { ...left, health: { lost: [], unseen: 'no answer' } };
    expect(correctDrift(away, now)).toBe(away);
    const repairing = correctDrift(left, now);
    expect(starts(repairing)).toEqual(['UncordonNode w-1']);
    const repaired = pass(end(pass(repairing), { kind: 'done' }));
    expect(repaired.operations.at(-1)).toMatchObject({ verb: 'repair', phase: 'Succeeded' });
    expect(correctDrift(repaired, now)).toBe(repaired);
    expect(starts(correctDrift(blockedAt('reboot'), now))).toEqual([]);
  });
});

describe('the schedule for OS patches', () => {
  const schedule = { cron: '0 3 * * *', timeZone: 'Europe/Berlin' };
  const due = Date.UTC(2026, 10, 21, 2);
  const scheduled = (state = onHosts()): ClusterState => after(state, 'schedulePatches', { actor, schedule });

  test('an OS patch schedule is stored until it is removed', () => {
    expect(standingOf(scheduled()).patchSchedule).toEqual({ ...schedule, actor });
    expect(resultOf(decide('schedulePatches', scheduled(), { actor, schedule }, now))).toBe('unchanged');
    expect(after(scheduled(), 'schedulePatches', { actor }).patchSchedule).toBeUndefined();
    expect(resultOf(decide('schedulePatches', wholeCluster(), { actor, schedule }, now))).toBe('refused');
  });

  const run = { cluster: onHosts().identity.name, uid: onHosts().identity.uid, times: schedule, at: due };

  test.each([
    ['starts a patch at the scheduled time', scheduled(), run, 1],
    ['still starts a patch 59 minutes after the scheduled time', scheduled(), { ...run, at: due - 59 * minute }, 1],
    ['skips a run that was missed by more than an hour', scheduled(), { ...run, at: due - 61 * minute }, 0],
    ['skips a run while the cluster is paused', scheduled(after(onHosts(), 'pause', { actor, paused: true })), run, 0],
    ['skips a run while an earlier patch is Blocked', scheduled(blockedAt('reboot')), run, 0],
    ['skips a run after it was removed', onHosts(), run, 0],
    ['skips a run at times that were changed since', scheduled(), { ...run, times: { cron: schedule.cron } }, 0],
    ['skips a run for an earlier cluster of the same name', scheduled(), { ...run, uid: 'earlier' }, 0],
  ])('the OS patch schedule %s', (_what, state, fired, count) => {
    const next = beginScheduledPatch(state, fired, due);
    expect(next.operations.filter((operation) => operation.verb === 'patch' && operation.actor === 'slipway')).toHaveLength(count);
  });
});
