import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { beforeEach, expect, test } from 'vitest';
import { releaseOf, versions } from '../../../api/versions.mjs';
import { releaseBefore } from '../../../api/kubernetes-releases.mjs';
import { hostTools, platformOf, toolPath } from '../../../config/tool-paths.mjs';
import { publish } from './support/release-sites.ts';
import { makeHost, twoTools, workingGo, type Host } from './support/run-setup.ts';

let host: Host;
beforeEach(async () => {
  host = await makeHost();
  await mkdir(join(host.folder, 'go/bin'), { recursive: true });
  const go = `#!/bin/sh\nPATH=/usr/bin:/bin\n[ "$0" = "$GOROOT/bin/go" ] || exit 1\n${workingGo}`;
  await writeFile(join(host.folder, 'go/bin/go'), go, { mode: 0o755 });
  await writeFile(join(host.folder, 'program'), 'released');
});

const release = (projects: readonly string[], platform = platformOf()) =>
  publish(host.mirror.files, platform, projects, (name) => join(host.folder, name === 'go' ? name : 'program'));
const pathOf = (tool: (typeof hostTools)[number]) => toolPath(tool, { env: { SLIPWAY_CACHE: host.cache } });

test.for([
  ['darwin', 'arm64'],
  ['darwin', 'x64'],
  ['linux', 'arm64'],
])('on %s %s, set-up downloads each program that the CLI and the worker look for', async ([os, arch]) => {
  const platform = platformOf(os, arch);
  // Every Mac has unzip, but not every Linux.
  await host.install('unzip', 'command -v unzip && exec unzip "$@"; for to; do :; done; python3 -m zipfile -e "$2" "$to"');
  await release(['temporal', 'kubernetes', 'etcd', 'helm'], platform);
  expect(await host.run(['--only', 'tools', '--only', 'helm'], { PRETEND_SYSTEM: `${os}-${arch}` })).toMatchObject({ code: 0 });
  for (const tool of hostTools) expect(await readFile(pathOf(tool).replace(platformOf(), platform), 'utf8')).toBe('released');
});

test("set-up provides the host's etcd for each Kubernetes version, because a backup is verified with its own", async () => {
  const flags = [versions.kubernetes, releaseBefore].map((version) => `--kubernetes-version=${version}`);
  const { stdout } = await host.run(['--check', '--only', 'tools', ...flags]);
  expect(stdout.match(/(?<=etcd +)v\S+/g)).toEqual([releaseOf().etcd, releaseOf(releaseBefore).etcd]);
});

test('set-up writes a software file that hosts can unpack, and accepts it in its next run', async () => {
  await release(['runc'], platformOf('linux'));
  const flags = ['--only', 'hosts', '--runtime', `runc-${versions.runc}`];
  expect(await host.run(flags)).toMatchObject({ code: 0 });
  const [file = ''] = await readdir(join(host.cache, 'software'));
  expect(gunzipSync(await readFile(join(host.cache, 'software', file))).toString()).toContain('opt/slipway/bin/runc');
  expect(await host.run(['--check', ...flags])).toMatchObject({ code: 0 });
});

test("set-up downloads Go if the host's is too old, and ignores that one's GOROOT", async () => {
  await release(['temporal', 'go']);
  await host.install('go', 'echo go version go1.19.8 linux/amd64');
  const outcome = await host.run(twoTools, { GOROOT: '/usr/lib/go-1.19' });
  expect(outcome).toMatchObject({ code: 0, stderr: expect.stringContaining(`Go ${versions.go}, from its release: done`) });
  expect(await readFile(pathOf('kubectl'), 'utf8')).toContain('built');
});

test('if a download is cut again and again, set-up says so, downloads Go and builds the program', async () => {
  await release(['temporal', 'kubernetes', 'go']);
  host.mirror.faults.cut.add('/kubectl');
  const warning = /cannot download https:\S+\/kubectl, .*: the connection was cut .*; instead: built from its module/;
  expect(await host.run(twoTools)).toMatchObject({ code: 0, stderr: expect.stringMatching(warning) });
  expect(await readFile(pathOf('kubectl'), 'utf8')).toContain('built');
  expect((await readdir(host.cache)).toSorted()).toEqual(['go', 'kubectl', 'logs', 'temporal']);
});

test('a Go with a wrong checksum leaves nothing in the cache', async () => {
  await release(['temporal', 'go']);
  await writeFile(join(host.mirror.files, `dl.google.com/go/go${versions.go}.${platformOf()}.tar.gz`), 'other');
  expect((await host.run(twoTools)).code).toBe(17);
  expect((await readdir(host.cache)).filter((name) => name !== 'temporal')).toEqual([]);
});

test('set-up downloads through a proxy that speaks TLS', async () => {
  await release(['temporal']);
  expect(await host.run(['--only', 'temporal'], { HTTPS_PROXY: host.mirror.tlsProxy })).toMatchObject({ code: 0 });
});

test.for<[string, () => NodeJS.ProcessEnv, RegExp]>([
  ["refuses a redirect's target", () => ({}), /, redirected to https:\/\/assets\.test, through the proxy 127\S+: .*\(403\)/],
  ['refuses the login', () => ({ https_proxy: `ada:secret@127.0.0.1:${host.mirror.port}` }), /through the proxy 127\S+: .*\(407\)/],
  ['shows an unknown certificate', () => ({ NODE_EXTRA_CA_CERTS: '' }), /self-signed certificate.*NODE_EXTRA_CA_CERTS/],
  ['shows the certificate of another name', () => ({ SLIPWAY_MIRROR: 'https://ada:secret@other.test' }), /does not match certificate/],
])('if the proxy %s, set-up names URL and cause, but no secret', async ([, env, cause]) => {
  await release(['temporal']);
  host.mirror.faults.refused.add('assets.test');
  const { code, stderr } = await host.run(['--only', 'temporal'], env());
  expect(code).toBe(14);
  expect(/^error: .*https:\/\/\w+\.test\/github\.com\/temporalio\/.*/m.exec(stderr)?.[0]).toMatch(cause);
  expect(stderr).not.toMatch(/secret|ada:|\.log/);
});

test('set-up refuses a mirror that is no URL', async () => {
  const outcome = await host.run(twoTools, { SLIPWAY_MIRROR: 'mirror.test' });
  expect(outcome).toMatchObject({ code: 2, stderr: expect.stringContaining('SLIPWAY_MIRROR must have the form') });
});

test("set-up takes no third party's copy of Temporal if only its own site fails", async () => {
  await release(['kubernetes']);
  await host.install('pip', 'touch "$HOME/asked"');
  expect(await host.run(['--only', 'temporal'])).toMatchObject({ code: 14, stderr: expect.stringMatching(/the site of temporal .*404/) });
  expect(await readdir(host.folder)).not.toContain('asked');
});
