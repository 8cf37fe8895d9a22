import { describe, expect, it } from 'vitest';
import type { Progress } from '../../../client/follow/progress.ts';
import { allWaits, nextForWaiting } from '../../../cli/describe/waiting-next.ts';
import { currentNotices } from '../../../domain/notices/decide-notices.ts';
import type { ClusterState } from '../../../domain/state/cluster-state.ts';
import { condition } from '../../../domain/state/conditions.ts';
import type { LostMachine } from '../../../domain/state/control-plane-health.ts';
import type { PhaseName } from '../../../domain/state/phase.ts';
import type { DatedWait } from '../../../domain/state/wait.ts';
import { tryCommand } from '../domain/support/try-command.ts';
import { at, sampleMachine, sampleOperation, sampleState, sampleStep } from './support/sample-cluster.ts';

const commands = (progress: Progress): readonly string[] => nextForWaiting(progress).map(({ command }) => command);

describe('suggested commands for a removal that waits', () => {
  const budget = 'Pod shop/web-1: PodDisruptionBudget web allows no disruption now';
  const remove = sampleStep({ id: 'cluster/demo/machine/demo-md-0-bbbbb/remove', kind: 'RemoveMachine', machine: 'demo-md-0-bbbbb' });
  const removing = (
    seconds: number,
    waitingFor: string,
    { phase = 'drain', ...facts }: Partial<Omit<ClusterState, 'phase'>> & { readonly phase?: PhaseName } = {},
  ): Progress => ({
    at: at(seconds),
    state: sampleState({ phase: 'Provisioned', steps: [remove], ...facts }),
    steps: {
      [remove.id]: {
        phases: [{ name: phase, startedAt: at(0) }],
        activities: [{ name: 'drainNode', attempt: 1, heartbeat: { phase, waitingFor, evictionRefused: waitingFor === budget } }],
      },
    },
  });
  const waiting = (limitMs: number): Progress => {
    const cause = { type: 'drain', phase: 'drain', limitMs } as const;
    const longWait: DatedWait = {
      subject: 'demo-md-0-bbbbb',
      cause,
      since: at(0),
      reasons: [budget],
      ...(limitMs === 0 && { person: true }),
    };
    const operations = [
      sampleOperation({ id: remove.operation, phase: 'Superseded', supersededBy: 'demo-scale-3' }),
      sampleOperation({ id: 'demo-scale-3', verb: 'scale' }),
    ];
    return removing(600, budget, { steps: [{ ...remove, longWait }], operations });
  };
  const skip = 'slipway resume cluster demo --skip --machine demo-md-0-bbbbb';

  it("Slipway suggests --skip if a PodDisruptionBudget or a volume delays a Machine's removal longer than usual", () => {
    expect(commands(removing(5, budget))).toEqual([]);
    expect(commands(removing(15, budget))).toEqual([`${skip}   (skips the phase: drain)`]);
    expect(commands(removing(15, 'Pod shop/web-1 to end'))).toEqual([]);
    expect(commands(removing(40, 'Pod shop/web-1 to end'))).toEqual([`${skip}   (skips the phase: drain)`]);
    expect(commands(removing(40, 'pvc-1', { phase: 'volumes detached' }))).toEqual([`${skip}   (skips the phase: volumes detached)`]);
  });

  it.each([
    ['a drain', removing(40, budget)],
    ['volumes', removing(40, 'pvc-1', { phase: 'volumes detached' })],
    ['a drain beside a Blocked operation', removing(40, budget, { operations: [sampleOperation({ phase: 'Blocked' })] })],
  ])('for a waiting Machine removal, Slipway suggests a command that ends the wait: %s', async (_name, progress) => {
    const [command = ''] = commands(progress);
    expect(await tryCommand(progress.state, command, progress.at, progress.steps)).toMatch(/^(resumed|changed) resume$/);
  });

  it('a waiting Machine removal shows its deadline or, if it has none, sends a notification with a command that works', async () => {
    expect(allWaits(waiting(900_000))).toMatchObject([{ kind: 'Draining', until: at(900) }]);
    expect(currentNotices(waiting(900_000).state, at(600))).toEqual([]);
    const { state, steps } = waiting(0);
    expect(allWaits(waiting(0))).toMatchObject([{ kind: 'Draining', person: true }]);
    const [notice] = currentNotices(state, at(600));
    expect(await tryCommand(state, notice?.next?.[0] ?? '', at(600), steps)).toBe('resumed resume');
  });

  it('for a waiting Machine removal, Slipway suggests --skip only if the phase may be skipped', () => {
    expect(commands(removing(40, budget, { phase: 'etcd member' }))).toEqual([]);
    expect(commands(removing(40, budget, { operations: [sampleOperation({ phase: 'Blocked' })] }))).toHaveLength(1);
    expect(commands(removing(40, budget, { operations: [sampleOperation({ phase: 'Cancelling' })] }))).toEqual([]);
    const health = { lost: [], quorumLost: { message: 'etcd has lost its majority', since: at(20) } };
    expect(commands(removing(40, budget, { health })).join('\n')).not.toContain('--skip');
  });
});

