import { describe, expect, test } from 'vitest';
import { remediate } from '../../../../domain/commands/remediate.ts';
import { recover } from '../../../../domain/commands/recover.ts';
import { resume } from '../../../../domain/commands/resume.ts';
import { recordHealth } from '../../../../domain/health/record-health.ts';
import { currentNotices, nextNotice } from '../../../../domain/notices/decide-notices.ts';
import { planChanged } from '../../../../domain/plan/agreed-plan.ts';
import { recordHoldUps } from '../../../../domain/plan/hold-ups.ts';
import { planSteps } from '../../../../domain/plan/plan-steps.ts';
import { startOperation } from '../../../../domain/state/accept-command.ts';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import { kubeletsReport } from '../../../../domain/state/control-plane-health.ts';
import type { Operation } from '../../../../domain/state/operation.ts';
import { findWaits } from '../../../../domain/status/waits.ts';
import { asking, controlPlaneOwner, poolOwner, rollTo, wholeCluster, withVersion } from '../rollout/support/rolling.ts';
import { accepted, acceptedCluster, machine, now, step, withMachine } from '../support/clusters.ts';
import { tryCommand } from '../support/try-command.ts';
import { blockNewest, newestOperation } from '../support/newest-operation.ts';
import { absent, afterReplacements, minute, reportSilent, tells } from '../remediation/support/unhealthy.ts';
import { backup as restorable, surveyOf } from '../recovery/recoveries.ts';
import { replaced, scaled } from '../support/commands.ts';
import { withOperation } from '../../../../domain/state/update-state.ts';

const later = now + 10 * minute;
const whole = wholeCluster(3, 5);
const who = { actor: 'ada@laptop', onFailure: 'block' as const, changes: [], now };
const evidence = { at: 'step: join', step: 'step', phase: 'join', error: 'KubeadmFailedError', message: 'no\nlast line', attempts: 3 };

const silent = (...names: readonly string[]): ClusterState => ({ ...whole, health: tells('Ready=Unknown', ...names) });
const upgrading = rollTo(whole, withVersion(whole.desired, 'v1.34.5'));
const ended = (state: ClusterState, change: Partial<Operation>) => withOperation(state, { ...newestOperation(state), ...change });
const cancelled = { phase: 'Cancelled', endedAt: now, cancelled: { actor: 'bob@desk', at: now, reason: 'it is Friday' } } as const;
const backup = { ...restorable({ desired: whole.desired }), cluster: whole.identity };
const quorumLost = { message: '2 of 3 members of etcd do not answer', since: now };
const storm = reportSilent(reportSilent(whole, now, 'w-1', 'w-2', 'w-3'), later - minute, 'w-1');
const paused = { actor: 'ada@laptop', at: now };
const twoBlocked = blockNewest(replaced(blockNewest(scaled(whole, poolOwner, 6), evidence), 'cp-1'), evidence);
const off = { ...whole.desired, remediation: { off: true as const } };
const inBreakfix = (name: string): ClusterState => ({
  ...whole,
  breakfix: [{ machine: machine(name, 'Running'), since: now, actor: 'slipway', reason: 'its file system takes no writes' }],
});
const gated = (() => {
  const rolling = rollTo(asking(whole, 'control-plane'), withVersion(asking(whole, 'control-plane').desired, 'v1.34.5'));
  return recordHoldUps(rolling, planSteps(rolling), now);
})();
const pausedRollout = {
  ...upgrading,
  rollouts: { paused: [{ owner: poolOwner.name, role: poolOwner.role, actor: 'ada@laptop', at: now }] },
  holdUps: [
    {
      subject: poolOwner.name,
      role: poolOwner.role,
      cause: { type: 'pause' } as const,
      reasons: ['its rollout is paused by ada@laptop'],
      since: now,
    },
  ],
};
const memberSilent = {
  subject: controlPlaneOwner.name,
  role: controlPlaneOwner.role,
  reasons: ['EtcdMemberHealthy: cp-1: its etcd member does not answer'],
  since: now,
};

