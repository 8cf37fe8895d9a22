import { spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { createAuditLogActivities } from '../../../activities/entry/audit-log-activities.ts';
import type { CommandRunner } from '../../../activities/seams/command-runner.ts';
import { createSealingKeyPair, unseal } from '../../../api/secrets/sealed-box.ts';
import { auditLogPaths } from '../../../domain/backup/audit-log.ts';
import { auditSavedPath } from '../../../domain/kubeadm/paths.ts';
import { running } from '../../unit/domain/recovery/recoveries.ts';
import { demo, openBackups, run } from './open-backups.ts';

const { desired, machines } = running(1, 0);

/** Makes a control plane whose disk is a local folder. */
async function setUp() {
  const backups = await openBackups();
  const [logs, mark] = [join(backups.folder, 'logs'), join(backups.folder, 'saved')];
  mkdirSync(logs);
  const host = { isSilent: false, cutAfter: Infinity };
  const shell = (script: string) => spawnSync('sh', ['-c', script.replaceAll(auditSavedPath, mark)], { maxBuffer: 2 ** 26 });
  const runner: Pick<CommandRunner, 'run' | 'stream'> = {
    async run(_target, script) {
      if (host.isSilent) throw new Error('no answer');
      return { exitCode: shell(script).status ?? 1, stdout: '', stderr: '' };
    },
    async stream(_target, script, { onChunk }) {
      const { status, stdout } = shell(script);
      for (let at = 0; at < stdout.length; at += 32_768) {
        if (at > host.cutAfter) throw new Error('connection lost');
        await onChunk(stdout.subarray(at, at + 32_768));
      }
      return { exitCode: status ?? 1, stderr: '' };
    },
  };
  const activities = createAuditLogActivities({ ...backups, runner });
  const [machine] = machines;
  if (machine === undefined) throw new Error('no Machine');
  const list = () => run(() => activities.listAuditLogs({ cluster: demo.name }));
  const read = async (page: string): Promise<Uint8Array> => {
    const { publicKey: recipient, privateKey } = createSealingKeyPair();
    return unseal(privateKey, (await run(() => activities.readAuditLogPage({ page, recipient }))).sealed, 'audit-log');
  };
  const save = () => run(() => activities.saveAuditLog({ cluster: demo, machine, paths: [join(logs, 'audit.log')] }));
  return { ...backups, logs, mark, host, list, read, save };
}

test('a log is saved whole, in order and encrypted, also after an interrupted attempt and a new backup key', async () => {
  const { logs, mark, host, list, read, save, keys, destination } = await setUp();
  const texts = ['oldest\n', `${randomBytes(900_000).toString('hex')}\n`, 'canary\n'];
  writeFileSync(join(logs, 'audit-2027-01-01T10-00-00.000.log.gz'), gzipSync(texts[0] ?? ''));
  writeFileSync(join(logs, 'audit-2027-01-02T10-00-00.000.log'), texts[1] ?? '');
  writeFileSync(join(logs, 'audit.log'), texts[2] ?? '');
  writeFileSync(join(logs, 'audit-policy.yaml'), 'no log');
  host.cutAfter = 600_000;
  await expect(save()).rejects.toThrow('connection lost');
  expect([await list(), existsSync(mark)]).toEqual([[], false]);

  host.cutAfter = Infinity;
  expect(await save()).toEqual({ warnings: [] });
  await keys.rotate();
  const [saved, ...others] = await list();
  const pages = saved?.pages ?? [];
  expect([pages.length > 1, others, existsSync(mark)]).toEqual([true, [], true]);
  expect(gunzipSync(Buffer.concat(await Promise.all(pages.map(read)))).toString()).toBe(texts.join(''));
  const stored = Buffer.from(readFileSync(join(destination.location, pages[0] ?? ''), 'utf8'), 'base64');
  expect(stored.includes(gzipSync('oldest\n'))).toBe(false);
  await expect(read('audit.logs/demo/../../store')).rejects.toThrow('is missing or damaged');
});

test('a Machine that does not answer causes a warning, and one without a log stores nothing', async () => {
  const { host, list, save } = await setUp();
  expect(await save()).toEqual({ warnings: [] });
  host.isSilent = true;
  expect(await save()).toEqual({ warnings: [expect.stringContaining('does not answer, so its audit log is not saved')] });
  expect(await list()).toEqual([]);
});

test("a manifest's own audit log is found through its mount", () => {
  const { clusterConfiguration } = desired.controlPlane;
  const apiServer = {
    ...clusterConfiguration.apiServer,
    extraArgs: { 'audit-log-path': '/logs/api.json' },
    extraVolumes: [{ name: 'logs', hostPath: '/srv/audit/', mountPath: '/logs', readOnly: false }],
  };
  const own = { ...desired, controlPlane: { ...desired.controlPlane, clusterConfiguration: { ...clusterConfiguration, apiServer } } };
  expect(auditLogPaths(own)).toEqual(['/var/log/kubernetes/audit/audit.log', '/srv/audit/api.json']);
});
