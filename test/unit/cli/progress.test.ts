import { describe, expect, it } from 'vitest';
import pc from 'picocolors';
import { describeMachineWork } from '../../../cli/follow/activity-text.ts';
import { describeChanges } from '../../../cli/follow/operation-lines.ts';
import { renderOperationTree } from '../../../cli/follow/operation-tree.ts';
import type { Progress } from '../../../client/follow/progress.ts';
import { ReminderLines, WaitLines } from '../../../cli/follow/wait-lines.ts';
import { paintLines } from '../../../cli/render/text.ts';
import type { PhaseRecord } from '../../../domain/state/step.ts';
import { at, creatingState, runningState, sampleMachine, sampleOperation, sampleState, sampleStep } from './support/sample-cluster.ts';

const plain = pc.createColors(false);
const golden = (name: string): string => `../../golden/cli/${name}.txt`;
const init = 'cluster/demo/machine/demo-control-plane-x2f9k/init';
const provision = 'cluster/demo/machine/demo-md-0-bbbbb/provision';

function creating(): Progress {
  return {
    at: at(12),
    state: creatingState(),
    steps: {
      [init]: {
        phases: [
          { name: 'images', startedAt: at(4), endedAt: at(5) },
          { name: 'kubeadm init', startedAt: at(5) },
        ],
        activities: [{ name: 'runKubeadm', attempt: 1, heartbeat: { phase: 'kubeadm init', lastLine: '[control-plane-check] Checking' } }],
      },
      [provision]: {
        phases: [{ name: 'machine', startedAt: at(2) }],
        activities: [{ name: 'ensureMachine', attempt: 3, lastFailure: 'connect ECONNREFUSED\nand more' }],
      },
    },
  };
}

function blocked(): Progress {
  const { steps, ...state } = creatingState();
  const message = 'kubeadm init ended with exit status 1\n[preflight] port 6443 is in use';
  const evidence = { at: `${init}: kubeadm init`, error: 'KubeadmFailedError', message, attempts: 3 };
  return {
    at: at(60),
    steps: {},
    state: {
      ...state,
      operations: [sampleOperation({ phase: 'Blocked', evidence })],
      steps: steps.map((step) =>
        step.id === init ? { ...step, state: 'Blocked', endedAt: at(50) } : { ...step, state: 'Done', endedAt: at(10) },
      ),
    },
  };
}

describe('the progress tree of an operation', () => {
  it.each([
    ['tree-creating', creating()],
    ['tree-blocked', blocked()],
    ['tree-running', { at: at(40), state: runningState(), steps: {} }],
    ['tree-nothing-yet', { at: at(1), state: sampleState({ infrastructureReady: false }), steps: {} }],
  ] satisfies readonly (readonly [string, Progress])[])('the progress tree matches the golden file %s', async (name, progress) => {
    await expect(`${paintLines(renderOperationTree(progress), plain)}\n`).toMatchFileSnapshot(golden(name));
  });

  it('the progress tree cuts every line to the width of the terminal', () => {
    const lines = paintLines(renderOperationTree(creating()), plain, 40).split('\n');
    expect(lines.every((line) => line.length <= 40)).toBe(true);
    expect(lines.some((line) => line.endsWith('…'))).toBe(true);
  });
});

describe('progress lines of an operation', () => {
  it('progress lines describe the whole state in the first output', async () => {
    await expect(`${describeChanges(undefined, creating()).join('\n')}\n`).toMatchFileSnapshot(golden('lines-first-look'));
  });

  it('progress lines describe only the changes after the first output', async () => {
    await expect(`${describeChanges(creating(), blocked()).join('\n')}\n`).toMatchFileSnapshot(golden('lines-blocked'));
    expect(describeChanges(creating(), { ...creating(), at: at(20) })).toEqual([]);
  });

  it('brief progress lines leave out starts, and keep retries and failures', () => {
    const nothingYet = { ...creating(), state: { ...creating().state, steps: [] }, steps: {} };
    const lines = [...describeChanges(nothingYet, creating(), { brief: true }), ...describeChanges(creating(), blocked(), { brief: true })];
    expect(lines).toMatchInlineSnapshot(`
      [
        "infrastructure: done after 1.2s",
        "demo-md-0-bbbbb provision: attempt 3: connect ECONNREFUSED",
        "demo-control-plane-x2f9k init: Blocked after 46.0s",
        "demo-md-0-bbbbb provision: done after 8.0s",
        "demo-create-1: Blocked: kubeadm init ended with exit status 1",
      ]
    `);
  });

  it('progress lines report a step as started again when it is retried after being Blocked', () => {
    const again: Progress = {
      at: at(70),
      state: sampleState({
        steps: [sampleStep({ id: init, kind: 'InitControlPlane', machine: 'demo-control-plane-x2f9k', generation: 2 })],
      }),
      steps: {},
    };
    expect(describeChanges(blocked(), again)).toEqual(['demo-control-plane-x2f9k init: started', 'demo-create-1: Running']);
  });
});

function draining(seconds: number, waitingFor: string, phases: readonly PhaseRecord[] = []): Progress {
  const step = sampleStep({ id: 'cluster/demo/machine/demo-md-0-bbbbb/remove', kind: 'RemoveMachine', machine: 'demo-md-0-bbbbb' });
  const activity = { name: 'drainNode', attempt: 1, heartbeat: { phase: 'drain', waitingFor, evictionRefused: true } };
  return { at: at(seconds), state: sampleState({ steps: [step] }), steps: { [step.id]: { phases, activities: [activity] } } };
}

