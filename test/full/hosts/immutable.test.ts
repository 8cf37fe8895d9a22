import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { createReadStream } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { dirname, join, normalize } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { z } from 'zod';
import { killProcess, requireProcess } from '../../e2e/harness/local-processes.ts';
import { ensureHostImage } from './hypervisor.ts';
import { slowly, useLab } from './lab-cluster.ts';

/** A virtual machine with the image of examples/host-image gets new images. Each test goes on from the one before. */

const lab = useLab('immutable');
const repo = join(lab.folder, 'repo');
const ostree = async (...args: readonly string[]) => (await promisify(execFile)('ostree', [`--repo=${repo}`, ...args])).stdout.trim();
const server = createServer(({ url = '' }, response) => {
  createReadStream(join(repo, normalize(url)))
    .on('error', () => response.writeHead(404).end())
    .pipe(response);
});
let [url, first] = ['', ''];

beforeAll(async () => {
  await promisify(execFile)('cp', ['-a', join(await ensureHostImage(), 'repo'), repo]);
  first = await ostree('rev-parse', 'debian');
  const gateway = await lab.hypervisor().run("ip -4 route show default | cut -d ' ' -f 3");
  await once(server.listen(0, gateway), 'listening');
  url = `http://${gateway}:${z.object({ port: z.number() }).parse(server.address()).port}`;
});
afterAll(() => void server.close());

/** Commits the first image with one more file. */
async function commitWith(name: string, path: string, content: string): Promise<string> {
  const file = join(lab.folder, name, path);
  await mkdir(dirname(file), { recursive: true });
  await writeFile(file, content);
  return ostree('commit', `--branch=${name}`, `--tree=ref=${first}`, `--tree=dir=${join(lab.folder, name)}`);
}

const withBroken = (unit: string) =>
  commitWith(unit, `usr/lib/systemd/system/${unit}.service.d/bad.conf`, '[Service]\nExecStartPre=/bin/false\n');
const withImage = (commit: string, timeout = '15m') =>
  lab.write({ provisioner: { command: 'slipway-libvirt', timeout: '30m', parameters: lab.parameters() }, image: { url, commit, timeout } });

async function expectRunning(commit: string): Promise<void> {
  const { succeed } = lab.installed();
  await expect.poll(async () => (await lab.worker()).line, { interval: 5000 }).toMatch(/ Ready .*-cloud-amd64/);
  const status = await succeed(['ssh', (await lab.worker()).name, '--', 'sudo', 'ostree', 'admin', 'status']);
  expect(status).toMatch(new RegExp(`^[*] debian ${commit}`));
  expect(await succeed(['host', 'list'])).toContain(commit.slice(0, 12));
}

test('a workflow makes a virtual machine from the image, and it joins', async () => {
  await lab.installed().succeed(await withImage(first), slowly);
  expect(await (await lab.installed().temporal()).workflow.getHandle('pool/lab').describe()).toMatchObject({ type: 'poolWorkflow' });
  await expectRunning(first);
});

test('a good image is kept although the worker is killed during its boot, and an undo brings back the former one', async () => {
  const installation = lab.installed();
  const commit = await commitWith('good', 'usr/share/good', 'good\n');
  const applying = installation.start(await withImage(commit), slowly);
  await expect.poll(applying.story).toContain('boot image once');
  await killProcess(requireProcess(installation.home, 'worker'));
  await installation.up();
  expect(await applying.ended).toMatchObject({ code: 0 });
  await expectRunning(commit);

  await installation.succeed(['rollout', 'undo', 'cluster/lab', '--yes'], slowly);
  await expectRunning(first);
});

test.for([
  ['whose Node does not come back', 'kubelet', /still waited for/],
  ['that never answers', 'ssh', /has not answered in time/],
] as const)('a host %s goes back to its former image', async ([, unit, reason]) => {
  const { run, succeed } = lab.installed();
  // Without --force, the manifest may not change what an undo has set.
  const { code, stdout, stderr } = await run([...(await withImage(await withBroken(unit), '4m')), '--force'], slowly);
  expect(code).not.toBe(0);
  expect(stdout + stderr).toMatch(reason);
  expect(stdout + stderr).toContain(`It runs image ${first.slice(0, 12)} again`);
  await expectRunning(first);
  await succeed(['rollout', 'undo', 'cluster/lab', '--yes'], slowly);
});

test('deleting the cluster removes the virtual machine', async () => {
  await lab.installed().succeed(['delete', 'cluster', 'lab', '--yes'], slowly);
  expect(await lab.hypervisor().run('virsh list --all --name; ls /var/lib/libvirt/images')).toBe('cloud.img');
});
