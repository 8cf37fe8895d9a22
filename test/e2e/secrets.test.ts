import { randomBytes } from 'node:crypto';
import { appendFile, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { createCanaries, type Canaries } from './harness/canaries.ts';
import { collectSources } from './harness/collect-sources.ts';
import { readInside } from './harness/docker.ts';
import { expectSound } from './harness/expect-sound.ts';
import { clusterKeyMaterial, kubeconfigNeedles } from './harness/key-material.ts';
import { writeManifest } from './harness/manifest.ts';
import { note } from './harness/note.ts';
import { bootstrapSecrets, secretDocuments } from './harness/planted-secrets.ts';
import { sampleProcesses } from './harness/sample-processes.ts';
import { encodings, needle, search, source } from './harness/secret-search.ts';
import { openInstallationStore } from './harness/store.ts';
import { useInstallation } from './harness/use-installation.ts';
import { watchPending } from './harness/watch-pending.ts';

const installed = useInstallation('secrets');

test('no secret of a manifest and no key of a cluster is ever stored or printed in clear text', async () => {
  const installation = installed();
  const cluster = installation.clusterName('sec');
  const canaries = createCanaries();
  const control = `control${randomBytes(9).toString('hex')}`;
  const worker = Object.entries(bootstrapSecrets(canaries, 'worker')).map(([field, value]) => [`template.spec.${field}`, value]);
  const manifest = await writeManifest(installation, {
    cluster,
    spec: {
      KubeadmControlPlane: { kubeadmConfigSpec: bootstrapSecrets(canaries, 'control plane') },
      KubeadmConfigTemplate: Object.fromEntries(worker),
    },
  });
  await appendFile(manifest, secretDocuments(canaries, cluster));
  const processes = await sampleProcesses(installation);
  const pending = watchPending(await installation.temporal());

  await installation.succeed(['apply', '--yes', '-f', manifest, '--reason', control]);
  const { uid, machines } = await expectSound(installation, cluster);
  const [controlPlane = '', workerMachine = ''] = machines.map(({ name }) => name);
  note('the cluster is there; asking for what passes secrets on');
  expect(await installation.succeed(['ssh', workerMachine, '--', 'hostname'])).toContain(workerMachine);
  await installation.succeed(['logs', controlPlane, '--unit', 'containerd']);
  for (const format of ['json', 'yaml']) {
    await installation.succeed(['get', 'clusters', '-o', format]);
    await installation.succeed(['describe', 'cluster', cluster, '-o', format]);
  }
  await refuseManifests(canaries, cluster);
  await failWithSecrets(canaries, cluster);
  const seen = [
    ...(await collectSources(installation)),
    source('process list', await processes.stop()),
    source('pending activities', await pending.stop()),
  ];

  // Checks that the secrets reached the machines, because otherwise their absence from logs and histories would prove nothing.
  expect(await readInside(workerMachine, 'cat /etc/e2e/token /etc/e2e/from /etc/e2e/encoded /etc/e2e/after')).toMatch(/^(canary\w+){4}$/);
  expect(await readInside(controlPlane, 'getent shadow e2e-operator')).toMatch(/^e2e-operator:!\$6\$canary/);
  const used = [
    ...canaries.needles(),
    ...(await clusterKeyMaterial(installation, { uid, machineUids: await machineUids() })),
    ...kubeconfigNeedles('the issued kubeconfig', await readFile(join(installation.home.root, `${cluster}.kubeconfig`), 'utf8')),
    ...kubeconfigNeedles('the kubeconfig of the join', await readInside(workerMachine, 'cat /root/kept-discovery.conf')),
    needle(
      'the token that kubeadm init insists on',
      await readInside(controlPlane, "sed -n 's/.*token: //p' /var/lib/slipway/bootstrap/kubeadm.yaml"),
    ),
  ];
  note(`looking for ${used.length} secrets in ${seen.length} places, ${megabytes(seen)} MB`);
  expect(search(seen, used)).toEqual([]);

  expectControls();

  /** Checks that the search works: it finds public texts in every kind of place and in the encodings that occur there. */
  function expectControls(): void {
    const hits = search(seen, [
      needle('reason', control),
      needle('cluster', cluster),
      needle('Machine', workerMachine),
      needle('failed command', 'this command fails'),
    ]);
    expect(hits).toEqual(
      expect.arrayContaining([
        'reason as plain in histories, decoded',
        expect.stringMatching(/^reason as base64\+\d in histories$/),
        expect.stringMatching(/^reason as plain in database temporal\.db/),
        'reason as plain in process list',
        expect.stringMatching(/^cluster as plain in store data\/clusters/),
        'failed command as plain in log worker.log',
        'failed command as plain in histories, decoded',
        'failed command as plain in current details',
        'failed command as plain in output of apply --yes',
        expect.stringMatching(/^cluster as plain in container /),
        expect.stringMatching(/^Machine as plain in journal of /),
        'Machine as plain in output of describe cluster',
        'Machine as plain in pending activities',
      ]),
    );
  }

  async function machineUids(): Promise<readonly string[]> {
    const { store } = await openInstallationStore(installation);
    const keys = await store.list(`clusters/${uid}/secrets/host-keys/`);
    expect(keys).toHaveLength(machines.length);
    return keys.map((key) => key.split('/').at(-1) ?? '');
  }
});

/** Applies manifests with errors in fields that hold secrets, and in fields that Slipway does not support. */
async function refuseManifests(canaries: Canaries, cluster: string): Promise<void> {
  const installation = installed();
  const wrong = {
    files: [
      { path: '/etc/a', encoding: 'gzip', content: canaries.word('refused compressed file') },
      { path: '/etc/b', encoding: 'base64', content: canaries.sentence('refused base64 file') },
      { path: '/etc/c', permissions: '9', content: canaries.privateKey('refused private key') },
    ],
    users: [
      { name: 'root', passwd: canaries.passwordHash('refused password hash') },
      {
        name: 'other',
        passwd: canaries.word('refused plain password'),
        sshAuthorizedKeys: [canaries.privateKey('private key given as public')],
      },
    ],
    preKubeadmCommands: [`\0${canaries.word('refused command')}`],
    initConfiguration: {
      bootstrapTokens: [{ token: canaries.word('refused bootstrap token') }],
      certificateKey: canaries.word('refused certificate key'),
    },
    joinConfiguration: {
      discovery: {
        bootstrapToken: { token: canaries.word('refused discovery token') },
        tlsBootstrapToken: canaries.word('refused TLS token'),
      },
    },
  };
  const manifest = await writeManifest(installation, {
    cluster: `${cluster}-x`,
    spec: { KubeadmControlPlane: { kubeadmConfigSpec: wrong } },
  });
  const refused = await installation.run(['apply', '--yes', '-f', manifest]);
  expect(refused.code).toBe(10);
  expect(refused.stderr).toMatch(/passwd[\s\S]*bootstrapTokens|bootstrapTokens[\s\S]*passwd/);
  const broken = join(installation.home.root, 'broken.yaml');
  await writeFile(broken, `${await readFile(manifest, 'utf8')}\n  passwd: "${canaries.word('secret in broken YAML')}\n  }: [`);
  expect((await installation.run(['apply', '--yes', '-f', broken])).code).toBe(10);
}

/** Runs a preKubeadmCommand that prints secrets and fails, so that its output reaches errors, logs and workflow histories. */
async function failWithSecrets(canaries: Canaries, cluster: string): Promise<void> {
  const installation = installed();
  const failing = {
    ...bootstrapSecrets(canaries, 'failing'),
    preKubeadmCommands: [
      `echo "password: ${canaries.word('printed password')}"`,
      `echo ${canaries.word('printed word')}`,
      'cat /etc/e2e/token /etc/e2e/text /etc/e2e/from /etc/e2e/encoded /etc/e2e/tls.key',
      'echo this command fails >&2; exit 3',
    ],
  };
  const manifest = await writeManifest(installation, {
    cluster: `${cluster}-f`,
    workers: 0,
    spec: { KubeadmControlPlane: { kubeadmConfigSpec: failing } },
  });
  await appendFile(manifest, secretDocuments(canaries, `${cluster}-f`));
  const failed = await installation.run(['apply', '--yes', '-f', manifest, '--on-failure', 'retain']);
  expect([failed.code, failed.stderr]).toEqual([31, expect.stringContaining('this command fails')]);
  await installation.succeed(['describe', 'cluster', `${cluster}-f`]);
}

test('the search for leaked secrets finds a secret in each encoding, whatever text surrounds it', () => {
  const value = 'p@ss "wörd" 100% \\o/ a+b & c?';
  const wanted = needle('it', value);
  const texts = {
    plain: value,
    json: JSON.stringify({ nested: JSON.stringify({ value }) }),
    url: new URL(`http://host/?q=${encodeURIComponent(value)}`).href,
    form: new URLSearchParams({ q: value }).toString().replaceAll('%27', "'"),
    hex: Buffer.from(`xx${value}yy`).toString('hex'),
    ...Object.fromEntries(
      ['', 'x', 'xy', 'xyz'].flatMap((before) =>
        ['', 'z', 'zz'].map((after) => [`base64 ${before}/${after}`, Buffer.from(`${before}${value}${after}`).toString('base64')]),
      ),
    ),
    url64: Buffer.from(`?>${value}`).toString('base64url'),
  };
  const missed = Object.entries(texts).filter(([name, text]) => search([source(name, text)], [wanted]).length === 0);
  expect(missed.map(([name]) => name)).toEqual([]);
  expect(encodings(Buffer.from(value)).length).toBeGreaterThan(8);
  expect(search([source('other', 'nothing of it')], [wanted])).toEqual([]);
});

function megabytes(sources: readonly { readonly bytes: Buffer }[]): string {
  return (sources.reduce((sum, { bytes }) => sum + bytes.length, 0) / 1_000_000).toFixed(1);
}
