import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { makeScratch } from '../../../activities/backup/scratch.ts';
import type { SshTarget } from '../../../activities/seams/command-runner.ts';
import { versions } from '../../../api/versions.mjs';
import { runProgram } from '../../../config/run-program.mjs';
import { serverTools } from '../../../workers/backups.ts';
import { findFreePorts } from '../../e2e/harness/free-ports.ts';
import { type InProcessServer, startInProcessServer } from '../ssh/in-process-server.ts';

export const tools = serverTools(versions.kubernetes);

/** How a worker reaches an etcd member. */
export type MemberAccess = Pick<InProcessServer, 'clientKey' | 'hostKey'> & { readonly target: SshTarget; readonly url: string };

/** Starts an SSH server whose `etcdctl` asks the etcd at `url`, as a control plane's asks its own member. */
export async function serveOverSsh(url: string, folder: string, name: string) {
  const bin = join(folder, `${name}-bin`);
  await mkdir(bin);
  await writeFile(join(bin, 'etcdctl'), `#!/bin/sh\nshift 4\nexec ${tools.etcdctl} --endpoints=${url} "$@"\n`, { mode: 0o700 });
  const server = await startInProcessServer({ env: { PATH: `${bin}:${process.env['PATH']}` } });
  const { clientKey, hostKey, target } = server;
  const access: MemberAccess = { url, clientKey, hostKey, target: { ...target, machine: name, machineUid: name } };
  return { access, close: server.close };
}

/** Starts etcd members on loopback, each behind an SSH server. */
export async function startBareEtcd(size: number, flags: readonly string[] = []) {
  const ports = await findFreePorts(2 * size);
  const urls = ports.map((port) => `http://127.0.0.1:${port}`);
  const peers = urls.slice(size).map((url, index) => `member-${index}=${url}`);
  const members = await Promise.all(
    urls.slice(0, size).map(async (url, index) => {
      const [scratch, name, peer] = [await makeScratch(), `member-${index}`, urls[size + index]];
      const own = [`--name=${name}`, `--listen-client-urls=${url}`, `--advertise-client-urls=${url}`, `--listen-peer-urls=${peer}`];
      const shared = [`--initial-advertise-peer-urls=${peer}`, `--initial-cluster=${peers.join()}`, '--unsafe-no-fsync', ...flags];
      const etcd = await scratch.start('etcd', [tools.etcd, ...own, ...shared]);
      const { access, close } = await serveOverSsh(url, scratch.folder, name);
      await etcd.untilServing(() => ask(url, 'range', { key: btoa('health') }), 120, new AbortController().signal);
      return { access, destroy: () => Promise.all([scratch[Symbol.asyncDispose](), close()]) };
    }),
  );
  return { members, [Symbol.asyncDispose]: async () => void (await Promise.all(members.map(({ destroy }) => destroy()))) };
}

type Answer = { readonly header: { readonly revision: string }; readonly kvs?: readonly { key: string; value?: string }[] };

/** Calls etcd's JSON gateway, in which keys and values are base64. */
export async function ask(url: string, method: 'range' | 'put' | 'txn' | 'compaction', request: object): Promise<Answer> {
  const answer = await fetch(`${url}/v3/kv/${method}`, { method: 'POST', body: JSON.stringify(request) });
  if (!answer.ok) throw new Error(await answer.text());
  return JSON.parse(await answer.text());
}

/** All values by their keys, both in base64. */
export type Contents = Readonly<Record<string, string>>;

export const contentsOf = ({ kvs = [] }: Pick<Answer, 'kvs'>): Contents =>
  Object.fromEntries(kvs.map(({ key, value = '' }) => [key, value]));

export async function runTool(program: string, args: readonly string[], cwd: string): Promise<string> {
  const { stdout, stderr, problem } = await runProgram(program, args, { cwd, env: {} });
  if (problem !== undefined) throw new Error(`${program} ${problem}: ${stderr}`);
  return stdout.toString();
}
