import { setTimeout as delay } from 'node:timers/promises';
import { renderUserData } from '../../domain/hosts/first-contact.ts';
import type { Host } from '../../domain/hosts/host.ts';
import { hasHadKey, sshFingerprint } from '../../domain/hosts/ssh-fingerprint.ts';
import { hideGivenSecrets } from '../../domain/secrets/given-secrets.ts';
import { reportProgress } from '../runtime/progress.ts';
import { runProgram } from './run-program.ts';
import { lastLines } from '../ssh/last-lines.ts';
import { checkHosts } from './check-hosts.ts';
import { ReinstallError } from './errors.ts';
import { replaceFirstHostKey } from './first-contact.ts';
import type { Inventory } from './inventory.ts';
import { endQuarantine, setQuarantine, type ForgetNode } from './quarantine.ts';
import { runsSlipway } from './own-host.ts';
import { publicKeyOf } from '../pki/ssh-keys.ts';

const pollMs = 3_000;

type Deps = { readonly inventory: Inventory; readonly now: () => number };

/** Loads the host, its reinstall command, its SSH keys and the time left. Undefined: the host is claimed, or no reinstall is running. */
async function findReinstall({ inventory, now }: Deps, name: string) {
  const { host, claim } = await inventory.find(name);
  const { quarantined, reinstall } = host;
  if (claim !== undefined || quarantined?.reinstall !== 'running') return undefined;
  if (reinstall === undefined) throw new ReinstallError('its pool no longer has a reinstall program');
  if (runsSlipway(host.facts)) throw new ReinstallError('Slipway itself runs on it');
  return {
    host,
    command: reinstall.command,
    timeoutMs: Math.max(1, quarantined.at + reinstall.timeoutMs - now()),
    privateKey: await inventory.loadKey(name),
    jump: await inventory.findJump(host),
    ...(await inventory.ensureHostKeys(name, quarantined.at)),
  };
}

/** Runs the host's reinstall program, unless the new system answers already. */
export async function runReinstall(deps: Deps, name: string, signal: AbortSignal): Promise<void> {
  const found = await findReinstall(deps, name);
  if (found === undefined || typeof (await replaceFirstHostKey(found, signal)) === 'string') return;
  const { host, command, timeoutMs, privateKey, firstHostKey } = found;
  const userData = renderUserData({ user: host.user, loginKey: publicKeyOf(privateKey), hostKey: firstHostKey });
  const { problem, stderr } = await runProgram({ words: command, env: [], timeoutMs, dropsOutput: true }, userData, signal);
  signal.throwIfAborted();
  if (problem === undefined) return;
  const said = lastLines(hideGivenSecrets(stderr, { args: command.slice(1), inherited: process.env }), 5).replaceAll('\n', ' | ');
  // Names only the program, because the arguments may contain a password.
  throw new ReinstallError(`${command[0]} ${problem}${said === '' ? '' : `; it said: ${said}`}`);
}

/** Waits for the new system, pins its final host key, checks the host, and frees it. */
export async function admitReinstalled(
  deps: Parameters<typeof checkHosts>[0] & { readonly forgetNode: ForgetNode },
  name: string,
  signal: AbortSignal,
): Promise<void> {
  for (;;) {
    const found = await findReinstall(deps, name);
    if (found === undefined) return;
    const key = await replaceFirstHostKey(found, signal);
    if (key === 'final') {
      const host = await deps.inventory.update(name, (before) => withNewSystem(before, found.hostKey.publicKey, deps.now()));
      await checkHosts(deps, [name], signal);
      return endQuarantine(deps, host, signal);
    }
    if (typeof key === 'object') {
      if (found.timeoutMs <= 1) throw new ReinstallError(`its new system has not answered in time: ${key.reason}`);
      reportProgress({ phase: 'reinstall', waitingFor: `the new system of host ${name}`, detail: key.reason });
    }
    await delay(pollMs, undefined, { signal });
  }
}

/** Leaves the host in quarantine for a person. */
export async function giveUpReinstall({ inventory, now }: Deps, name: string, reason: string): Promise<void> {
  const { quarantined } = (await inventory.find(name)).host;
  if (quarantined?.reinstall !== 'running') return;
  await setQuarantine(inventory, name, { ...quarantined, at: now(), reinstall: 'failed', reason: `its reinstall failed: ${reason}` });
}

function withNewSystem(host: Host, publicKey: string, now: number): Host {
  if (hasHadKey(host, publicKey)) return host;
  const formerHostKeys = [...(host.formerHostKeys ?? []), sshFingerprint(host.hostKey)];
  return { ...host, hostKey: publicKey.split(' ', 2).join(' '), formerHostKeys, formerUses: [], reinstalledAt: now };
}
