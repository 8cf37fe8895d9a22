import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { userFiles } from '../../../activities/kubeadm/bootstrap-files.ts';
import type { DesiredCluster } from '../../../api/desired-cluster.ts';
import { parseManifest } from '../../../api/read/parse-manifest.ts';
import { mapSecrets } from '../../../api/secrets/map-secrets.ts';
import { clusterOf } from '../api/support/parse-good.ts';
import { set } from '../api/support/small-manifest.ts';
import { machine } from '../domain/support/clusters.ts';

/** Returns a sample cluster whose secrets are replaced with references, and a function that resolves those references. */
function admitted(): { readonly desired: DesiredCluster; readonly resolve: (ref: string) => Promise<string> } {
  const parsed = parseManifest(readFileSync(new URL('../../../examples/every-option.yaml', import.meta.url), 'utf8'));
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  const values = new Map<string, string>();
  const desired = mapSecrets(parsed.cluster, (value, path) => {
    values.set(path, 'plain' in value ? value.plain : '');
    return { ref: path };
  });
  return { desired, resolve: async (ref) => values.get(ref) ?? `no such reference: ${ref}` };
}

const { desired, resolve } = admitted();
const worker = machine('w-1', 'Provisioned', { owner: 'every-option-md-0' });
const controlPlane = machine('cp-1', 'Provisioned', { owner: 'every-option-control-plane' });

test("a worker Machine gets the manifest's boot commands with their systemd unit, one set-up script, and its files", async () => {
  const files = await userFiles({ desired, machine: worker, resolve });
  expect(files.map(({ path, mode }) => `${mode} ${path}`)).toEqual([
    '0700 /var/lib/slipway/bootstrap/boot.sh',
    '0644 /etc/systemd/system/slipway-boot-commands.service',
    '0700 /var/lib/slipway/bootstrap/users.sh',
    '0644 /etc/example/packed.conf',
  ]);
  const [boot, , setUp, packed] = files.map(({ content }) => String(content));
  expect(boot).toBe('mkdir -p /run/every-option\n');
  expect(packed).toBe('packed\n');
  // Boot commands run first, as in cloud-init. User accounts are created last, because their home folders may be on a mount.
  const order = ['slipway-boot-commands.service', 'mount ', 'useradd'].map((word) => setUp?.indexOf(word) ?? -1);
  expect(order).toEqual(order.toSorted((a, b) => a - b));
  expect(order.every((place) => place >= 0)).toBe(true);
});

test('a control plane without commands in its manifest gets the content of Secrets as files, and no script', async () => {
  const files = await userFiles({ desired, machine: controlPlane, resolve });
  expect(files.map(({ path }) => path)).toEqual([
    '/etc/kubernetes/encryption/config.yaml',
    '/etc/kubernetes/patches/kube-scheduler+merge.yaml',
  ]);
  expect(String(files[0]?.content)).toContain('kind: EncryptionConfiguration');
});

test('binary files reach the Machine unchanged', async () => {
  const file = { path: '/etc/a', owner: 'root:root', permissions: '0755', append: false, binary: true as const, content: { ref: 'bytes' } };
  const binary = { ...desired, controlPlane: { ...desired.controlPlane, bootstrap: { ...desired.controlPlane.bootstrap, files: [file] } } };
  const [written] = await userFiles({
    desired: binary,
    machine: controlPlane,
    resolve: async () => Buffer.from([0xff, 0xfe, 0]).toString('base64'),
  });
  expect(written?.content).toEqual(Buffer.from([0xff, 0xfe, 0]));
});

test("cloud-init's variables for the host name become the Machine's name, except in an encoded file, and other braces stay", async () => {
  const text = "echo {{ ds.meta_data.hostname }} {{v1.local_hostname}} {{ local_hostname.split('.')[0] }} {{ .State.Pid }}";
  const files = [
    { path: '/etc/plain', content: text },
    { path: '/etc/encoded', content: btoa(text), encoding: 'base64' },
  ];
  const spec = { files, bootCommands: [text], preKubeadmCommands: [text], postKubeadmCommands: [text] };
  const cluster = mapSecrets(clusterOf(set('KubeadmConfigTemplate', 'spec.template.spec', spec)), (value) => ({
    ref: 'plain' in value ? value.plain : '',
  }));
  const written = await userFiles({
    desired: cluster,
    machine: machine('w-1', 'Provisioned', { owner: 'demo-md' }),
    resolve: async (ref) => ref,
  });
  const having = (part: string) =>
    written.filter(({ content }) => String(content).includes(part)).map(({ path }) => path.split('/').at(-1));
  expect(having('echo w-1 w-1 w-1 {{ .State.Pid }}')).toEqual(['boot.sh', 'pre-kubeadm.sh', 'post-kubeadm.sh', 'plain']);
  expect(having(text)).toEqual(['encoded']);
});
