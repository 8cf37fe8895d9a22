import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { z } from 'zod';
import { runningRecord } from '../../../client/local/process-record.ts';
import { hostedFolder, hostedHome } from '../../../domain/move/move-scripts.ts';
import { readInside } from '../../e2e/harness/docker.ts';
import { getNodes, isReady, kubectlFor } from '../../e2e/harness/kubectl.ts';
import { note } from '../../e2e/harness/note.ts';
import { useInstallation } from '../../e2e/harness/use-installation.ts';
import { getMachines } from '../../e2e/harness/views.ts';
import { startHomeLab } from './home-lab.ts';
import { findActing, seldom } from './move-lab.ts';

// The tests follow one cluster, in order. It has a control plane and a worker.
const installed = useInstallation('move');
const slipway = (...args: readonly string[]): Promise<string> => installed().succeed(args);
const cluster = 'lab';
let apply: readonly string[];
let [own, other, worker] = ['', '', ''];

const listBackups = async (): Promise<readonly string[]> =>
  z
    .object({ items: z.array(z.object({ id: z.string() })) })
    .parse(JSON.parse(await slipway('backup', 'list', cluster, '-o', 'json')))
    .items.map(({ id }) => id);
const countFiles = async (host: string, folder: string): Promise<number> =>
  Number(await readInside(host, `find ${folder} -type f -path '*/${cluster}/*' 2>/dev/null | wc -l`));

beforeAll(async () => {
  const lab = await startHomeLab(installed().home.root, { count: 2, label: 'move' });
  await slipway(...lab.importHosts);
  const generated = await slipway('generate', 'cluster', '--long', cluster, '--infrastructure', 'ssh', '--worker-machine-count', '1');
  apply = await lab.write(generated, { 'BackupSchedule spec.paused': false, 'BackupSchedule spec.schedule': '* * * * *' });
  await slipway(...apply);
  const machines = await getMachines(installed(), cluster);
  [own = '', other = ''] = machines.map(({ address }) => lab.hosts.find((host) => host.address === address)?.name);
  worker = machines[1]?.name ?? '';
  note('the cluster runs');
  return lab[Symbol.asyncDispose];
});

test("on the control plane's host, Slipway repairs a worker and takes backups while the laptop is off", async () => {
  const { code, stdout, stderr } = await installed().run(['move', own, '--yes']);
  note(stdout + stderr);
  expect([code, stdout]).toEqual([0, expect.stringContaining('It runs the control-plane')]);
  expect([await findActing(installed(), own), runningRecord(installed().home, 'temporal')]).toEqual([['host'], undefined]);

  // Nothing runs on the laptop from here to the end of this test.
  const before = await countFiles(own, `${hostedHome}/backups`);
  await readInside(other, 'systemctl stop kubelet');
  await expect.poll(() => readInside(other, 'systemctl is-active kubelet').catch(String), seldom).toBe('active');
  await expect.poll(() => countFiles(own, `${hostedHome}/backups`), seldom).toBeGreaterThan(before);
  // The copy shows that the cluster's state knows Slipway's new host.
  await expect.poll(() => countFiles(other, '/var/lib/slipway/backup-copies'), seldom).toBeGreaterThan(0);
});

test("the laptop's commands work as before", async () => {
  await expect.poll(() => slipway('get', 'remediations'), seldom).toMatch(new RegExp(`${worker}.*Recovered`));
  const kubectl = await kubectlFor(installed(), cluster);
  expect((await getNodes(kubectl)).map(isReady)).toEqual([true, true]);
  await slipway(...apply);
  expect(await slipway('ssh', worker, '--', 'hostname')).toBe(`${other}\n`);
  expect(await slipway('logs', worker)).toContain('kubelet');
  note(await slipway('status'));
  const [[id = ''], file] = [await listBackups(), join(installed().home.root, 'downloaded')];
  await slipway('backup', 'download', cluster, id, '-f', file);
  expect((await stat(file)).size).toBeGreaterThan(1000);
  await slipway('backup', 'verify', cluster);
});

test('the installation comes back with the repair in its history, and with all backups', async () => {
  const [backups, machines] = [await listBackups(), await getMachines(installed(), cluster)];
  await slipway('move', '--yes');
  expect(await findActing(installed(), own)).toEqual(['laptop']);
  expect(await readInside(own, `ls -d ${hostedFolder} 2>/dev/null || true`)).toBe('');
  expect(await listBackups()).toEqual(expect.arrayContaining([...backups]));
  expect(await slipway('get', 'remediations')).toContain(worker);
  expect((await getMachines(installed(), cluster)).map(({ name }) => name)).toEqual(machines.map(({ name }) => name));
  await slipway('backup', 'create', cluster);
  await slipway('status');
});

test('after --lost the laptop acts again, and a host that returns leaves the cluster alone', async () => {
  await slipway('move', other, '--yes');
  await expect(slipway('move', '--lost', '--yes')).rejects.toThrow('is not lost');
  await readInside(other, 'systemctl stop slipway ssh');
  await expect(slipway('move', '--yes')).rejects.toThrow('slipway move --lost');
  await slipway('move', '--lost', '--yes');
  await readInside(other, 'systemctl start slipway ssh');
  const readManager = () => readInside(other, `cat ${hostedHome}/store/data/clusters/*/manager.json`).catch(String);
  await expect.poll(readManager, seldom).toContain('moved-back');
  const taken = await readdir(join(installed().home.root, 'backups'), { recursive: true });
  await slipway('backup', 'create', cluster);
  expect((await readdir(join(installed().home.root, 'backups'), { recursive: true })).length).toBeGreaterThan(taken.length);
});
