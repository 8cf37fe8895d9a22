import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFile, writeFile } from 'node:fs/promises';
import { expect, onTestFinished, test, vi } from 'vitest';
import { callProvisioner } from '../../../activities/hosts/call-provisioner.ts';
import { temporaryDirectory } from '../store/temporary-directory.ts';
import { poolOf } from './pool-of.ts';

const list = { kind: 'ListRequest', parameters: {}, tags: {} } as const;
const { signal } = new AbortController();
const version = '"apiVersion": "provisioner.slipway.dev/v1alpha1"';

/** Returns a script that starts a silent child, and functions that wait for that child's start and end. */
async function silentChild() {
  const file = `${await temporaryDirectory()}/pid`;
  const pid = async (): Promise<string> => (await readFile(file, 'utf8').catch(() => '')).trim();
  const state = async (): Promise<string> => readFile(`/proc/${await pid()}/stat`, 'utf8').catch(() => 'gone');
  return {
    script: `echo 'asking the cloud' >&2; sleep 100 & echo $! >'${file}'; wait`,
    started: () => expect.poll(pid, { timeout: 20_000 }).not.toBe(''),
    ended: () => expect.poll(state, { timeout: 20_000 }).toMatch(/gone|\) Z /),
  };
}

test.each<readonly [what: string, script: string, reason: string | RegExp]>([
  [
    'fails',
    'echo "image debian-13 not found" >&2; exit 3',
    'pool cloud: ListRequest: sh ended with status 3; it said: image debian-13 not found',
  ],
  ['is killed', 'kill -9 $$', 'sh was killed by SIGKILL'],
  ['prints nothing', 'true', 'sh printed no answer'],
  [
    'prints something other than JSON',
    String.raw`printf '<html>\033[2J502'`,
    'printed something other than one JSON value (<html> [2J502)',
  ],
  ['prints a megabyte', 'head -c 1048576 /dev/zero', 'printed more than 512 KiB to standard output, and was stopped'],
  ['prints without end', 'yes', 'printed more than 512 KiB'],
  ['writes a megabyte to standard error', 'yes | head -c 1048576 >&2; echo last >&2; exit 1', /it said: y \| y \| y \| y \| last$/],
  ['answers with the wrong kind', `echo '{${version}, "kind": "DeleteAnswer"}'`, /not valid \(kind: .*"ListAnswer"; machines: /],
  ['answers with another apiVersion', `echo '{"apiVersion": "v9", "kind": "ListAnswer", "machines": []}'`, /not valid \(apiVersion: /],
  [
    'fails and prints a secret, which the error hides',
    'echo "login with $TOKEN failed" >&2; exit 1',
    /it said: login with \[removed: secret\] failed$/,
  ],
])('the error says what went wrong if a provisioner program %s', async (_what, script, reason) => {
  const pool = poolOf(script, { env: [{ name: 'TOKEN', value: 'canary', isSecret: true }] });
  await expect(callProvisioner(pool, list, signal)).rejects.toThrow(reason);
});

test('the error for a provisioner program that does not exist names its path', async () => {
  await expect(callProvisioner(poolOf('', { command: '/nowhere/cloud' }), list, signal)).rejects.toThrow(
    /\/nowhere\/cloud ended with status 127 \(.*cannot be run on the worker's host\)/,
  );
});

test('a provisioner that is silent for ten minutes is stopped with its children', async () => {
  const child = await silentChild();
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  const failure = callProvisioner(poolOf(child.script), list, signal).catch(String);
  await child.started();
  vi.advanceTimersByTime(10 * 60_000);
  expect(await failure).toContain('sh did not answer within 10m (timeout), and was stopped');
  await child.ended();
});

test('a provisioner ends with its children when the worker is killed', async () => {
  const child = await silentChild();
  const module = new URL('../../../activities/hosts/call-provisioner.ts', import.meta.url).href;
  const call = `callProvisioner(${JSON.stringify(poolOf(child.script))}, ${JSON.stringify(list)}, new AbortController().signal)`;
  const worker = spawn(process.execPath, ['--input-type=module', '-e', `await (await import(${JSON.stringify(module)})).${call}`]);
  await child.started();
  worker.kill('SIGKILL');
  expect(await once(worker, 'exit')).toEqual([null, 'SIGKILL']);
  await child.ended();
});

test("a provisioner program gets the request and its configured environment variables, and none of Slipway's own variables", async () => {
  vi.stubEnv('SLIPWAY_STORE_KEY', 'canary');
  onTestFinished(() => void vi.unstubAllEnvs());
  const pool = poolOf('echo "$(cat) $REGION <$SLIPWAY_STORE_KEY>" >&2; exit 1', { env: [{ name: 'REGION', value: 'north' }] });
  await expect(callProvisioner(pool, list, signal)).rejects.toThrow(/v1alpha1","pool":"cloud","kind":"ListRequest".* north <>$/);
});

test('slipway-openstack runs without being on PATH, and refuses wrong parameters before it needs the OpenStack client', async () => {
  const pool = poolOf('', { command: 'slipway-openstack', args: [], env: [{ name: 'PATH', value: await temporaryDirectory() }] });
  const tags = { 'slipway-installation': 'a', 'slipway-pool': 'cloud', 'slipway-cluster': 'b' };
  const cluster = { name: 'prod', uid: 'b', apiServerPort: 6443, podCIDR: '10.244.0.0/16' };
  const prepare = callProvisioner(pool, { kind: 'PrepareRequest', cluster, tags, parameters: { flavour: 'small' } }, signal);
  await expect(prepare).rejects.toThrow('the parameters are not valid: Unrecognized key: "flavour". Nothing was changed.');
  await expect(callProvisioner(pool, { ...list, tags }, signal)).rejects.toThrow('the program "openstack" is not on PATH');
});

test("slipway-libvirt runs without being on PATH, and refuses wrong parameters and a template's own uri before it needs virsh", async () => {
  const pool = poolOf('', { command: 'slipway-libvirt', args: [], env: [{ name: 'PATH', value: await temporaryDirectory() }] });
  const tags = { 'slipway-installation': 'a', 'slipway-pool': 'cloud', 'slipway-cluster': 'b', 'slipway-order': 'c' };
  const cluster = { name: 'prod', uid: 'b', apiServerPort: 6443, podCIDR: '10.244.0.0/16' };
  const uri = 'test:///default';
  const order = { kind: 'CreateRequest', cluster, tags, order: 'c', role: 'worker', userData: '', shared: { uri } } as const;
  const create = (parameters: object) => callProvisioner(pool, { ...order, parameters: { uri, ...parameters } }, signal);
  await Promise.all([
    expect(create({ memory: 4096 })).rejects.toThrow(/image: expected the name of a volume.*memory: expected a size of at least 256Mi/),
    expect(create({ image: 'a', uri: 'test:///other' })).rejects.toThrow("uri differs from the pool's. Nothing was changed."),
    expect(create({ image: 'a' })).rejects.toThrow(`the program "virsh" is not on the worker's PATH`),
  ]);
});

test('slipway-openstack refuses an OpenStack client that is too old, and names its version', async () => {
  const folder = await temporaryDirectory();
  await writeFile(`${folder}/openstack`, '#!/bin/sh\necho openstack 5.8.0\n', { mode: 0o755 });
  const pool = poolOf('', { command: 'slipway-openstack', args: [], env: [{ name: 'PATH', value: folder }] });
  const listed = callProvisioner(pool, { ...list, tags: { 'slipway-installation': 'a', 'slipway-pool': 'cloud' } }, signal);
  await expect(listed).rejects.toThrow('has version 5.8.0, and Slipway needs 6 or later. Nothing was changed.');
});
