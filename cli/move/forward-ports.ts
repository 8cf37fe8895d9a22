import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { SetupError } from '../../client/errors.ts';
import type { LocalHome } from '../../client/local/home.ts';
import { productRoot } from '../../client/local/own-program.ts';
import { readRecord, runningRecord, writeRecord } from '../../client/local/process-record.ts';
import { lastLogLines } from '../../client/local/read-files.ts';
import { startProcess, untilReady } from '../../client/local/start-process.ts';
import { openTunnel } from '../../client/moved/host-link.ts';
import { findMoved, moveFile } from '../../client/moved/move-record.ts';
import { slipwayVersion } from '../../client/version.ts';
import { processIdentity } from '../../config/process-identity.mjs';
import { rememberedPorts } from '../local/ports.ts';
import { stopRecorded } from '../local/stop-process.ts';

/** Leads a port of this computer to one on Slipway's host, for browsers and other programs, until `down` or a reboot. @throws SetupError */
export async function ensureForward(home: LocalHome, port: number, localPort = port): Promise<void> {
  const [name, log] = [`forward-${localPort}`, join(home.logs, 'forward.log')] as const;
  if (runningRecord(home, name) !== undefined) return;
  const args = [join(productRoot, 'cli', 'bin.mjs'), 'move', '--forward', `${localPort}`, `${port}`];
  const started = await startProcess({ command: process.execPath, args, env: process.env, cwd: home.run, log });
  const [what, next] = [`port ${localPort} cannot be forwarded to Slipway's host`, ['fix that, then run the command again']];
  const isReady = (): boolean => readRecord(home, name)?.pid === started.pid;
  await untilReady(started, isReady, () => new SetupError({ what, evidence: lastLogLines(log, 4), next }));
}

/** Keeps Temporal and its Web UI at the ports that they had here, for browsers and other users. Returns the Web UI's. @throws SetupError */
export async function forwardInstallation(home: LocalHome, only?: 'uiPort'): Promise<number | undefined> {
  const there = findMoved(home)?.ports;
  const here = rememberedPorts(home) ?? there;
  if (there === undefined || here === undefined) return undefined;
  for (const name of only ? [only] : (['uiPort', 'port'] as const)) await ensureForward(home, there[name], here[name]);
  return here.uiPort;
}

/** Is the process of `ensureForward`. It records itself only once it has the port, because another user's program may listen there. */
export async function serveForward(home: LocalHome, [localPort = 0, port = 0]: readonly number[]): Promise<void> {
  const move = findMoved(home);
  if (move === undefined) return;
  const [{ address }, { pid }] = [await openTunnel(move, port, localPort), process];
  const facts = { pid, identity: processIdentity(pid) ?? '', startedAt: Date.now(), log: join(home.logs, 'forward.log') };
  writeRecord(home, { name: `forward-${localPort}`, address, version: slipwayVersion(), ...facts });
  setInterval(() => existsSync(moveFile(home)) || process.exit(), 5000);
}

export async function stopForwards(home: LocalHome): Promise<void> {
  for (const [, port] of readdirSync(home.run).map((file) => /^forward-(\d+)\.json$/.exec(file) ?? [])) {
    if (port !== undefined) await stopRecorded({ home, name: `forward-${Number(port)}`, graceMs: 1000 });
  }
}
