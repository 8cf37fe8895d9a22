import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { KubeConfig } from '@kubernetes/client-node';
import { pack } from 'tar-stream';
import { makeScratch } from '../../../activities/backup/scratch.ts';
import { versions } from '../../../api/versions.mjs';
import { sampleObject, wholeParts } from '../../integration/backup/sample-backup.ts';
import { findFreePorts } from './free-ports.ts';
import { backupKeyOf } from '../../../activities/backup/backup-catalog.ts';
import { createBackupKey } from '../../../activities/backup/backup-key.ts';
import { createCertificateAuthority } from '../../../activities/pki/certificate-authority.ts';
import { makeBackupId } from '../../../domain/backup/backup-id.ts';
import { readPath } from '../../../activities/kubernetes/read-api.ts';
import { serverTools } from '../../../workers/backups.ts';
import { toolPath } from '../../../config/tool-paths.mjs';

const run = promisify(execFile);

export const encryptionWith = (...providers: readonly object[]): string =>
  JSON.stringify({
    apiVersion: 'apiserver.config.k8s.io/v1',
    kind: 'EncryptionConfiguration',
    resources: [{ resources: ['secrets'], providers }],
  });

export const newKey = () => ({ aescbc: { keys: [{ name: 'one', secret: randomBytes(32).toString('base64') }] } });

export type BareCluster = Awaited<ReturnType<typeof startBareCluster>>;