const [ofW1, ofControlPlane] = [/remediation of Machine w-1/, /change of kubeadmcontrolplane/];
const blockedRepair = (state: ClusterState) =>
  blockNewest(startOperation(state, { ...who, verb: 'repair', scope: [{ ...poolOwner, machine: 'w-1' }] }), evidence);

/**
 * One test case for each reason why a cluster can wait. The last three columns are what must be reported as waiting, why, and the result of
 * running the first suggested command.
 */
const cases: readonly (readonly [name: string, state: ClusterState, what: RegExp, why: RegExp, first: string])[] = [
  ['a paused cluster', { ...whole, paused: { ...paused, reason: 'move' } }, /all new steps/, /ada@laptop: move/, 'resumed pause'],
  ['a Blocked create', blockNewest(acceptedCluster(), evidence), /operation demo-create-1/, /at step: join/, 'resumed resume'],
  ['a Blocked scale', blockNewest(scaled(whole, poolOwner, 6), evidence), /operation demo-scale-2/, /at step: join/, 'resumed resume'],
  ['one of two Blocked operations', twoBlocked, /operation demo-scale-2/, /./, 'resumed resume'],
  ['a Blocked repair, which has nothing to go back to', blockedRepair(whole), /operation demo-repair-2/, /./, 'resumed resume'],
  [
    'a Blocked drain',
    blockNewest(replaced(whole, 'w-1'), { ...evidence, phase: 'drain' }),
    /operation demo-replace-2/,
    /./,
    'resumed resume',
  ],
  ['a cancelled create', ended(acceptedCluster(), cancelled), /demo-create-1/, /bob@desk cancelled it \(it is Friday\)/, 'resumed apply'],
  ['a cancelled scale', ended(scaled(whole, poolOwner, 6), cancelled), /demo-scale-2/, /still asks for the rest/, 'resumed scale'],
  ['a cancelled replacement', ended(replaced(whole, 'w-1'), cancelled), /demo-replace-2/, /still asks for the rest/, 'started replace'],
  ['a cancelled rollout', ended(upgrading, cancelled), /operation demo-undo-2/, /still asks for the rest/, 'resumed apply'],
  ['an approval gate', gated, ofControlPlane, /approval: control-plane/, 'resumed approve'],
  ['a paused rollout', pausedRollout, /change of machinedeployment/, /paused by ada/, 'resumed pauseRollout'],
  ['a check that a control plane does not pass', { ...upgrading, holdUps: [memberSilent] }, ofControlPlane, /EtcdMemberHealthy/, 'show'],
  [
    'a failed check of a control plane whose Machine does not run',
    { ...upgrading, holdUps: [memberSilent], health: absent('cp-1') },
    ofControlPlane,
    /EtcdMemberHealthy/,
    'started replace',
  ],
  ['a lost majority', { ...whole, health: { lost: [], quorumLost } }, /everything that changes/, /2 of 3 members/, 'started recover'],
  [
    'an API server that does not answer, while etcd has its majority',
    { ...whole, health: { lost: [], unseen: 'connect ETIMEDOUT', apiSilentSince: now } },
    /everything that needs the API server/,
    /does not answer requests to list Nodes: connect ETIMEDOUT/,
    'show',
  ],
  [
    'Machines whose kubelets are silent since an outage of the API server',
    { ...whole, health: { lost: [], unseen: kubeletsReport, returning: { machines: ['w-1', 'w-2'], since: later } } },
    /remediation of 2 Machines: w-1, w-2$/,
    /the API server was down/,
    'started remediate',
  ],
  [
    'remediations of more Machines than may be unhealthy at once',
    silent('w-1', 'w-2', 'w-3'),
    /remediation of 3 Machines: w-1, w-2, w-3$/,
    /3 of 5 Machines of machinedeployment\/demo-md-0 are unhealthy, but remediation requires at most 2$/,
    'started remediate',
  ],
  ['the remediation of a Machine that stays unhealthy after a mass failure', storm, ofW1, /unhealthy a moment ago/, 'started remediate'],
  [
    'a remediation after four failed replacements',
    afterReplacements(whole, 4),
    ofW1,
    /4 Machines .* were replaced one after another/,
    'started remediate',
  ],
  ['a repair of a paused cluster', { ...silent('w-1'), paused }, ofW1, /the cluster is paused by ada/, 'resumed pause'],
  [
    'the remediation of a Machine that is annotated',
    withMachine(silent('w-1'), 'w-1', { annotations: { 'cluster.x-k8s.io/skip-remediation': '' } }),
    ofW1,
    /skips remediation/,
    'started replace',
  ],
  ['repairs that the manifest turns off', { ...silent('w-1'), desired: off }, ofW1, /turns remediation off/, 'started replace'],
  [
    'drift that waits for a Blocked operation',
    {
      ...blockNewest(upgrading, evidence),
      health: { lost: [], drift: [{ part: 'endpoint', reason: 'the load balancer is gone' }] },
    },
    /correction of drift/,
    /load balancer is gone/,
    'resumed resume',
  ],
  [
    'a pool whose Nodes cannot be seen',
    {
      ...whole,
      holdUps: [{ subject: poolOwner.name, role: 'worker', reasons: ['which of its Machines are healthy could not be seen'], since: now }],
    },
    /a change of machinedeployment/,
    /could not be seen/,
    'show',
  ],
  ['a worker that is set aside for manual repair', inBreakfix('w-9'), /Machine w-9, in breakfix/, /takes no writes/, 'started breakfix'],
  [
    'a control plane that is set aside for manual repair',
    inBreakfix('cp-9'),
    /Machine cp-9, in breakfix/,
    /takes no writes/,
    'started breakfix',
  ],
  [
    'a cluster workflow that fails',
    { ...whole, failures: [{ chore: 'plan', since: now, evidence }] },
    /the cluster's own workflow/,
    /next steps cannot be decided/,
    'show',
  ],
];

