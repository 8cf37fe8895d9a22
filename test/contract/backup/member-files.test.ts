import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync, copyFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { assert, expect, onTestFinished, test } from 'vitest';
import { restoreThrowaway, snapshotFile } from '../../../activities/backup/throwaway-etcd.ts';
import { parseSnapshotFacts } from '../../../activities/etcd/snapshot-facts.ts';
import { takeSnapshotScript } from '../../../activities/etcd/snapshot-script.ts';
import { toolPath } from '../../../config/tool-paths.mjs';
import { quote } from '../../../domain/kubeadm/quote.ts';
import { fakePrograms } from '../../fake-programs.ts';
import { scratchOfTest } from '../../scratch.ts';
import { makeScratch } from '../../../activities/backup/scratch.ts';

const tools = { etcd: toolPath('etcd'), etcdctl: toolPath('etcdctl'), etcdutl: toolPath('etcdutl') };

/** Leaves the files of a killed etcd whose database is at revision 2, and whose log has committed revision 4. */
async function crashMember(cwd: string): Promise<void> {
  const urls = ['--listen-client-urls=unix://own:1', '--advertise-client-urls=unix://own:1', '--listen-peer-urls=unix://own:2'];
  const etcd = spawn(tools.etcd, ['--data-dir=etcd', '--backend-batch-interval=1h', ...urls], { cwd, stdio: 'ignore' });
  onTestFinished(() => void etcd.kill('SIGKILL'));
  // A snapshot flushes the database. The lease flushes the log's record that the last put is committed.
  for (const command of ['put a 1', 'snapshot save flushed', 'put b 1', 'put c 1', 'lease grant 600']) {
    const options = ['--endpoints=unix://own:1', '--dial-timeout=30s', '--command-timeout=30s'];
    execFileSync(tools.etcdctl, [...options, ...command.split(' ')], { cwd, stdio: 'pipe' });
  }
  etcd.kill('SIGKILL');
  await once(etcd, 'exit');
}

const imageWith = (program: string): string => `mkdir -p image/usr/local/bin; ln -sf ${quote(program)} image/usr/local/bin/etcd`;

test.for([
  ['has the writes that are only in its log', imageWith(tools.etcd), 4, undefined],
  ['is its database, and says so, if containerd is down', 'exit 1', 2, true],
  ['is its database, and says so, if etcd cannot start', imageWith('/bin/false'), 2, true],
] as const)('the snapshot of a stopped member %s', async ([, ctr, revision, withoutLog]) => {
  const folder = scratchOfTest();
  for (const name of ['programs', 'operations']) mkdirSync(join(folder, name));
  await crashMember(folder);
  const database = () => readFileSync(join(folder, 'etcd/member/snap/db'));
  const before = database();
  const script = takeSnapshotScript({ id: 'b', files: [join(folder, 'programs')], fromFiles: true }).replaceAll(
    /\/var\/lib(\/slipway)?|\/etc\/kubernetes/g,
    folder,
  );
  const input = `PATH=${quote(dirname(tools.etcd))}:$PATH\n${script}`;
  const env = fakePrograms({ ctr }, join(folder, 'programs'));
  const taken = parseSnapshotFacts(execFileSync('sh', { input, env, encoding: 'utf8', stdio: 'pipe' }), 'cp-1');
  assert(taken !== undefined);
  expect(taken.withoutLog).toBe(withoutLog);
  await using scratch = await makeScratch();
  copyFileSync(join(folder, 'snapshots/b/etcd-snapshot.db'), join(scratch.folder, snapshotFile));
  const request = { scratch, tools, kubernetesVersion: '', where: 'b' };
  const restored = await restoreThrowaway({ ...request, expected: taken.etcd, signal: AbortSignal.timeout(60_000) });
  expect(restored).toMatchObject({ revision, etcdVersion: taken.etcd.version });
  expect(database().equals(before)).toBe(true);
});
