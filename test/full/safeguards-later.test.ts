import { appendFile } from 'node:fs/promises';
import { setTimeout as delay } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { stringify } from 'yaml';
import { SAFEGUARD_NAMES } from '../../api/safeguards.ts';
import { etcdctl } from '../e2e/harness/inside-machine.ts';
import { expectSound } from '../e2e/harness/expect-sound.ts';
import { kubectlFor, type Kubectl } from '../e2e/harness/kubectl.ts';
import { writeManifest, type ManifestRequest } from '../e2e/harness/manifest.ts';
import { useInstallation } from '../e2e/harness/use-installation.ts';
import { getMachines } from '../e2e/harness/views.ts';

// These tests run in order on one cluster. It starts with all security safeguards off, like a cluster of an older Slipway release.
const installed = useInstallation('safeguards-later');
const cluster = 'later';
const limited = { KubeadmConfigTemplate: { 'template.spec.kubeletConfiguration': { podPidsLimit: 1024 } } };
const privileged = ['run', 'root', '--image=none', '--privileged', '--dry-run=server'];
let kubectl: Kubectl;

const all = (isOn: boolean) => Object.fromEntries(SAFEGUARD_NAMES.map((name) => [name, isOn]));
const names = async () => (await getMachines(installed(), cluster)).map(({ name }) => name);
const stored = async () => etcdctl((await names())[0] ?? '', 'get /registry/secrets/default/word --print-value-only');
const apply = (file: string) => installed().succeed(['apply', '-f', file, '--yes']);

/** Writes the cluster's manifest. It has no ClusterSafeguards unless `safeguards` is given. */
async function manifest(request: Omit<ManifestRequest, 'cluster'>, safeguards?: object): Promise<string> {
  const file = await writeManifest(installed(), { cluster, ...request });
  const own = { apiVersion: 'slipway.dev/v1alpha1', kind: 'ClusterSafeguards', metadata: { name: cluster } };
  if (safeguards !== undefined) await appendFile(file, `---\n${stringify({ ...own, spec: { clusterName: cluster, ...safeguards } })}`);
  return file;
}

test('adding a worker to a cluster created without security safeguards, such as Secret encryption, neither turns them on nor replaces Machines', async () => {
  await apply(await manifest({ workers: 0 }, all(false)));
  const before = await names();
  await apply(await manifest({ workers: 1 }));
  expect(await names()).toEqual([...before, expect.stringContaining('-md-0-')]);
  kubectl = await kubectlFor(installed(), cluster);
  await kubectl('create', 'secret', 'generic', 'word', '--from-literal=word=open-sesame');
  expect(await stored()).toContain('open-sesame');
  expect(await kubectl(...privileged)).toContain('created');
});

test('the plan for a changed kubelet limit shows the changed field, and replaces only the Machines of that pool', async () => {
  const [controlPlane = '', worker = ''] = await names();
  const { stdout } = await installed().run(['plan', '-f', await manifest({ spec: limited }), '-o', 'wide']);
  expect(stdout).toMatch(/podPidsLimit.*1024/);
  expect(stdout).toContain(worker);
  expect(stdout).not.toContain(controlPlane);
});

test('a manifest that turns on all security safeguards of an existing cluster replaces all Machines, and the safeguards take effect', async () => {
  const before = await names();
  await apply(await manifest({ spec: limited }, { ...all(true), secretsKey: 0 }));
  const [controlPlane = '', worker = ''] = (await expectSound(installed(), cluster)).machines.map(({ name }) => name);
  expect(before.filter((name) => [controlPlane, worker].includes(name))).toEqual([]);
  await expect(kubectl(...privileged)).rejects.toThrow(/violates PodSecurity/);
  expect(await kubectl('get', '--raw', `/api/v1/nodes/${worker}/proxy/configz`)).toContain('"podPidsLimit":1024');
  expect(await kubectl('get', 'daemonsets', '--all-namespaces', '-o', 'jsonpath={..image}')).toContain('kube-network-policies');
});

test('while Secret encryption is turned on for three API servers, each can still read the Secrets that the others write', async () => {
  await apply(await manifest({ controlPlanes: 3, spec: limited }));
  const before = await names();
  const ended = new AbortController();
  const applied = apply(await manifest({ controlPlanes: 3, spec: limited }, { secretsKey: 1 })).finally(() => ended.abort());
  // HAProxy spreads these requests over the API servers. Listing Secrets fails if a server cannot decrypt one that another has written.
  for (let count = 0; !ended.signal.aborted; count += 1) {
    await kubectl('create', 'secret', 'generic', `meanwhile-${count}`, '--from-literal=word=open-sesame');
    expect(await kubectl('get', 'secrets', '-o', 'name')).toContain('secret/word');
    await delay(2_000);
  }
  await applied;
  expect(await names()).toEqual(before);
  expect(await stored()).toMatch(/^k8s:enc:secretbox:v1:key-10001:/);
  expect(await etcdctl(before[0] ?? '', 'get /registry/secrets/ --prefix --print-value-only')).not.toContain('open-sesame');
});
