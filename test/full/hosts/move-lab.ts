import { execFileSync } from 'node:child_process';
import { hash } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { copyFile, mkdir } from 'node:fs/promises';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, onTestFinished } from 'vitest';
import { runningRecord } from '../../../client/local/process-record.ts';
import { moveFile, readMove } from '../../../client/moved/move-record.ts';
import { readInside } from '../../e2e/harness/docker.ts';
import { findFreePorts } from '../../e2e/harness/free-ports.ts';
import type { Installation } from '../../e2e/harness/installation.ts';

export const seldom = { interval: 2_000, timeout: 300_000 };

/** Returns the computers on which a worker runs. */
export async function findActing({ home }: Installation, host: string): Promise<readonly string[]> {
  const there = await readInside(host, `pgrep -f '[n]ode-v.*(workers/main|worker/main)' || true`);
  return [...(runningRecord(home, 'worker') === undefined ? [] : ['laptop']), ...(there.trim() === '' ? [] : ['host'])];
}

/** Runs `slipway move`, which kills itself at `moment`: when it has saved that phase, or has printed that text. */
export async function killAt(installation: Installation, args: readonly string[], moment: string): Promise<void> {
  const preload = fileURLToPath(new URL('kill-move.mjs', import.meta.url));
  const { code, stderr } = await installation.run(['move', ...args, '--yes'], {
    env: { NODE_OPTIONS: `--import=${preload}`, KILL_AT: moment },
  });
  expect(code === 137 ? '' : `exit code ${code}: ${stderr}`).toBe('');
}

export const phaseOf = ({ home }: Installation): string | undefined => readMove(home)?.phase;

/** Returns the private keys of the move, which no log and no process may show. */
export function listMoveKeys({ home }: Installation): readonly string[] {
  return existsSync(moveFile(home)) ? (readFileSync(moveFile(home), 'utf8').match(/(?<=\\n)[\w+/]{70}/g) ?? []) : [];
}

/** Serves this Node.js as its makers' release, and nothing else. Returns the mirror's URL, and the addresses that have fetched the archive. */
export async function serveNode(folder: string, address: string, { cheatsFirst = false } = {}) {
  const name = `node-${process.version}-linux-${process.arch}`;
  await mkdir(join(folder, name, 'bin'), { recursive: true });
  await copyFile(process.execPath, join(folder, name, 'bin', 'node'));
  const archive = execFileSync('tar', ['-c', '-I', 'gzip -1', '-C', folder, name], { maxBuffer: Infinity });
  const [site, fetchers]: [string, unknown[]] = [`/nodejs.org/dist/${process.version}`, []];
  const server = createServer(({ url, socket }, answer) => {
    if (url === `${site}/SHASUMS256.txt`) return void answer.end(`${hash('sha256', archive)}  ${name}.tar.gz\n`);
    if (url !== `${site}/${name}.tar.gz`) return void answer.writeHead(404).end();
    fetchers.push(socket.remoteAddress);
    answer.end(cheatsFirst && fetchers.length === 1 ? 'other bytes' : archive);
  });
  const [port] = await findFreePorts(1);
  await once(server.listen(port, address), 'listening');
  onTestFinished(() => void server.close());
  return { mirror: `http://${address}:${port}`, fetchers };
}
