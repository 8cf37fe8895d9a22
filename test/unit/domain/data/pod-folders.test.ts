import { expect, test } from 'vitest';
import { foldersOf, type PodWithFolders } from '../../../../domain/data/pod-folders.ts';

const pod = (path: string, { readOnly = false, type = '', ...metadata } = {}): PodWithFolders => ({
  metadata: { namespace: 'shop', ...metadata },
  spec: {
    nodeName: 'node-1',
    containers: [{ volumeMounts: [{ name: 'v', readOnly }] }],
    volumes: [{ name: 'v', hostPath: { path, type } }],
  },
});
const ownedBy = (kind: string): PodWithFolders => ({ ...pod('/data'), metadata: { ownerReferences: [{ kind }] } });

test.each(['/data', '/var/lib/rook', '/library', '/mnt/disk', '/usr/local/pgsql'])('a Pod that writes to %s holds its Node', (path) => {
  expect(foldersOf(pod(path))).toEqual([{ nodes: ['node-1'], claims: [`hostPath ${path} of Namespace shop`] }]);
});

test.each<readonly [string, PodWithFolders]>([
  ['only reads', pod('/data', { readOnly: true })],
  ['mounts the root', pod('/')],
  ['mounts programs', pod('/usr/local/bin')],
  ['mounts logs', pod('/var/log/pods')],
  ['mounts a socket', pod('/srv/agent.sock', { type: 'Socket' })],
  ['belongs to a DaemonSet', ownedBy('DaemonSet')],
  ['is static', ownedBy('Node')],
  ['has finished', { ...pod('/data'), status: { phase: 'Succeeded' } }],
])('a Pod that %s holds nothing', (_why, each) => {
  expect(foldersOf(each)).toEqual([]);
});

test("a Pod's annotation gives its folders up", () => {
  const metadata = { annotations: { 'slipway.dev/allow-data-loss': 'true' } };
  expect(foldersOf({ ...pod('/cache'), metadata })).toMatchObject([{ scratch: true }]);
});