describe("the CLI's progress for a Machine removal that an earlier operation has begun", () => {
  const progress = draining(5, 'Pod web-1: PodDisruptionBudget web');
  const later = {
    ...progress,
    state: {
      ...progress.state,
      machines: [sampleMachine('demo-md-0-bbbbb', 'Deleting')],
      operations: [sampleOperation({ id: 'demo-scale-2', verb: 'scale' })],
    },
  };

  it("an operation's progress also shows why a Machine removal that an earlier operation began is still waiting", () => {
    const wait = 'starting · waits for Pod web-1: PodDisruptionBudget web';
    expect(paintLines(renderOperationTree(later), plain)).toContain(`Deleting: ${wait}`);
    expect(describeChanges(undefined, later)).toEqual([`demo-md-0-bbbbb remove: ${wait}`, 'demo-scale-2: Running']);
  });

  it("an operation's progress omits a finished Machine removal of an earlier operation", () => {
    const steps = later.state.steps.map((step) => ({ ...step, state: 'Done' as const, endedAt: at(6) }));
    expect(describeChanges(undefined, { ...later, state: { ...later.state, steps } })).toEqual(['demo-scale-2: Running']);
  });
});

describe('describing the work on one Machine', () => {
  it('the progress shown for one Machine says why its removal is waiting, and leaves out other Machines', () => {
    const progress = draining(5, 'Pod web-1: PodDisruptionBudget web');
    expect(describeMachineWork('demo-md-0-bbbbb', progress)).toEqual(['remove: starting · waits for Pod web-1: PodDisruptionBudget web']);
    expect(describeMachineWork('demo-md-0-ccccc', progress)).toEqual([]);
  });
});

describe('progress lines about waiting steps', () => {
  it('without a terminal, the CLI prints what a step waits for after some seconds, and again if that changes', () => {
    const waits = new WaitLines();
    expect(waits.next(draining(0, 'Pod web-1: PodDisruptionBudget web'))).toEqual([]);
    expect(waits.next(draining(4, 'Pod web-1: PodDisruptionBudget web'))).toEqual([
      'demo-md-0-bbbbb remove: waits for Pod web-1: PodDisruptionBudget web',
    ]);
    expect(waits.next(draining(5, 'Pod web-1: PodDisruptionBudget web'))).toEqual([]);
    expect(waits.next(draining(6, 'Pod web-2: PodDisruptionBudget web'))).toEqual([]);
    expect(waits.next(draining(9, 'Pod web-2: PodDisruptionBudget web'))).toEqual([
      'demo-md-0-bbbbb remove: waits for Pod web-2: PodDisruptionBudget web',
    ]);
  });

  it.each([
    ['stays the same', () => 'no answer', [70, 250, 430]],
    ['differs at each poll', (seconds: number) => `no answer at ${seconds}`, [60, 240, 420]],
  ])('the log is not silent for minutes while the reason of a wait %s', (_name, reason, expected) => {
    const [waits, reminders] = [new WaitLines(), new ReminderLines()];
    const lines = Array.from({ length: 48 }, (_, poll) => poll * 10).flatMap((seconds) => {
      const holdUps = [{ subject: 'demo-control-plane', reasons: [reason(seconds)], since: at(0) }];
      const progress = { at: at(seconds), state: sampleState({ holdUps }), steps: {} };
      return reminders.next(progress, waits.next(progress).length > 0).map((line) => [seconds, line]);
    });
    expect(lines).toEqual(
      expected.map((seconds) => [seconds, `demo-create-1 is still Running: demo-control-plane: held up: ${reason(seconds)}`]),
    );
  });

  it('the log names the error of a phase that is retried for minutes', () => {
    const reminders = new ReminderLines();
    const phases = [{ name: 'uncordon', startedAt: at(0), trouble: 'no answer' }] as const;
    expect([0, 60].flatMap((seconds) => reminders.next(draining(seconds, '', phases), false))).toEqual([
      expect.stringContaining('tried again: no answer'),
    ]);
  });

  it('the log says why a step was postponed', () => {
    const before = draining(0, '');
    const steps = before.state.steps.map((step) => ({ ...step, state: 'Cancelled' as const, evidence: 'postponed: no leader' }));
    expect(describeChanges(before, { ...before, state: { ...before.state, steps } })).toEqual([
      expect.stringContaining('(postponed: no leader)'),
    ]);
  });

  it('the progress output suggests a command for a drain that is held up', () => {
    const waits = new WaitLines();
    expect(
      [20, 24].flatMap((seconds) =>
        waits.next(draining(seconds, 'Pod web-1: PodDisruptionBudget web', [{ name: 'drain', startedAt: at(0) }])),
      ),
    ).toEqual([
      'demo-md-0-bbbbb remove: waits for Pod web-1: PodDisruptionBudget web',
      'next for demo-md-0-bbbbb: npx slipway resume cluster demo --skip --machine demo-md-0-bbbbb   (skips the phase: drain)',
    ]);
  });

  it('the progress output says what holds an operation up, and who has paused the cluster', () => {
    const holdUps = [{ subject: 'demo-control-plane', reasons: ['waits for approval: slipway approve …'], since: at(0) }];
    const state = sampleState({ holdUps, paused: { actor: 'ada@laptop', at: at(0), reason: 'lunch' } });
    const held = (seconds: number): Progress => ({ at: at(seconds), state, steps: {} });
    const waits = new WaitLines();
    expect(waits.next(held(1))).toEqual([]);
    expect(waits.next(held(5))).toEqual([
      'demo-create-1: cluster paused by ada@laptop: lunch. To resume: slipway resume cluster demo',
      'demo-control-plane: held up: waits for approval: slipway approve …',
    ]);
    expect(waits.next(held(60))).toEqual([]);
  });
});
