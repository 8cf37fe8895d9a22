import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { HostUnfitError } from '../../client/errors.ts';
import { type DescribedHost, type HostRefusal } from '../../domain/hosts/match-host.ts';
import { quote } from '../../domain/kubeadm/quote.ts';
import { shellWord } from '../../client/shell-word.ts';
import { writeStory } from '../terminal.ts';
import { describeOwnLogin, installLoginScript, removeLoginScript, ownUser } from '../../domain/hosts/own-login.ts';
import type { HostWithKey } from '../../client/hosts/host-with-key.ts';
import { nameHost } from '../../api/host-pool.ts';

/** Logs in with the user's own ssh, so that its configuration, agent, certificates, passwords and known hosts apply. */

/** In the order in which Slipway's worker asks for them. */
const readHostKeys = 'cat /etc/ssh/ssh_host_ed25519_key.pub || cat /etc/ssh/ssh_host_ecdsa_key.pub || cat /etc/ssh/ssh_host_rsa_key.pub';

/**
 * Installs a login for Slipway on a host, and gives it to `add`. Removes it again if `add` refuses the host. It stays after an error, because
 * the worker may have added the host.
 * @throws HostUnfitError
 */
export async function addByOwnSsh(
  host: Omit<DescribedHost, 'user'> & { readonly user?: string },
  add: (own: Pick<HostWithKey, 'described' | 'key'>) => Promise<HostRefusal | undefined>,
): Promise<HostRefusal | undefined> {
  const { address, user, port } = host;
  // The path of a socket may have only about 100 characters, which the temporary folder of macOS nearly has.
  const folder = await mkdtemp('/tmp/slipway-ssh-');
  const shared = ['-o', 'ControlMaster=auto', '-o', `ControlPath=${folder}/socket`, '-o', 'ControlPersist=120'];
  const login = [...(user === undefined ? [] : ['-l', user]), ...(port === undefined ? [] : ['-p', String(port)]), '--', address];
  const ssh = (flags: readonly string[], ...command: readonly string[]) =>
    run('ssh', [...shared, ...flags, ...login, ...command], flags.includes('-t'));
  const asRoot = (script: string) =>
    ssh(process.stdin.isTTY ? ['-q', '-t'] : [], `sh -c ${quote(`$([ "$(id -u)" = 0 ] || echo sudo) sh -c "$0"`)} ${quote(script)}`);
  const unfit = (what: string, ...next: readonly string[]) =>
    new HostUnfitError({ what: `${address}: ${what}`, unchanged: 'it was not added', next });
  try {
    const settings = await ssh(['-G', '-T']);
    if (settings === undefined) {
      throw unfit('ssh is not installed, or refuses its configuration', 'the same command with --user and --key-file');
    }
    const setting = (name: string) => new RegExp(`^${name} (.+)$`, 'm').exec(settings)?.[1];
    if ((setting('proxyjump') ?? setting('proxycommand')) !== undefined && host.jumpHost === undefined) {
      throw unfit(
        "your ssh reaches it through a proxy, for which Slipway's worker needs a login",
        'the same command with --jump and --jump-key-file',
      );
    }
    const hostKey = /^(?:ssh|ecdsa)-\S+ \S+/m.exec((await ssh([], `sh -c ${quote(`exec 2>/dev/null; echo; ${readHostKeys}`)}`)) ?? '')?.[0];
    if (hostKey === undefined) {
      throw unfit('your ssh cannot log in, or finds no host key in /etc/ssh', `ssh ${shellWord(address)}   (must work)`);
    }
    const file = join(folder, 'key');
    await run('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-C', 'slipway', '-f', file], false);
    const [key, publicKey] = [await readFile(file, 'utf8'), (await readFile(`${file}.pub`, 'utf8')).trim()];
    writeStory(`${address}: adding ${describeOwnLogin}`);
    if ((await asRoot(installLoginScript(publicKey))) === undefined) {
      throw unfit("Slipway's login was not installed", 'log in as root, or as a user who may run sudo; its password needs a terminal');
    }
    const reached = setting('hostname') ?? address;
    const alias = reached === address ? {} : { name: nameHost({ address }) };
    const described = { ...alias, hostKey, ...host, address: reached, port: Number(setting('port')), user: ownUser, ownKey: publicKey };
    const refused = await add({ described, key });
    if (refused === undefined) return undefined;
    await asRoot(removeLoginScript(publicKey));
    const allow = `if its sshd has AllowUsers, AllowGroups or another AuthorizedKeysFile, admit the user ${ownUser} there`;
    return refused.kind === 'unfit' ? { ...refused, next: [allow, ...refused.next] } : refused;
  } finally {
    await ssh(['-q', '-O', 'exit']);
    await rm(folder, { recursive: true, force: true });
  }
}

/** Returns what a program has printed, or undefined if it has failed. Its questions and errors go to the terminal. */
async function run(program: string, args: readonly string[], isInteractive: boolean): Promise<string | undefined> {
  const stderr = args.includes('-O') ? 'ignore' : 'inherit';
  const child = spawn(program, args, { stdio: isInteractive ? 'inherit' : ['ignore', 'pipe', stderr] });
  const [printed, [code] = []] = await Promise.all([child.stdout ? text(child.stdout) : '', once(child, 'exit').catch(() => undefined)]);
  return code === 0 ? printed : undefined;
}
