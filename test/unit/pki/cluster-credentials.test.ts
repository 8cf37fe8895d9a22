import { X509Certificate } from 'node:crypto';
import { KubeConfig } from '@kubernetes/client-node';
import { expect, test } from 'vitest';
import { CertificateLifetimeError } from '../../../activities/pki/client-certificate.ts';
import { createCredentials } from '../../../activities/pki/cluster-credentials.ts';
import { createClusterPki } from '../../../activities/pki/cluster-pki.ts';
import { callTlsServer, startTlsServer } from './tls-server.ts';

const MINUTE = 60 * 1000;
const NOW = Date.now();

async function openCredentials() {
  const pki = await createClusterPki(NOW);
  const asked: string[] = [];
  const loadPki = async (uid: string) => {
    asked.push(uid);
    return pki;
  };
  return { pki, asked, credentials: createCredentials({ secrets: { loadPki }, now: () => NOW }) };
}

function read(kubeconfig: string) {
  const config = new KubeConfig();
  config.loadFromString(kubeconfig);
  const [user, cluster] = [config.getCurrentUser(), config.getCurrentCluster()];
  const cert = decode(user?.certData);
  return {
    context: config.getCurrentContext(),
    server: cluster?.server,
    tlsServerName: cluster?.tlsServerName,
    ca: decode(cluster?.caData),
    client: { cert, key: decode(user?.keyData) },
    validToDate: new X509Certificate(cert).validToDate,
    subject: new X509Certificate(cert).toLegacyObject().subject,
  };
}

function decode(data: string | undefined): string {
  return Buffer.from(data ?? '', 'base64').toString('utf8');
}

/** Rounds down to whole seconds, because a certificate has no milliseconds. */
function wholeSecond(time: number): Date {
  return new Date(Math.floor(time / 1000) * 1000);
}

test("an administrator is in kubeadm's group cluster-admins, and never in system:masters", async () => {
  const { credentials, pki, asked } = await openCredentials();
  const access = { server: 'https://127.0.0.1:36001', clusterName: 'demo', ttlHours: 8 };
  const admin = read(await credentials.adminKubeconfig('uid-1', access));
  expect(asked).toEqual(['uid-1']);
  expect(admin).toMatchObject({ context: 'kubernetes-admin@demo', server: access.server, ca: pki.ca.certificatePem });
  expect(admin.tlsServerName).toBeUndefined();
  expect(admin.validToDate).toEqual(wholeSecond(NOW + 8 * 60 * MINUTE));
  expect(admin.subject).toEqual({ CN: 'kubernetes-admin', O: 'kubeadm:cluster-admins' });
  const named = read(await credentials.adminKubeconfig('uid-1', { ...access, tlsServerName: 'kubernetes' }));
  expect(named.tlsServerName).toBe('kubernetes');
});

test('a kubeconfig never outlives its certificate authority: the default lifetime is shortened, and a longer request is refused', async () => {
  const { credentials, pki } = await openCredentials();
  const access = {
    server: 'https://127.0.0.1:36001',
    entry: { cluster: 'c', context: 'c', user: 'c' },
    extension: {},
    identity: { user: 'ada', groups: [] },
  };
  const century = 100 * 365 * 24 * 60 * MINUTE;
  const clamped = read((await credentials.personKubeconfig('uid-1', { ...access, lifetime: { atMostMs: century } })).text);
  expect(clamped.validToDate).toEqual(new X509Certificate(pki.ca.certificatePem).validToDate);
  await expect(credentials.personKubeconfig('uid-1', { ...access, lifetime: { ttlMs: century } })).rejects.toThrow(
    CertificateLifetimeError,
  );
});

test('a joining Machine gets credentials of its own Node that expire after minutes', async () => {
  const { credentials } = await openCredentials();
  const server = 'https://172.30.4.2:6443';
  const bootstrap = read(await credentials.bootstrapKubeconfig('uid-1', { server, node: 'w-1', ttlMinutes: 15 }));
  expect(bootstrap).toMatchObject({ context: 'system:node:w-1@kubernetes', server });
  expect(bootstrap.validToDate).toEqual(wholeSecond(NOW + 15 * MINUTE));
  expect(bootstrap.subject).toEqual({
    CN: 'system:node:w-1',
    O: 'system:nodes',
  });
});

test("the cluster's API server accepts the credentials of an administrator and of a joining Machine", async () => {
  const { credentials, pki } = await openCredentials();
  const { port } = await startTlsServer(pki.ca);
  const server = `https://127.0.0.1:${port}`;
  const kubeconfigs = [
    await credentials.adminKubeconfig('uid-1', { server, clusterName: 'demo', ttlHours: 1 }),
    await credentials.bootstrapKubeconfig('uid-1', { server, node: 'w-1', ttlMinutes: 1 }),
  ];
  const answers: unknown[] = [];
  for (const kubeconfig of kubeconfigs) {
    const { ca, client } = read(kubeconfig);
    answers.push(await callTlsServer({ port, ca, client }));
  }
  expect(answers).toMatchObject([
    { refusal: null, subject: { CN: 'kubernetes-admin' } },
    { refusal: null, subject: { CN: 'system:node:w-1' } },
  ]);
});

test('each kubeconfig has a key of its own', async () => {
  const { credentials } = await openCredentials();
  const access = { server: 'https://172.30.4.2:6443', node: 'w-1', ttlMinutes: 15 };
  const one = read(await credentials.bootstrapKubeconfig('uid-1', access));
  const other = read(await credentials.bootstrapKubeconfig('uid-1', access));
  expect(one.client.key).not.toBe(other.client.key);
});

test.each([0, -1, Number.NaN])("refuses a lifetime of %d for a cluster's credentials", async (ttl) => {
  const { credentials } = await openCredentials();
  const server = 'https://172.30.4.2:6443';
  await expect(credentials.bootstrapKubeconfig('uid-1', { server, node: 'w-1', ttlMinutes: ttl })).rejects.toThrow(
    CertificateLifetimeError,
  );
  await expect(credentials.adminKubeconfig('uid-1', { server, clusterName: 'demo', ttlHours: ttl })).rejects.toThrow(
    CertificateLifetimeError,
  );
});
