import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { constants, tmpdir } from 'node:os';
import { join } from 'node:path';
import type { JumpAccess } from '../../api/host-pool.ts';
import { GeneralError, messageOf, SetupError } from '../../client/errors.ts';
import { shellWord } from '../../client/shell-word.ts';
import type { MachineAccess } from '../../workflows/contracts/request-contracts.ts';
import { withSignalHandler } from '../signals.ts';

/**
 * Parses the SSH credentials for a Machine that the worker returned. Errors never quote the text, because it contains a private key.
 * @throws GeneralError if the format is unexpected, for example because the worker has a different version
 */
export function parseMachineAccess(text: string): MachineAccess {
  const value: unknown = JSON.parse(text);
  if (isMachineAccess(value)) return value;
  throw new GeneralError({ what: "this version of the CLI does not understand the worker's answer", next: ['slipway down', 'slipway up'] });
}

function isMachineAccess(value: unknown): value is MachineAccess {
  if (typeof value !== 'object' || value === null) return false;
  const { host, port, user, privateKey, hostKey }: Partial<Record<keyof MachineAccess, unknown>> = value;
  return [host, user, privateKey, hostKey].every((part) => typeof part === 'string') && Number.isInteger(port);
}

/** File names relative to the folder in which ssh runs, because ssh would interpret spaces, quotes, % and $ in a full path. */
const [KEY, JUMP_KEY, KNOWN_HOSTS] = ['key', 'jump_key', 'known_hosts'];
/** Name of the jump host in KNOWN_HOSTS. No host has it, because it is not a DNS name. */
const JUMP_ALIAS = 'jump_host';

/**
 * Runs the system's ssh with the issued key and the stored host key of the machine. Both are in a temporary folder
 * that only the user can read. Ignores the user's own SSH configuration. Returns ssh's exit code.
 */
export async function runSsh(access: MachineAccess, remote: readonly string[]): Promise<number> {
  const { host, port, user, privateKey, hostKey, jumpHost } = access;
  const directory = await mkdtemp(join(tmpdir(), 'slipway-ssh-'));
  try {
    const writeKey = (name: string, key: string) => writeFile(join(directory, name), `${key.trimEnd()}\n`, { mode: 0o600 });
    await writeKey(KEY, privateKey);
    if (jumpHost?.privateKey !== undefined) await writeKey(JUMP_KEY, jumpHost.privateKey);
    // In known_hosts, a host with port 22 is listed without the port.
    const known = port === 22 ? host : `[${host}]:${port}`;
    const ofJumpHost = jumpHost === undefined ? '' : `${JUMP_ALIAS} ${jumpHost.hostKey}\n`;
    await writeFile(join(directory, KNOWN_HOSTS), `${known} ${hostKey}\n${ofJumpHost}`, { mode: 0o600 });
    const options = {
      IdentityFile: KEY,
      IdentitiesOnly: 'yes',
      IdentityAgent: 'none',
      UserKnownHostsFile: KNOWN_HOSTS,
      GlobalKnownHostsFile: '/dev/null',
      StrictHostKeyChecking: 'yes',
      PasswordAuthentication: 'no',
      LogLevel: 'ERROR',
      ...(jumpHost && { ProxyCommand: proxyCommand(jumpHost) }),
    };
    const flags = Object.entries(options).flatMap(([name, value]) => ['-o', `${name}=${value}`]);
    // Quotes each word of the remote command, because ssh joins them with spaces and a remote shell parses the result.
    return await spawnSsh(directory, ['-F', '/dev/null', ...flags, '-p', String(port), '-l', user, '--', host, ...remote.map(shellWord)]);
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}

/** Returns the command that leads through a jump host. It uses the user's own SSH configuration, and keys unless it has one. */
function proxyCommand({ address, port, user, privateKey }: JumpAccess): string {
  const pinned = [`UserKnownHostsFile=${KNOWN_HOSTS}`, `HostKeyAlias=${JUMP_ALIAS}`, 'StrictHostKeyChecking=yes'].flatMap((option) => [
    '-o',
    option,
  ]);
  const login = privateKey === undefined ? [] : ['-i', JUMP_KEY, '-o', 'IdentitiesOnly=yes'];
  return ['ssh', ...pinned, ...login, '-p', String(port), '-l', user, '-W', '[%h]:%p', '--', address].map(shellWord).join(' ');
}

async function spawnSsh(cwd: string, args: readonly string[]): Promise<number> {
  const child = spawn('ssh', args, { cwd, stdio: 'inherit' });
  try {
    // Ignores Ctrl-C, because ssh receives it too, and this process must still delete the key.
    await withSignalHandler(
      () => undefined,
      () => once(child, 'exit'),
    );
  } catch (cause) {
    throw new SetupError({
      what: `ssh cannot be started: ${messageOf(cause)}`,
      unchanged: 'nothing was run',
      next: ["install OpenSSH's client (package openssh-client)"],
      cause,
    });
  }
  return child.exitCode ?? 128 + (child.signalCode === null ? 0 : constants.signals[child.signalCode]);
}