describe('suggested commands when control-plane Machines are down', () => {
  const names = ['a', 'b', 'c'].map((suffix) => `demo-control-plane-${suffix}`);
  const held = {
    holdUps: [
      {
        subject: 'demo-control-plane',
        role: 'control-plane' as const,
        reasons: ['EtcdMemberHealthy: demo-control-plane-a: its etcd member does not answer'],
        since: at(60),
      },
    ],
  };
  const without = (lost: readonly string[], facts: Partial<ClusterState> = {}): Progress => ({
    at: at(360),
    steps: {},
    state: sampleState({
      phase: 'Provisioned',
      machines: names.map((name) => sampleMachine(name, 'Running')),
      operations: [sampleOperation({ id: 'demo-replace-2', verb: 'replace' })],
      health: { lost: lost.map((name): LostMachine & { since: number } => ({ name, state: 'stopped', since: at(60) })) },
      ...facts,
    }),
  });
  const replace = 'slipway delete machine demo-control-plane-a   (it does not run; a new Machine replaces it)';
  const recover =
    "slipway recover cluster/demo   (restores a survivor's data or the newest backup; use it if the machines cannot be started again)";

  it('Slipway suggests replacing a failed control plane if an operation is waiting for it, or if the cluster is idle', () => {
    expect(commands(without(['demo-control-plane-a'], held))).toEqual([replace]);
    expect(commands(without(['demo-control-plane-a']))).toEqual([]);
    expect(commands(without(['demo-control-plane-a'], { operations: [sampleOperation({ phase: 'Succeeded', endedAt: at(40) })] }))).toEqual(
      [replace],
    );
  });

  it('Slipway suggests no Machine replacement that would be refused or was requested already', () => {
    expect(commands(without(['demo-control-plane-a'], { ...held, operations: [sampleOperation()] }))).toEqual([]);
    const machines = names.map((name) => sampleMachine(name, 'Running', { deletion: { actor: 'ada@laptop', at: at(70) } }));
    expect(commands(without(['demo-control-plane-a'], { ...held, machines }))).toEqual([]);
  });

  it('Slipway suggests a recovery after etcd has lost its majority, unless one is running', () => {
    expect(commands(without(['demo-control-plane-a', 'demo-control-plane-b']))).toEqual([recover]);
    expect(commands(without([], { health: { lost: [], quorumLost: { message: 'etcd has lost its majority', since: at(60) } } }))).toEqual([
      recover,
    ]);
    expect(
      commands(without(['demo-control-plane-a', 'demo-control-plane-b'], { operations: [sampleOperation({ verb: 'recover' })] })),
    ).toEqual([]);
  });

  it.each([
    ['all Machines run', 0, 'stopped', false, 'get machines'],
    ['one Machine is gone', 1, 'absent', false, 'get machines'],
    ['it starts the Machines itself', 3, 'stopped', false, 'get machines'],
    ['a pause keeps it from starting them', 3, 'stopped', true, 'recover'],
    ['two Machines are gone', 2, 'absent', false, 'recover'],
  ] as const)('in the first minutes without a majority, Slipway suggests a recovery only if etcd cannot return: %s', (...row) => {
    const [, count, state, isPaused, verb] = row;
    const lost = names.slice(0, count).map((name) => ({ name, state, since: at(300) }));
    const health = { lost, quorumLost: { message: 'etcd has lost its majority', since: at(300) } };
    const progress = without([], { health, ...(isPaused && { paused: { actor: 'ada@laptop', at: at(0) } }) });
    expect(commands(progress)).toEqual([expect.stringMatching(`^slipway ${verb} `)]);
  });

  it("Slipway prefers starting stopped machines if no backup exists, and adds --key if it lacks the backup's encryption key", () => {
    const lost = without(['demo-control-plane-a', 'demo-control-plane-b']);
    const backups = (reason: string): Progress => ({ ...lost, backups: condition('BackupsHealthy', 'False', { reason, message: '' }) });
    expect(commands(backups('NoBackup'))).toEqual([
      'docker start demo-control-plane-a demo-control-plane-b   (there is no backup: the cluster restarts with the data on its machines)',
    ]);
    expect(commands(backups('NoKey'))).toEqual([expect.stringMatching(/^slipway recover cluster\/demo --key FILE /)]);
    expect(commands(backups('TooOld'))).toEqual([recover]);
  });

  it.each([
    ['one Machine still runs and the other two are gone', 'absent', 2, 'recover', 'started recover'],
    ['all Machines are gone', 'absent', 3, 'delete cluster', 'started delete'],
    ["the backups' encryption key is missing", 'stopped', 2, 'recover', 'started recover'],
  ] as const)('Slipway suggests a command that works without a usable backup if %s', async (_name, state, count, verb, result) => {
    const lost = without([], { health: { lost: names.slice(0, count).map((name) => ({ name, state, since: at(60) })) } });
    const backups = condition('BackupsHealthy', 'False', { reason: state === 'stopped' ? 'NoKey' : 'NoBackup', message: '' });
    const [command = ''] = commands({ ...lost, backups });
    expect(command).toMatch(new RegExp(`^slipway ${verb} `));
    expect(await tryCommand(lost.state, command, lost.at)).toBe(result);
  });
});
