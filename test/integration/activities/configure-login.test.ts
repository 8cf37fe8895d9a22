import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { stringify } from 'yaml';
import { configureLogin } from '../../../activities/kubeadm/configure-login.ts';
import { sshTarget } from '../../../activities/ssh/ssh-target.ts';
import { OIDC_DEFAULTS } from '../../../api/oidc-login.ts';
import { scratchOfTest } from '../../scratch.ts';
import { acceptedCluster, machine } from '../../unit/domain/support/clusters.ts';
import { fakeRunner } from '../ssh/fake-runner.ts';

const target = sshTarget({ cluster: acceptedCluster({ controlPlanes: 1, workers: 0 }).identity, machine: machine('cp-1') });
const oidc = { ...OIDC_DEFAULTS, issuerURL: 'https://login.example.com', clientID: 'kubernetes' };
const podFile = 'manifests/kube-apiserver.yaml';

/** Runs the Machine's scripts in a scratch folder. `configure` takes the outcome of each wait for the API server, in order. */
function machineWith(...flags: readonly string[]) {
  const root = scratchOfTest();
  const local = (text: string) => text.replaceAll(/\/etc\/kubernetes|\/var\/log/g, root);
  for (const folder of ['manifests', 'pki']) mkdirSync(`${root}/${folder}`);
  const pod = stringify({ spec: { containers: [{ command: ['kube-apiserver', ...flags] }] } });
  writeFileSync(`${root}/${podFile}`, pod);
  const written: string[] = [];
  const configure = (...waits: ('loaded' | 'refused' | 'interrupted')[]) => {
    const runner = fakeRunner({
      async run(_target, script) {
        if (!script.includes('/metrics')) {
          return { exitCode: 0, stdout: execFileSync('sh', ['-c', local(script)], { encoding: 'utf8', stdio: 'pipe' }), stderr: '' };
        }
        const outcome = waits.shift();
        if (outcome === 'interrupted') throw new Error('connection lost');
        return { exitCode: outcome === 'loaded' ? 0 : 1, stdout: '', stderr: '' };
      },
      async writeFiles(_target, files) {
        for (const { path, content } of files) writeFileSync(local(path), content);
        written.push(...files.map(({ path }) => path));
      },
    });
    return configureLogin(runner, target, { oidc, version: 'v1.34.4', server: 'https://192.0.2.1:6443' }, new AbortController().signal);
  };
  return { pod, configure, written, read: (file: string) => readFileSync(`${root}/${file}`, 'utf8') };
}

test('an API server that does not start with the flag gets its earlier manifest back, also after an interruption', async () => {
  const { pod, configure, read } = machineWith();
  await expect(configure('interrupted')).rejects.toThrow('connection lost');
  expect(read(podFile)).toContain('--authentication-config=');
  await expect(configure('refused')).rejects.toThrow('has not accepted');
  expect(read(podFile)).toBe(pod);
});

test("a retry does not write the Pod's manifest again, and a refused provider is taken out of the file", async () => {
  const { configure, written, read } = machineWith();
  await expect(configure('interrupted')).rejects.toThrow('connection lost');
  await expect(configure('loaded', 'interrupted')).rejects.toThrow('connection lost');
  await expect(configure('refused')).rejects.toThrow('has not accepted');
  expect(read('pki/authentication.yaml')).toContain('jwt: []');
  expect(written.filter((path) => path.endsWith(podFile))).toHaveLength(1);
});

test('an API server with OIDC flags of its own is left alone', async () => {
  const { pod, configure, read } = machineWith('--oidc-issuer-url=https://own.example.com');
  expect(await configure()).toContain('has its own --oidc-issuer-url');
  expect(read(podFile)).toBe(pod);
});
