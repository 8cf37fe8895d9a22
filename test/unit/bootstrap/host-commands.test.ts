import { expect, test } from 'vitest';
import { createKubeadmBootstrapper } from '../../../activities/kubeadm/bootstrapper.ts';
import type { CommandResult, CommandRunner } from '../../../activities/seams/command-runner.ts';
import { fakeRunner } from '../../integration/ssh/fake-runner.ts';

const target = { clusterUid: 'uid', machine: 'w-1', machineUid: 'uid-w-1', host: '192.0.2.1', port: 22, user: 'root' };
const options = { signal: new AbortController().signal, onOutput: () => undefined };

/** Returns a kubeadm bootstrapper whose SSH commands all return `result`, and a list that records the names of its durable commands. */
function answering(result: Partial<CommandResult>) {
  const operations: string[] = [];
  const run = async (): Promise<CommandResult> => ({ exitCode: 0, stdout: '', stderr: '', ...result });
  const runDurable: CommandRunner['runDurable'] = (_target, { operation }) => {
    operations.push(operation);
    return run();
  };
  return { bootstrapper: createKubeadmBootstrapper(fakeRunner({ run, runDurable })), operations };
}

test("a new step restarts a host's services again, but a retry of the same step does not", async () => {
  const { bootstrapper, operations } = answering({});
  for (const generation of [7001, 7002, 9001]) await bootstrapper.restartServices(target, generation, options.signal);
  expect(operations).toEqual(['restart-services-7', 'restart-services-7', 'restart-services-9']);
});

test.each([
  ['no packages', 'Hit:1 http://mirror bookworm InRelease\nslipway-packages= \n', { packages: [], needsReboot: false }],
  [
    'two packages and a required reboot',
    'slipway-packages=runc libc6:i386 \nslipway-reboot=yes\n',
    { packages: ['runc', 'libc6:i386'], needsReboot: true },
  ],
])("the output of a host's update check is parsed when it lists %s", async (_what, stdout, updates) => {
  expect(await answering({ stdout }).bootstrapper.findUpdates(target, options.signal)).toEqual(updates);
});

test.each([
  [78, 'NoPackageSourcesError'],
  [100, 'CommandFailedError'],
])("a host's check for package updates that exits with code %i fails with %s", async (exitCode, name) => {
  await expect(answering({ exitCode }).bootstrapper.findUpdates(target, options.signal)).rejects.toMatchObject({ name });
});

test("the error of a failed package installation has apt's last output in its first line", async () => {
  const { bootstrapper } = answering({ exitCode: 100, stderr: 'Errors were encountered:\n runc\nE: dpkg returned an error code (1)\n' });
  await expect(bootstrapper.installUpdates(target, { step: 7, generation: 7001 }, options)).rejects.toThrow(
    /^installing updates on Machine w-1 failed with exit code 100: E: dpkg returned an error code \(1\)\n[^]* runc\n/,
  );
});
