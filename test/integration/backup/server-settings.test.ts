import { expect, test } from 'vitest';
import { findObstacle } from '../../../activities/backup-server/serve-backup.ts';
import { describeSample, sampleParts, sampleSecrets, sampleId } from './sample-backup.ts';
import { createRehearsalActivities } from '../../../activities/entry/rehearsal-activities.ts';
import { openBackups, run } from './open-backups.ts';
import { serverTools } from '../../../workers/backups.ts';
import { settingsOfManifest } from '../../../activities/backup-server/server-settings.ts';

const backup = { ...describeSample(sampleParts(0)), revisions: [], secrets: sampleSecrets };

function settingsWith(extraArgs: Readonly<Record<string, string>>, files: Readonly<Record<string, string>> = {}) {
  const desired = structuredClone(backup.manifest.desired);
  Object.assign(desired.controlPlane.clusterConfiguration.apiServer, { extraArgs });
  return settingsOfManifest(desired, backup, new Map(Object.entries(files)));
}

test("a rehearsal acts on no argument that names a file or a server of the worker's host", () => {
  const outward = [
    'audit-log-path',
    'audit-webhook-config-file',
    'oidc-issuer-url',
    'authentication-config',
    'etcd-servers-overrides',
    'bind-address',
  ];
  const { flags, files } = settingsWith(
    {
      ...Object.fromEntries(outward.map((name) => [name, 'outward'])),
      'enable-admission-plugins': 'NodeRestriction,ImagePolicyWebhook',
      'admission-control-config-file': '/admission',
      'audit-policy-file': '/policy',
    },
    { '/admission': 'plugins: [{path: outward}]', '/policy': 'rules: []' },
  );
  expect(JSON.stringify({ flags, files })).not.toContain('outward');
  expect(flags).toContain('--enable-admission-plugins=NodeRestriction');
  expect(files).toMatchObject({ 'audit-policy-file': 'rules: []' });
});

test('a key file that the backup lacks is named', () => {
  expect(settingsWith({ 'encryption-provider-config': '/keys' }).whyNoKey('secrets')).toBe('the backup has no readable /keys');
});

test('too little disk and an unknown version are found before anything starts', async () => {
  const deps = { toolsOf: () => ({ etcd: '/bin/sh', etcdctl: '/bin/sh', etcdutl: '/bin/sh', 'kube-apiserver': '/bin/sh' }) };
  expect(await findObstacle(deps, 'v1.37.3', 1e15)).toMatch(/MB free, and needs 2000000200 MB/);
  expect(await findObstacle({ toolsOf: serverTools }, 'v1.99.0')).toContain('no programs');
});

test("a rehearsal that the worker's host cannot run says what it lacks", async () => {
  const opened = await openBackups();
  await opened.put(await opened.keys.ensureCurrent(), sampleId);
  const activities = createRehearsalActivities({ ...opened, secrets: { resolveSecret: async () => '' }, toolsOf: serverTools });
  const task = { backup: sampleId, version: 'v1.35.0', desired: { ...backup.manifest.desired, name: 'demo' } };
  expect(await run(() => activities.rehearseUpgrade(task))).toMatchObject({
    notPossible: expect.stringContaining('--kubernetes-version v1.35.0'),
  });
});
