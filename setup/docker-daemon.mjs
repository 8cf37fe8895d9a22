// @ts-check
/** Starts dockerd on hosts without systemd. */
import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdir, open, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { slipwayHome } from '../config/tool-paths.mjs';
import { foldersOnPath } from './run-command.mjs';

/** Returns where dockerd's log and process ID are stored. */
export function daemonPaths() {
  const folder = join(slipwayHome(), 'docker');
  return { folder, log: join(folder, 'dockerd.log'), pid: join(folder, 'dockerd.pid') };
}

/**
 * Starts dockerd as a detached process, because without systemd nothing else does. Stores its log and process ID in
 * Slipway's home.
 */
export async function startDaemon() {
  const path = findDaemon();
  if (path === undefined) throw new Error('dockerd is not on PATH though its package is installed');
  const { folder, log, pid } = daemonPaths();
  await mkdir(folder, { recursive: true });
  if ((await processName(pid)) === 'dockerd') return;
  // Removes the stale PID file, because dockerd does not start if it names any running process. After a reboot that can be a different
  // program.
  await rm(pid, { force: true });
  const containerdPid = '/var/run/docker/containerd/containerd.pid';
  if (existsSync(containerdPid) && (await processName(containerdPid)) !== 'containerd') await rm(containerdPid, { force: true });
  const output = await open(log, 'a');
  try {
    const child = spawn(path, ['--pidfile', pid], { detached: true, stdio: ['ignore', output.fd, output.fd] });
    child.on('error', () => undefined);
    child.unref();
  } finally {
    await output.close();
  }
}

/** Returns the path of the installed dockerd, which may be missing from the user's PATH. */
export function findDaemon() {
  return [...foldersOnPath(), '/usr/sbin', '/usr/bin', '/usr/local/bin'].map((folder) => join(folder, 'dockerd')).find(existsSync);
}

/** @param {string} pidFile */
async function processName(pidFile) {
  try {
    const pid = Number.parseInt(await readFile(pidFile, 'utf8'), 10);
    return (await readFile(`/proc/${pid}/comm`, 'utf8')).trim();
  } catch {
    return undefined;
  }
}

/**
 * Returns the end of dockerd's log for an error message.
 * @param {string} fallback
 */
export async function lastLines(fallback) {
  try {
    return (await readFile(daemonPaths().log, 'utf8')).trim().split('\n').slice(-5).join('\n    ');
  } catch {
    return fallback;
  }
}
