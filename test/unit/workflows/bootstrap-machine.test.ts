import { ActivityFailure, ApplicationFailure, RetryState } from '@temporalio/common';
import { expect, test } from 'vitest';
import type { StepRun, StepActivities } from '../../../workflows/steps/perform-step.ts';
import { bootstrapMachine } from '../../../workflows/steps/bootstrap-machine.ts';
import type { OnNewMachine } from '../../../workflows/steps/step-context.ts';
import { acceptedCluster, machine, allocation } from '../domain/support/clusters.ts';

const { identity, desired } = acceptedCluster();
const input = (joining: ReturnType<typeof machine>): OnNewMachine => ({
  stepId: 'a',
  generation: 1,
  identity,
  host: 'local',
  desired,
  allocation,
  machine: joining.name,
  machines: [joining],
  again: false,
  skipped: [],
  imagesFrom: [],
  isReused: false,
});

const failed = (message: string): ActivityFailure =>
  new ActivityFailure(
    'failed',
    'runKubeadm',
    '1',
    RetryState.MAXIMUM_ATTEMPTS_REACHED,
    'worker',
    ApplicationFailure.create({ type: 'KubeadmFailedError', message }),
  );

/** Runs a bootstrap step in which each kubeadm attempt fails with the next of `failures`. Returns the activities it called, in order. */
function stepThat(failures: readonly string[], reset: unknown) {
  const done: string[] = [];
  const answers: Readonly<Record<string, () => unknown>> = {
    resetMachine: () => reset,
    runKubeadm: () => {
      const message = failures[done.filter((name) => name === 'runKubeadm').length - 1];
      if (message !== undefined) throw failed(message);
      return undefined;
    },
  };
  const act = (name: string) => async () => {
    done.push(name);
    return answers[name]?.();
  };
  const profile = new Proxy({}, { get: (_target, name) => act(String(name)) });
  const activities: StepActivities = Object.assign(Object.create(null), {
    quick: profile,
    wait: profile,
    remote: profile,
    kubeadm: profile,
    records: profile,
    facts: profile,
  });
  const run: StepRun<'add-on images'> = {
    isOneActivity: false,
    phase: async (_name, work) => work(activities, 0, 0),
    skippable: async (_name, work) => work(activities, 0, 0),
    gaveUp: () => undefined,
    warn: () => undefined,
    timesInterrupted: () => 0,
    tried: () => undefined,
    reached: async () => undefined,
    joined: async () => undefined,
  };
  return { done, run };
}

const before = { undone: false, failed: 'before' };
const madeAgain = ['deleteMachine', 'ensureMachine', 'waitForSsh'];

test.each([
  [
    'if a command before kubeadm fails once, the next attempt continues at that command',
    ['no network'],
    before,
    'join-worker',
    ['runKubeadm', 'resetMachine', 'runKubeadm'],
  ],
  [
    "if a command before kubeadm fails twice, the worker's machine is recreated for the last attempt",
    ['no network', 'File exists'],
    before,
    'join-worker',
    ['runKubeadm', 'resetMachine', 'runKubeadm', 'resetMachine', ...madeAgain, 'runKubeadm'],
  ],
  [
    'if a command before kubeadm init fails twice, the first control plane gets a new machine for the last attempt',
    ['a', 'b'],
    before,
    'init',
    ['runKubeadm', 'resetMachine', 'runKubeadm', 'resetMachine', ...madeAgain, 'runKubeadm'],
  ],
  [
    'if a command before kubeadm fails twice during a restore, the machine is not recreated, because it holds the backup',
    ['a', 'b'],
    before,
    'restore',
    ['runKubeadm', 'resetMachine', 'runKubeadm', 'resetMachine', 'runKubeadm'],
  ],
  [
    "a failed command after kubeadm does not undo kubeadm's work",
    ['a', 'b'],
    { undone: false, failed: 'after' },
    'join-worker',
    ['runKubeadm', 'resetMachine', 'runKubeadm', 'resetMachine', 'runKubeadm'],
  ],
  [
    'if kubeadm itself fails, the machine is reset before the retry',
    ['a', 'b'],
    undefined,
    'join-worker',
    ['runKubeadm', 'resetMachine', 'deleteNode', 'runKubeadm', 'resetMachine', 'deleteNode', 'runKubeadm'],
  ],
] as const)('%s', async (_what, failures, reset, bootstrap, expected) => {
  const { done, run } = stepThat(failures, reset);
  await bootstrapMachine(input(machine(bootstrap === 'join-worker' ? 'w-1' : 'cp-1', 'Provisioned')), run, bootstrap);
  expect(done).toEqual(expected);
});