describe('the explanation of what a cluster waits for', () => {
  test.each(cases)('for %s, the status explains the wait and suggests commands that work', async (_name, state, what, why, first) => {
    const waits = findWaits({ state }, later);
    const wait = waits.find((each) => what.test(each.what));
    expect(wait?.reasons.join('\n')).toMatch(why);
    expect(await tryCommand(state, wait?.next[0] ?? '', later)).toBe(first);
    const commands = [...waits, ...currentNotices(state, later)].flatMap(({ next }) => next);
    const answers = await Promise.all(commands.map(async (command) => [command, await tryCommand(state, command, later)]));
    expect(answers.filter(([, answer]) => /^(refused|unchanged): /.test(answer ?? ''))).toEqual([]);
  });

  test('a retry that could mean several Blocked operations is refused, and the refusal suggests a command that works', async () => {
    const [reason = ''] = resume(twoBlocked, { how: 'retry', actor: who.actor }, later).reasons;
    expect(reason).toMatch(/^2 operations are Blocked \(demo-scale-2, demo-replace-3\): say which, /);
    expect(await tryCommand(twoBlocked, /slipway .*/.exec(reason)?.[0] ?? '', later)).toBe('resumed resume');
  });

  test.each([
    ['too many unhealthy Machines', silent('w-1', 'w-2', 'w-3'), /^at most 2 of 5 Machines .* to be unhealthy$/, false],
    ['a Machine that stays unhealthy after a mass failure', storm, /^the other Machines to recover by themselves$/, false],
    ['repairs that the manifest turns off', { ...silent('w-1'), desired: off }, /^a manifest that turns remediation on$/, true],
    ['a paused cluster', { ...silent('w-1'), paused }, /^$/, true],
  ])('for a repair held back by %s, the status says what must happen first and if a person is needed', (_name, state, waitsFor, person) => {
    const wait = findWaits({ state }, later).find(({ kind }) => kind === 'RepairHeld');
    expect(wait?.waitsFor ?? '').toMatch(waitsFor);
    expect(wait?.person ?? false).toBe(person);
  });

  test("a cluster's status does not advise deleting a cluster without backups while its control planes run", () => {
    const controlPlane = { ...whole.desired.controlPlane, infrastructure: { extraMounts: [], inMemory: {} } };
    const state = { ...whole, desired: { ...whole.desired, controlPlane }, health: { lost: [], quorumLost } };
    const backups = { type: 'BackupsHealthy', status: 'False', reason: 'NoBackup', message: '' } as const;
    expect(findWaits({ state, backups }, later)[0]?.next).toEqual([expect.stringMatching(/^slipway describe machine cp-1 /)]);
  });

  test("a cluster's status lists no waits if the cluster is healthy or steps are running", () => {
    expect(findWaits({ state: whole }, later)).toEqual([]);
    expect(findWaits({ state: scaled(whole, poolOwner, 6) }, later)).toEqual([]);
    expect(findWaits({ state: { ...whole, steps: [step('RestartMachine', { machine: 'w-1' })] } }, later)).toEqual([]);
  });

  test("a cluster's status says until when the cluster waits if only time has to pass", () => {
    const returning = { machines: ['w-1'], since: now };
    expect(findWaits({ state: { ...whole, health: { lost: [], unseen: kubeletsReport, returning } } }, now)).toMatchObject([
      { kind: 'RepairHeld', until: now + 75_000 },
    ]);
    expect(findWaits({ state: storm }, later)).toMatchObject([{ kind: 'RepairHeld', until: later + 4 * minute }]);
  });
});

