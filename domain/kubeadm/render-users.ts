import type { BootstrapUser } from '../../api/desired-cluster.ts';
import { quote } from './quote.ts';

/**
 * Returns a script that adds users as cloud-init does. Only root can read it. Password hashes are passed to chpasswd
 * through standard input, so that they never appear in a process list.
 */
export function renderUsers(users: readonly BootstrapUser[], passwordHashes: readonly (string | undefined)[]): string {
  return users.map((user, index) => renderUser(user, passwordHashes[index])).join('\n');
}

function renderUser(user: BootstrapUser, passwordHash: string | undefined): string {
  return [...addUser(user), ...setPassword(user, passwordHash), ...allowSudo(user), ...authorizeKeys(user)].join('\n');
}

function addUser({ name, shell = '/bin/sh', groups = '', primaryGroup, gecos, homeDir, inactive }: BootstrapUser): readonly string[] {
  const more = groups
    .split(',')
    .map((group) => group.trim())
    .filter((group) => group !== '');
  const options = [
    '--create-home',
    `--shell ${quote(shell)}`,
    ...(more.length === 0 ? [] : [`--groups ${quote(more.join(','))}`]),
    ...(gecos === undefined ? [] : [`--comment ${quote(gecos)}`]),
    ...(homeDir === undefined ? [] : [`--home-dir ${quote(homeDir)}`]),
    // An inactive user's account gets an expiry date in 1970, so that no login is possible, not even with an SSH key.
    ...(inactive === true ? ['--expiredate 1'] : []),
  ];
  const wanted = [...more, ...(primaryGroup === undefined ? [] : [primaryGroup])];
  return [
    ...wanted.map((group) => `getent group ${quote(group)} >/dev/null || groupadd ${quote(group)}`),
    // Reuses an existing group with the user's name, such as operator or staff, because useradd would fail when it tries to create that
    // group.
    primaryGroup === undefined
      ? `gid=; if getent group ${quote(name)} >/dev/null; then gid=${quote(`--gid=${name}`)}; fi`
      : `gid=${quote(`--gid=${primaryGroup}`)}`,
    `id -u ${quote(name)} >/dev/null 2>&1 || useradd ${options.join(' ')} $gid ${quote(name)}`,
  ];
}

/**
 * Sets a user's password and locks it, unless the manifest sets lockPassword to false, as in cloud-init. A user without
 * a password cannot log in with one anyway.
 */
function setPassword({ name, lockPassword = true }: BootstrapUser, hash: string | undefined): readonly string[] {
  if (hash === undefined) return [];
  const lock = lockPassword ? [`usermod --lock ${quote(name)}`] : [];
  return [`printf '%s:%s\\n' ${quote(name)} ${quote(hash)} | chpasswd --encrypted`, ...lock];
}

function allowSudo({ name, sudo }: BootstrapUser): readonly string[] {
  if (sudo === undefined) return [];
  // sudo skips files with a dot in their name.
  const file = `/etc/sudoers.d/slipway-${name.replaceAll('.', '+')}`;
  return [`install -d -m 0750 /etc/sudoers.d`, `printf '%s %s\\n' ${quote(name)} ${quote(sudo)} > ${file}`, `chmod 0440 ${file}`];
}

function authorizeKeys({ name: user, sshAuthorizedKeys }: BootstrapUser): readonly string[] {
  if (sshAuthorizedKeys.length === 0) return [];
  const name = quote(user);
  const home = `"$(getent passwd ${name} | cut -d: -f6)"`;
  const group = `"$(id -gn ${name})"`;
  return [
    `install -d -m 0700 -o ${name} -g ${group} ${home}/.ssh`,
    // Appends to authorized_keys, as cloud-init does, because the file may already hold keys of the host's administrator and of Slipway.
    `keys=${home}/.ssh/authorized_keys`,
    `[ -z "$(tail -c 1 "$keys" 2>/dev/null)" ] || echo >> "$keys"`,
    `for key in ${sshAuthorizedKeys.map(quote).join(' ')}; do grep -qsxF -- "$key" "$keys" || printf '%s\\n' "$key" >> "$keys"; done`,
    `chown ${name}: ${home}/.ssh/authorized_keys`,
    `chmod 0600 ${home}/.ssh/authorized_keys`,
  ];
}
