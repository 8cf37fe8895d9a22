import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { makeScratch } from '../../../activities/backup/scratch.ts';
import { createCertificateAuthority } from '../../../activities/pki/certificate-authority.ts';
import { versions } from '../../../api/versions.mjs';
import { runProgram } from '../../../config/run-program.mjs';
import { serverTools } from '../../../workers/backups.ts';
import { findFreePorts } from '../../e2e/harness/free-ports.ts';
import { type InProcessServer, startInProcessServer } from '../ssh/in-process-server.ts';

export const tools = serverTools(versions.kubernetes);

/** How a worker reaches an etcd member. `pki` and `port` stand in for a control plane's. `url` needs no certificate. */
export type MemberAccess = Pick<InProcessServer, 'clientKey' | 'hostKey' | 'target'> & Readonly<Record<'url' | 'pki' | 'port', string>>;

/** Starts etcd members on loopback, each behind an SSH server. */
export async function startBareEtcd(size: number, flags: readonly string[] = []) {
  const ports = await findFreePorts(3 * size);
  const urls = ports.map((port) => `http://127.0.0.1:${port}`);
  const peers = urls.slice(size, 2 * size).map((url, index) => `member-${index}=${url}`);
  const { certificatePem, privateKeyPem } = await createCertificateAuthority({ commonName: 'localhost', now: Date.now() });
  const files = Object.entries({ 'ca.crt': certificatePem, 'server.crt': certificatePem, 'server.key': privateKeyPem });
  const tls = ['--cert-file=server.crt', '--key-file=server.key', '--trusted-ca-file=ca.crt', '--client-cert-auth'];
  const members = await Promise.all(
    urls.slice(0, size).map(async (url, index) => {
      const [scratch, peer, port] = [await makeScratch(), urls[size + index], String(ports[2 * size + index])];
      await Promise.all(files.map(([name, text]) => writeFile(join(scratch.folder, name), text)));
      const clients = [`--listen-client-urls=${url},https://127.0.0.1:${port}`, `--advertise-client-urls=${url}`, ...tls];
      const own = [`--name=member-${index}`, `--listen-peer-urls=${peer}`, `--initial-advertise-peer-urls=${peer}`];
      const etcd = await scratch.start('etcd', [
        tools.etcd,
        ...own,
        ...clients,
        `--initial-cluster=${peers.join()}`,
        '--unsafe-no-fsync',
        ...flags,
      ]);
      const { clientKey, hostKey, target, close } = await startInProcessServer();
      await etcd.untilServing(() => ask(url, 'range', { key: btoa('health') }), 120, new AbortController().signal);
      const access: MemberAccess = { url, port, pki: scratch.folder, clientKey, hostKey, target: { ...target, machineUid: port } };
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
