import { expect, test } from 'vitest';
import { createKubeadmBootstrapper } from '../../../activities/kubeadm/bootstrapper.ts';
import { sshTarget } from '../../../activities/ssh/ssh-target.ts';
import { uploadKubeconfigPath } from '../../../domain/kubeadm/paths.ts';
import { acceptedCluster, machine } from '../../unit/domain/support/clusters.ts';
import { fakeRunner } from '../ssh/fake-runner.ts';

const target = sshTarget({ cluster: acceptedCluster({ controlPlanes: 1, workers: 0 }).identity, machine: machine('cp-1') });

/** Retries the upload of kubeadm's configuration on a Machine that has just got the admin kubeconfig again. Returns its files afterwards. */
async function retryUpload(answer: () => Promise<number>) {
  const files = new Set([uploadKubeconfigPath]);
  const runner = fakeRunner({
    // A Machine does not run a durable command again; it repeats the result.
    runDurable: async () => ({ exitCode: await answer(), stdout: '', stderr: '' }),
    async run(_target, script) {
      files.delete(script.replace('rm -f ', ''));
      return { exitCode: 0, stdout: '', stderr: '' };
    },
  });
  const command = { part: 'upload-config', version: 'v1.34.4', step: 1, generation: 1002 } as const;
  const options = { signal: new AbortController().signal, onOutput: () => undefined };
  await Promise.allSettled([createKubeadmBootstrapper(runner).runUpgrade(target, command, options)]);
  return [...files];
}

test.for([0, 1])('a retry of an upload that has already ended with exit code %i leaves no admin kubeconfig', async (exitCode) => {
  expect(await retryUpload(async () => exitCode)).toEqual([]);
});

test('an upload keeps its kubeconfig if the connection is lost, because kubeadm may still need it', async () => {
  expect(await retryUpload(() => Promise.reject(new Error('connection lost')))).toEqual([uploadKubeconfigPath]);
});
