import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { KubeConfig } from '@kubernetes/client-node';
import type { Scratch } from '../backup/scratch.ts';
import type { ServerSettings } from './server-settings.ts';
import { createCertificateAuthority, createServiceAccountKeys } from '../pki/certificate-authority.ts';
import { etcdSocket } from '../backup/throwaway-etcd.ts';
import { readPath } from '../kubernetes/read-api.ts';
import { renderKubeconfig } from '../pki/kubeconfig.ts';
import { signClientCertificate } from '../pki/client-certificate.ts';

const reader = 'slipway:backup-reader';

/** The backup's own roles do not count, because ABAC is the only authorizer. k9s and `kubectl auth can-i` ask what they may do. */
const policy = [
  { readonly: true, apiGroup: '*', resource: '*', namespace: '*', nonResourcePath: '*' },
  ...['selfsubjectaccessreviews', 'selfsubjectrulesreviews'].map((resource) => ({ apiGroup: 'authorization.k8s.io', resource })),
].map((spec) =>
  JSON.stringify({ apiVersion: 'abac.authorization.kubernetes.io/v1beta1', kind: 'Policy', spec: { user: reader, ...spec } }),
);

/** Sends all calls of webhooks, aggregated APIs, kubelets and Pods to a socket that does not exist. */
const noEgress = {
  apiVersion: 'apiserver.k8s.io/v1beta1',
  kind: 'EgressSelectorConfiguration',
  egressSelections: ['cluster', 'controlplane'].map((name) => ({
    name,
    connection: { proxyProtocol: 'HTTPConnect', transport: { uds: { udsName: 'an-open-backup-calls-nothing' } } },
  })),
};

const fixedFlags = [
  `--etcd-servers=${etcdSocket}`,
  '--bind-address=127.0.0.1',
  '--advertise-address=127.0.0.1',
  '--endpoint-reconciler-type=none',
  '--anonymous-auth=false',
  '--authorization-mode=ABAC',
  '--service-account-issuer=https://backup.invalid',
  // The cache would hold every object in memory, and one that is unreadable would hide all of its kind.
  '--watch-cache=false',
  '--enable-priority-and-fairness=false',
  '--etcd-compaction-interval=0',
  '--etcd-count-metric-poll-period=0',
];

type Request = {
  readonly scratch: Scratch;
  readonly program: string;
  readonly settings: ServerSettings;
  /** Name of the cluster and the context in the kubeconfig. */
  readonly name: string;
  readonly signal: AbortSignal;
};

/** Starts an API server on the temporary etcd. It trusts none of the cluster's credentials, and the cluster none of its own. */
export async function startApiServer({ scratch, program, settings, name, signal }: Request) {
  const now = Date.now();
  const ca = await createCertificateAuthority({ commonName: 'localhost', now, validityDays: 2 });
  const client = await signClientCertificate({ ca, commonName: reader, organizations: [], now, notAfter: now + 24 * 3_600_000 });
  const accounts = createServiceAccountKeys();
  const files = Object.entries({
    ...settings.files,
    'client-ca-file': ca.certificatePem,
    'tls-cert-file': ca.certificatePem,
    'tls-private-key-file': ca.privateKeyPem,
    'service-account-key-file': accounts.publicKeyPem,
    'service-account-signing-key-file': accounts.privateKeyPem,
    'authorization-policy-file': policy.join('\n'),
    'egress-selector-config-file': JSON.stringify(noEgress),
  });
  await Promise.all(files.map(([flag, content]) => writeFile(join(scratch.folder, flag), content, { mode: 0o600 })));
  const port = await findFreePort();
  const flags = [...settings.flags, ...fixedFlags, `--secure-port=${port}`, ...files.map(([flag]) => `--${flag}=${flag}`)];
  const server = await scratch.start('kube-apiserver', [program, ...flags]);

  const names = { clusterName: name, contextName: name, userName: name, tlsServerName: 'localhost' };
  const kubeconfig = renderKubeconfig({ ...client, ...names, server: `https://127.0.0.1:${port}`, caPem: ca.certificatePem });
  const config = new KubeConfig();
  config.loadFromString(kubeconfig);
  // The informers never sync if a Secret cannot be decrypted, but all else can then be read.
  await server.untilServing((limit) => readPath({ config, signal: limit }, '/readyz?exclude=informer-sync'), 180, signal);
  return { kubeconfig, config, port, requireRunning: () => server.requireRunning() };
}

async function findFreePort(): Promise<number> {
  await using server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const address = server.address();
  return typeof address === 'object' && address !== null ? address.port : 0;
}