describe('commands that refusals and errors suggest', () => {
  const blockedRemediation = blockedRepair(silent('w-1'));
  const blockedRecovery = blockNewest(accepted(recover(whole, { backup, survey: surveyOf(), actor: who.actor }, now)), evidence);

  test.each([
    [
      'a person asks for a repair whose operation is Blocked',
      blockedRemediation,
      remediate(blockedRemediation, { machine: 'w-1', actor: 'ada' }, later),
    ],
    ['a retry names none of two Blocked operations', twoBlocked, resume(twoBlocked, { how: 'retry', actor: 'ada' }, later)],
    [
      'a second recovery is asked for while one is Blocked',
      blockedRecovery,
      recover(blockedRecovery, { backup, survey: surveyOf(), actor: 'ada' }, later),
    ],
  ])('the commands that a refusal suggests work when %s', async (_name, state, { reasons }) => {
    const [command = ''] = /slipway resume operation \S+ --retry/.exec(reasons.join('\n')) ?? [];
    expect(await tryCommand(state, command, later)).toBe('resumed resume');
  });

  test('the error for a plan that changed after its confirmation suggests a retry command that works', async () => {
    const changed = blockNewest(scaled(whole, poolOwner, 6), planChanged('demo', ['w-6 first']));
    const message = changed.operations.at(-1)?.evidence?.message ?? '';
    const [command = ''] = /slipway resume cluster \S+ --retry/.exec(message) ?? [];
    expect(await tryCommand(changed, command, later)).toBe('resumed resume');
  });
});

describe('notifications about problems that block no operation', () => {
  const expiring = { certificates: [{ kind: 'machine' as const, name: 'cp-1', endsAt: now + 30 * 24 * 60 * minute }], since: now };

  test.each([
    ['an old backup', { ...whole, backupStale: { since: now, reasons: ['the newest is 3 days old'] } }, 'BackupStale', 'show'],
    ['certificates that expire', { ...whole, health: { lost: [], expiring } }, 'CertificatesExpire', 'started renewCertificates'],
    [
      'a full etcd',
      { ...whole, health: { lost: [], etcdSpace: { dbBytes: 9, quotaBytes: 10, since: now } } },
      'EtcdFull',
      'started defragmentEtcd',
    ],
  ])('a notification about a problem suggests a command that works: %s', async (_name, state, kind, result) => {
    const notice = currentNotices(state, later).find((each) => each.kind === kind);
    expect(await tryCommand(state, notice?.next?.[0] ?? '', later)).toBe(result);
  });
});

