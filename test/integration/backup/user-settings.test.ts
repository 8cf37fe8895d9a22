import { machine } from '../../unit/domain/support/clusters.ts';
import { expect, test } from 'vitest';
import { collectState, encodeContents } from '../../../activities/backup/collect-contents.ts';
import { backupManifest } from '../../../stored/schemas/backup.ts';
import type { ClusterRecord } from '../../../stored/cluster-record.ts';
import { describeSample, sampleParts, sampleSecrets } from './sample-backup.ts';

const { manifest } = describeSample(sampleParts(10));

/** Returns the store's record of the cluster that the sample backup was taken from. */
const recordWith = (standing: ClusterRecord['standing'], machines: ClusterRecord['machines'] = []): ClusterRecord => ({
  version: manifest.recordVersion,
  identity: manifest.cluster,
  desired: manifest.desired,
  revision: manifest.revision,
  allocation: manifest.allocation,
  machines,
  createdAt: 0,
  ...(standing === undefined ? {} : { standing }),
});

const secrets: Parameters<typeof collectState>[0]['secrets'] = {
  loadPki: async () => sampleSecrets.pki,
  loadKeyRing: async () => ({
    changedAt: 0,
    settled: { ...(await secrets.loadPki('')), ssh: { privateKey: '', publicKey: '' } },
    retiredSsh: [],
  }),
  loadFirstSshKey: async () => ({ ...sampleSecrets.ssh }),
  listSecretsKeys: async () => ({}),
  listReferenced: async () => ({ interned: {}, delivered: {} }),
  ensureHostKey: async () => ({ privateKey: 'key', publicKey: 'public', fingerprint: '' }),
};

const collect = (standing: ClusterRecord['standing'], machines?: ClusterRecord['machines']) =>
  collectState({
    uid: manifest.cluster.uid,
    records: { load: async () => recordWith(standing, machines), listRevisions: async () => [] },
    secrets,
    hosts: [],
    poolsOf: async () => [],
  }).then((state) =>
    encodeContents(state, { ...manifest, taken: { etcd: manifest.etcd, files: { bytes: 0, sha256: manifest.etcd.sha256 } } }),
  );

const paused = { actor: 'ada@laptop', at: 1, reason: 'the audit' };

test("a backup includes user settings such as a pause, but not Slipway's record of what it has already applied to the cluster", async () => {
  const { manifest: made } = await collect({ paused, published: { config: 'a', addons: 'b', nodes: 'c' } });
  expect(made.sayings).toEqual({ paused });
  const read: unknown = JSON.parse(JSON.stringify(made));
  expect(backupManifest.safeParse(read).success).toBe(true);
});

test('a backup of a cluster without pauses or other user decisions has the same format as in older versions', async () => {
  const { manifest: made } = await collect(undefined);
  expect(made).not.toHaveProperty('sayings');
  expect(backupManifest.safeParse(JSON.parse(JSON.stringify(made))).success).toBe(true);
  expect(backupManifest.safeParse({ ...made, sayings: 'no object' }).success).toBe(false);
});

test('a backup taken during an upgrade records the Kubernetes version that wrote its data, not the desired one', async () => {
  const machines = [
    machine('cp-1', 'Running', { version: 'v1.35.12' }),
    machine('cp-2', 'Running', { version: 'v1.36.8' }),
    machine('cp-3', 'Provisioning', { version: 'v1.33.13' }),
    machine('w-1', 'Running', { version: 'v1.34.4' }),
  ];
  expect((await collect(undefined, machines)).manifest.kubernetesVersion).toBe('v1.35.12');
});
