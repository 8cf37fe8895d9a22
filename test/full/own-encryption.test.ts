import { appendFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { stringify } from 'yaml';
import { encryptionConfigPath } from '../../domain/kubeadm/paths.ts';
import { readInside } from '../e2e/harness/docker.ts';
import { etcdctl, listSshSessions, signalInside } from '../e2e/harness/inside-machine.ts';
import { kubectlFor, type Kubectl } from '../e2e/harness/kubectl.ts';
import { writeManifest } from '../e2e/harness/manifest.ts';
import { until, untilTrue } from '../e2e/harness/until.ts';
import { useInstallation } from '../e2e/harness/use-installation.ts';
import { getMachines } from '../e2e/harness/views.ts';
import { aescbc, encryptionFile, identity } from '../encryption-fixture.ts';

// These tests run in order on one cluster. It starts with an EncryptionConfiguration of its own.
const installed = useInstallation('own-encryption');
const cluster = 'own';
let kubectl: Kubectl;

const names = async () => (await getMachines(installed(), cluster)).map(({ name }) => name);
const stored = async () => etcdctl((await names())[0] ?? '', 'get /registry/secrets/default/word --print-value-only');
const readWord = async () => atob(await kubectl('get', 'secret', 'word', '-o', 'jsonpath={.data.word}'));
const apply = (file: string, ...flags: readonly string[]) => installed().succeed(['apply', '-f', file, '--yes', ...flags]);

async function refusalOf(file: string): Promise<string> {
  const { code, stderr } = await installed().run(['apply', '-f', file, '--yes']);
  expect(code).not.toBe(0);
  return stderr.replaceAll(/\s+/g, ' ');
}

function ownKeys(...secrets: readonly object[]): Promise<string> {
  const folder = '/etc/kubernetes/enc';
  const KubeadmControlPlane = {
    'kubeadmConfigSpec.clusterConfiguration.apiServer.extraArgs': { 'encryption-provider-config': '/enc/enc.yaml' },
    'kubeadmConfigSpec.clusterConfiguration.apiServer.extraVolumes': [{ name: 'enc', hostPath: folder, mountPath: '/enc' }],
    'kubeadmConfigSpec.files': [{ path: `${folder}/enc.yaml`, content: encryptionFile({ secrets }) }],
  };
  return writeManifest(installed(), { cluster, workers: 0, spec: { KubeadmControlPlane } });
}

async function slipwaysKey(secretsKey: number, controlPlanes = 1): Promise<string> {
  const file = await writeManifest(installed(), { cluster, controlPlanes, workers: 0 });
  const spec = { clusterName: cluster, secretsEncryption: true, secretsKey };
  await appendFile(
    file,
    `---\n${stringify({ apiVersion: 'slipway.dev/v1alpha1', kind: 'ClusterSafeguards', metadata: { name: cluster }, spec })}`,
  );
  return file;
}

test("a cluster changes from its own encryption to Slipway's keys as advised, and each shortcut is refused", async () => {
  await apply(await ownKeys(aescbc('one'), identity));
  kubectl = await kubectlFor(installed(), cluster);
  await kubectl('create', 'secret', 'generic', 'word', '--from-literal=word=open-sesame');
  expect(await stored()).toMatch(/^k8s:enc:aescbc:v1:one:/);
  expect(await refusalOf(await slipwaysKey(0))).toContain('make identity the first provider');

  await apply(await ownKeys(identity, aescbc('one')));
  // These Secrets push "word" onto the second page of the look into etcd.
  const file = join(installed().home.root, 'secrets.json');
  const items = Array.from({ length: 510 }, (_, index) => ({ apiVersion: 'v1', kind: 'Secret', metadata: { name: `many-${index}` } }));
  await writeFile(file, JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
  await kubectl('create', '-f', file);
  expect(await refusalOf(await slipwaysKey(0))).toMatch(/etcd still has [1-9] of secrets stored with aescbc:v1:one/);

  // Retries, because kubectl fails if a bootstrap token is deleted between the two commands.
  await until('the Secrets to be rewritten', async () => {
    await writeFile(file, await kubectl('get', 'secrets', '--all-namespaces', '-o', 'json'));
    return kubectl('replace', '-f', file);
  });
  await apply(await slipwaysKey(0));
  expect(await readWord()).toBe('open-sesame');
});

test('after a rotation missed a control plane, going back lets no API server write with the key that this one lacks', async () => {
  await apply(await slipwaysKey(1));
  await apply(await slipwaysKey(1, 3));
  const [first = '', second = '', missed = ''] = await names();
  const filesOf = () => Promise.all([first, second].map((machine) => readInside(machine, `sed /secret:/d ${encryptionConfigPath}`)));
  await readInside(missed, 'systemctl stop ssh.service');
  await signalInside(missed, 'KILL', await listSshSessions(missed));

  const [, rotation = ''] =
    /operation (\S+) started/.exec((await installed().run(['apply', '-f', await slipwaysKey(2, 3), '--yes', '--detach'])).stderr) ?? [];
  await untilTrue('key 2 on two control planes', async () => (await filesOf()).every((file) => file.includes('key-20002')));
  await installed().succeed(['cancel', rotation]);
  const before = await filesOf();
  await apply(await slipwaysKey(1, 3), '--detach');
  await untilTrue('new files on two control planes', async () => (await filesOf()).every((file, index) => file !== before[index]));
  expect((await filesOf()).map((file) => /key-\d+/.exec(file)?.[0])).toEqual(['key-10001', 'key-10001']);

  await readInside(missed, 'systemctl start ssh.service');
  await apply(await slipwaysKey(1, 3));
  expect(await stored()).toMatch(/^k8s:enc:secretbox:v1:key-30001:/);
  expect(await readWord()).toBe('open-sesame');
});
