import { MockActivityEnvironment } from '@temporalio/testing';
import { expect, test } from 'vitest';
import { createRecoveryActivities } from '../../../activities/entry/recovery-activities.ts';
import type { CommandResult, SshTarget } from '../../../activities/seams/command-runner.ts';
import { SshConnectionLostError, SshUnreachableError } from '../../../activities/ssh/errors.ts';
import { machine, allocation } from '../../unit/domain/support/clusters.ts';

const notAsked = async (): Promise<never> => Promise.reject(new Error('nobody asks for this'));
const cluster = { installation: 'i', name: 'demo', uid: 'u' };

/** Runs one attempt of the activity that stops an old control plane during a recovery. `answer` fakes the Machine's response. */
function stop(attempt: number, answer: (target: SshTarget) => Promise<CommandResult>, retries = 0): Promise<unknown> {
  const activities = createRecoveryActivities({
    catalog: { open: notAsked },
    keys: { list: notAsked },
    snapshots: { deliver: notAsked },
    bootstrapper: { stopControlPlane: answer },
    maintenance: { deleteNode: notAsked, listPods: notAsked, deletePod: notAsked, cordon: notAsked, uncordon: notAsked },
    workload: { listNodes: notAsked, readNodes: notAsked, listComponents: notAsked, moveEndpoint: notAsked, isServing: notAsked },
  });
  return new MockActivityEnvironment({ attempt }).run(() =>
    activities.stopControlPlane({ cluster, allocation, machine: machine('cp-1', 'Running'), retries }),
  );
}

const ended = (exitCode: number) => async (): Promise<CommandResult> => ({ exitCode, stdout: '', stderr: 'etcd is still there' });
const lost = async (target: SshTarget): Promise<CommandResult> =>
  Promise.reject(new SshConnectionLostError({ target, reason: 'reset', outcome: 'unknown' }));
const gone = async (target: SshTarget): Promise<CommandResult> => Promise.reject(new SshUnreachableError(target, new Error('refused')));

test('during a recovery, stopping an old control plane reports success if the stop command succeeds', async () => {
  await expect(stop(1, ended(0))).resolves.toEqual({ stopped: true });
});

test('stopping an old control plane on a reachable Machine is tried only three times, so that it cannot hold up a recovery', async () => {
  for (const attempt of [1, 2]) {
    await expect(stop(attempt, ended(1))).rejects.toMatchObject({
      name: 'ControlPlaneRunsOnError',
      message: expect.stringContaining('etcd is still there'),
    });
    await expect(stop(attempt, lost)).rejects.toMatchObject({ name: 'SshConnectionLostError' });
  }
  await expect(stop(3, ended(1))).resolves.toEqual({ stopped: false });
  await expect(stop(3, lost)).resolves.toEqual({ stopped: false });
  await expect(stop(1, lost, 2)).resolves.toEqual({ stopped: false });
});

test('stopping an old control plane tries an unreachable Machine only once', async () => {
  await expect(stop(1, gone)).resolves.toEqual({ stopped: false });
});