describe('notifications about long waits', () => {
  const held = silent('w-1', 'w-2', 'w-3');

  test('a repair that has waited for five minutes causes one notice for its pool, and a timer wakes the workflow for it', () => {
    expect(currentNotices(held, now + 5 * minute - 1)).toEqual([]);
    expect(nextNotice(held, now + minute)).toBe(now + 5 * minute);
    expect(currentNotices(held, now + 5 * minute)).toMatchObject([
      {
        kind: 'RepairHeld',
        subject: 'machinedeployment/demo-md-0',
        since: now,
        reasons: [expect.any(String), expect.stringMatching(/^It waits for at most 2 of 5 Machines of /)],
        next: [expect.stringMatching(/^slipway remediate w-1 /)],
      },
    ]);
    expect(nextNotice(held, now + 5 * minute)).toBeUndefined();
  });

  test('a preflight check that has failed for ten minutes causes a notice for a control plane, but not for a pool', () => {
    const poolStarts = { subject: poolOwner.name, role: poolOwner.role, reasons: ['w-6 is Joined'], since: now };
    const rolling = { ...upgrading, holdUps: [memberSilent, poolStarts] };
    expect(currentNotices(rolling, later - 1)).toEqual([]);
    expect(currentNotices(rolling, later)).toMatchObject([{ kind: 'HeldUp', subject: 'kubeadmcontrolplane/demo-control-plane' }]);
  });

  test('an API server that has been silent for five minutes causes a notice, unless etcd has lost its majority', () => {
    const report = { uid: whole.identity.uid, lost: [], unseen: 'connect ETIMEDOUT' };
    const silentApi = recordHealth(recordHealth(whole, report, now), { ...report, unseen: 'another reason' }, now + minute);
    expect(currentNotices(silentApi, now + 5 * minute - 1)).toEqual([]);
    expect(nextNotice(silentApi, now + minute)).toBe(now + 5 * minute);
    expect(currentNotices(silentApi, now + 5 * minute)).toMatchObject([{ kind: 'APISilent', since: now }]);
    const lost = { ...silentApi, health: { ...silentApi.health, lost: [], quorumLost } };
    expect(currentNotices(lost, later).map(({ kind }) => kind)).toEqual(['QuorumLost']);
    const answers = recordHealth(silentApi, { ...report, unseen: kubeletsReport }, now + 4 * minute);
    expect(currentNotices(answers, later)).toEqual([]);
  });

  test("an approval gate causes a notification at once, a timed wait or a user's pause causes none", () => {
    expect(currentNotices(gated, now)).toMatchObject([{ kind: 'HeldUp', subject: 'kubeadmcontrolplane/demo-control-plane' }]);
    expect(currentNotices(storm, later)).toEqual([]);
    expect(currentNotices(pausedRollout, later)).toEqual([]);
    expect(currentNotices({ ...whole, paused }, later)).toEqual([]);
  });
});

test.each([
  [{}, 'slipway logs cp-1'],
  [{ ssh: {} }, 'slipway describe machine cp-1'],
])('the notice of a silent API server suggests its log only if no jump host can be the cause: %j', (change, command) => {
  const machines = whole.machines.map((each) => ({ ...each, infrastructure: { ...each.infrastructure, ...change } }));
  const state = { ...whole, machines, health: { lost: [], unseen: 'connect ETIMEDOUT', apiSilentSince: now } };
  expect(currentNotices(state, later)).toMatchObject([{ next: [expect.stringContaining(command)] }]);
});

test.each([
  [{}, 'slipway logs cp-1'],
  [{ unknown: 'jump host hop@192.0.2.1 does not answer' }, 'slipway describe machine cp-1'],
])('the log of a silent API server is suggested only if its machine can be reached: %j', (change, command) => {
  const state = { ...whole, health: { lost: [], unseen: 'connect ETIMEDOUT', apiSilentSince: now } };
  const value = whole.machines.map(({ name }) => ({ name, state: 'running' as const, ...change }));
  const infrastructure = { known: true, at: now, value } as const;
  expect(findWaits({ state, infrastructure }, later).flatMap(({ next }) => next)).toEqual([expect.stringContaining(command)]);
});
