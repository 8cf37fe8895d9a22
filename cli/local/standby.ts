import { once } from 'node:events';
import { createServer, type Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { localHome } from '../../client/local/home.ts';
import { runningRecord, writeRecord } from '../../client/local/process-record.ts';
import { processIdentity } from '../../config/process-identity.mjs';
import { exemptThisHost } from '../../config/proxy.mjs';
import { isForStandby, standbySocket, type Part, type Question } from '../ask-standby.mjs';

type RunCommand = (words: readonly string[]) => Promise<void>;

const idleMs = 30 * 60_000;
const lookEveryMs = 5_000;

/**
 * Answers the commands of ask-standby.mjs, one at a time, until it has been idle for long or the installation is down. Only the owner can
 * enter the folder of its socket.
 */
export async function serveStandby(code: string, run: RunCommand): Promise<void> {
  const [home, address, { pid }] = [localHome(), standbySocket(), process];
  let [isBusy, askedAt] = [false, Date.now()];
  const take = async (socket: Socket, line: string): Promise<void> => {
    const question: Question = JSON.parse(line);
    if (question.code !== code) process.exit();
    if (isBusy || !isForStandby(question.words)) return;
    [isBusy, askedAt] = [true, Date.now()];
    await answer(question, (part) => socket.write(`${JSON.stringify(part)}\n`), run).finally(() => (isBusy = false));
  };
  const server = createServer((socket) => {
    const lines = createInterface(socket.on('error', () => undefined)).on('error', () => undefined);
    lines.once('line', (line) => void take(socket, line).finally(() => socket.end()));
  });
  await once(server.listen(address), 'listening');
  writeRecord(home, { name: 'standby', pid, identity: processIdentity(pid) ?? '', startedAt: askedAt, log: '', address, version: code });
  setInterval(() => {
    const isNeeded = runningRecord(home, 'temporal') !== undefined && runningRecord(home, 'standby')?.pid === pid;
    if (!isNeeded || Date.now() - askedAt > idleMs) process.exit();
  }, lookEveryMs);
}

/** Runs a command with the variables, the folder and the terminal of the process that has asked. */
async function answer({ words, cwd, env, ...screens }: Question, send: (part: Part) => boolean, run: RunCommand): Promise<void> {
  send({});
  for (const name of Object.keys(process.env)) delete process.env[name];
  exemptThisHost(Object.assign(process.env, env));
  process.chdir(cwd);
  for (const to of ['stdout', 'stderr'] as const) {
    const { isTTY, columns } = screens[to];
    Object.assign(process[to], { isTTY, columns, write: (text: string) => send({ to, text }) });
  }
  process.exitCode = 0;
  await run(words);
  process.chdir('/');
  send({ exitCode: process.exitCode });
}
