// @ts-check
import { readFileSync } from 'node:fs';

/**
 * Returns a fingerprint of a process, based on its start time, to detect a reused PID. Returns undefined if the process does not exist or
 * is a zombie.
 * @param {number} pid
 */
export function processIdentity(pid) {
  return process.platform === 'linux' ? linuxIdentity(pid) : psIdentity(pid);
}

/**
 * Returns the environment with which one of the user's processes was started; nothing if the system does not show it.
 * @param {number} pid
 * @returns {NodeJS.ProcessEnv}
 */
export function processEnvironment(pid) {
  try {
    const entries =
      process.platform === 'linux'
        ? readFileSync(`/proc/${pid}/environ`, 'utf8').split('\0')
        : ps(pid, '-wwE', '-o', 'command=').split(/ (?=\w+=)/);
    return Object.fromEntries(entries.map((entry) => entry.split(/=(.*)/s, 2)));
  } catch {
    return {};
  }
}

/** @param {number} pid */
function linuxIdentity(pid) {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
    // In /proc/PID/stat, the command's name can contain spaces and parentheses, so fields are counted after the last parenthesis.
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    const [state] = fields;
    const startTicks = fields[19];
    if (state === 'Z' || state === 'X' || startTicks === undefined) return undefined;
    const boot = readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim();
    return `${boot}/${startTicks}`;
  } catch {
    return undefined;
  }
}

/**
 * @param {number} pid
 * @param {string[]} flags
 */
function ps(pid, ...flags) {
  // Imports node:child_process lazily, because Linux does not need it and loading it would delay every command.
  const { execFileSync } = process.getBuiltinModule('node:child_process');
  return execFileSync('ps', [...flags, '-p', String(pid)], { encoding: 'utf8', timeout: 5_000 }).trim();
}

/** @param {number} pid */
function psIdentity(pid) {
  try {
    const line = ps(pid, '-o', 'stat=,lstart=');
    return line === '' || line.startsWith('Z') ? undefined : line.replace(/^\S+\s+/, '');
  } catch {
    return undefined;
  }
}