/** Starts etcd and an API server with their default settings on this host, as a person would. With `snapshot`, restores that file first. */
export async function startBareCluster({
  kubernetesVersion = versions.kubernetes,
  snapshot = '',
}: { kubernetesVersion?: string; snapshot?: string } = {}) {
  const [tools, scratch, token] = [serverTools(kubernetesVersion), await makeScratch(), randomBytes(16).toString('hex')];
  const [clientPort, peerPort, port] = await findFreePorts(3);
  const [cwd, etcd, encryption] = [scratch.folder, `http://127.0.0.1:${clientPort}`, encryptionWith(newKey())];
  const ca = await createCertificateAuthority({ commonName: 'localhost', now: Date.now() });
  const files = { encryption, key: ca.privateKeyPem, certificate: ca.certificatePem, tokens: `${token},admin,1,system:masters` };
  await Promise.all(Object.entries(files).map(([name, text]) => writeFile(join(cwd, name), text)));
  if (snapshot !== '') await run(tools.etcdutl, ['snapshot', 'restore', snapshot], { cwd });
  const urls = [`--listen-client-urls=${etcd}`, `--advertise-client-urls=${etcd}`, `--listen-peer-urls=http://127.0.0.1:${peerPort}`];
  const { signal } = new AbortController();
  await (await scratch.start('etcd', [tools.etcd, ...urls, '--max-txn-ops=1000'])).untilServing(() => fetch(`${etcd}/health`), 60, signal);
  const flags = {
    'etcd-servers': etcd,
    'etcd-prefix': '/own',
    'secure-port': port,
    'bind-address': '127.0.0.1',
    'advertise-address': '127.0.0.1',
    'endpoint-reconciler-type': 'none',
    'service-cluster-ip-range': '10.96.0.0/12',
    'authorization-mode': 'RBAC',
    'token-auth-file': 'tokens',
    'tls-cert-file': 'certificate',
    'tls-private-key-file': 'key',
    'service-account-issuer': 'https://bare.invalid',
    'service-account-key-file': 'key',
    'service-account-signing-key-file': 'key',
    'encryption-provider-config': 'encryption',
  };
  const command = Object.entries(flags).map(([name, value]) => `--${name}=${value}`);
  const server = await scratch.start('kube-apiserver', [tools['kube-apiserver'], ...command]);
  const config = new KubeConfig();
  config.loadFromClusterAndUser({ name: 'bare', server: `https://127.0.0.1:${port}`, skipTLSVerify: true }, { name: 'admin', token });
  await server.untilServing(() => readPath({ config, signal }, '/readyz'), 180, signal);
  await writeFile(join(cwd, 'kubeconfig'), config.exportConfig());

  const kubectl = async (...args: readonly string[]): Promise<string> =>
    (await run(toolPath('kubectl'), ['--kubeconfig=kubeconfig', '--cache-dir=cache', ...args], { cwd, maxBuffer: 2 ** 28 })).stdout;

  return {
    kubectl,
    token,
    snapshot: join(cwd, 'saved.db'),

    async apply(manifest: string | readonly object[]): Promise<string> {
      await writeFile(
        join(cwd, 'manifest'),
        typeof manifest === 'string' ? manifest : JSON.stringify({ apiVersion: 'v1', kind: 'List', items: manifest }),
      );
      return kubectl('apply', '-f', 'manifest');
    },

    /** Writes ConfigMaps straight into etcd, because the API server would take minutes. */
    async fill(namespace: string, count: number, text: (index: number) => string): Promise<void> {
      const atOnce = Math.min(500, Math.ceil(500_000 / text(0).length));
      for (let first = 0; first < count; first += atOnce) {
        const success = Array.from({ length: Math.min(atOnce, count - first) }, (_, index) => {
          const metadata = { namespace, name: `map-${first + index}` };
          const value = JSON.stringify({ apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { text: text(first + index) } });
          return { requestPut: { key: btoa(`/own/configmaps/${namespace}/${metadata.name}`), value: btoa(value) } };
        });
        const answer = await fetch(`${etcd}/v3/kv/txn`, { method: 'POST', body: JSON.stringify({ success }) });
        if (!answer.ok) throw new Error(await answer.text());
      }
    },

    raiseAlarm: () =>
      fetch(`${etcd}/v3/maintenance/alarm`, { method: 'POST', body: '{"action":"ACTIVATE","alarm":"NOSPACE","memberID":1}' }),

    /** Puts a backup into an installation's home, as one of another installation. Returns the arguments that open it. */
    async backUp(
      home: string,
      as: { encryption?: string; flags?: readonly string[]; kubernetesVersion?: string } = {},
    ): Promise<readonly string[]> {
      await run(tools.etcdctl, [`--endpoints=${etcd}`, 'snapshot', 'save', 'saved.db'], { cwd });
      const container = {
        command: ['kube-apiserver', ...command, '--encryption-provider-config=/mounted/keys.yaml', ...(as.flags ?? [])],
        volumeMounts: [{ name: 'keys', mountPath: '/mounted' }],
      };
      const pod = { spec: { containers: [container], volumes: [{ name: 'keys', hostPath: { path: '/etc/keys' } }] } };
      const archive = pack();
      archive.entry({ name: 'etc/kubernetes/manifests/kube-apiserver.yaml' }, JSON.stringify(pod));
      archive.entry({ name: 'etc/keys/keys.yaml' }, as.encryption ?? encryption);
      archive.finalize();
      const parts = { ...wholeParts(await readFile(join(cwd, 'saved.db'))), 'control-plane-files.tar': await buffer(archive) };
      const [key, id] = [createBackupKey(0), makeBackupId({ at: Date.now(), random: crypto.randomUUID() })];
      const [path, keyFile] = [join(home, 'backups', backupKeyOf({ name: 'demo', uid: 'uid-demo' }, id)), join(home, `${id}.json`)];
      await mkdir(dirname(path), { recursive: true });
      await writeFile(path, await sampleObject(key, parts, { id, kubernetesVersion: as.kubernetesVersion ?? kubernetesVersion }));
      await writeFile(keyFile, JSON.stringify({ kind: 'SlipwayBackupKeys', schemaVersion: 1, installation: 'test', keys: [key] }));
      return ['demo', id, '--key', keyFile];
    },

    [Symbol.asyncDispose]: () => scratch[Symbol.asyncDispose](),
  };
}

/** Returns the definition of a custom resource in the group example.test, which takes any fields. It is stored in its last version. */
export function definitionOf(kind: string, { served = ['v1'], ...more }: { served?: readonly string[]; conversion?: object } = {}) {
  const [plural, schema] = [
    `${kind.toLowerCase()}s`,
    { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } },
  ];
  const listed = served.map((name) => ({ name, served: true, storage: name === served.at(-1), schema }));
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `${plural}.example.test` },
    spec: { group: 'example.test', names: { kind, plural }, scope: 'Namespaced', versions: listed, ...more },
  };
}
