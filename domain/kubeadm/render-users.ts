import type { BootstrapUser } from '../../api/desired-cluster.ts';
import { quote } from './quote.ts';

/** Slipway's own login on a host. `key` is the base64 part of its public key; without it, no key of that user is removed. */
type OwnLogin = { readonly user: string; readonly key?: string };

/**
 * Returns a script that gives a Machine the manifest's users as cloud-init does, and takes back each earlier grant that they lack. A file on
 * the Machine lists the grants as lines "USER KIND VALUE", so that whatever else a user has stays. Password hashes are in no process list.
 * @param earlier users of former manifests. If the Machine has no file of grants yet, the script fills it with what it finds of them.
 */
export function renderUsers(
  users: readonly BootstrapUser[],
  passwordHashes: readonly (string | undefined)[],
  { login, earlier }: { readonly login: OwnLogin; readonly earlier?: readonly BootstrapUser[] },
): string {
  const wanted = users.flatMap((user, index) => (user.inactive === true ? [] : listGrants(user, passwordHashes[index])));
  const suspected = new Set(earlier?.flatMap((user) => listGrants(user, user.passwd && 'unknown')));
  return [
    '(',
    'set -eu',
    `login=${quote(login.user)} login_key=${quote(login.key ?? '')}`,
    `wanted=${quote(wanted.join('\n'))}`,
    functions,
    ...(earlier === undefined ? [] : [findEarlierGrants, `[ -e "$grants" ] || find_earlier ${quote([...suspected].join('\n'))}`]),
    '[ -e "$grants" ] || install -m 0600 /dev/null "$grants"',
    'each revoke "$(cat "$grants")"',
    ...users.map(addUser),
    'each grant "$wanted"',
    'exit "$failed"',
    ')',
  ].join('\n');
}

/** `login` comes first, so that it is also revoked first. */
function listGrants(user: BootstrapUser, hash: string | undefined): readonly string[] {
  const { name, shell = '/bin/sh', gecos = '', groups = '', primaryGroup, sudo, lockPassword = true, sshAuthorizedKeys } = user;
  return [
    'login yes',
    `profile ${gecos}:${shell}`,
    ...(primaryGroup === undefined ? [] : [`primary ${primaryGroup}`]),
    ...groups.split(',').flatMap((group) => (group.trim() === '' ? [] : `group ${group.trim()}`)),
    ...(hash === undefined ? [] : [`password ${lockPassword ? '!' : ''}${hash}`]),
    ...(sudo === undefined ? [] : [`sudo ${sudo}`]),
    ...sshAuthorizedKeys.map((key) => `key ${key}`),
  ].map((grant) => `${name} ${grant.trim()}`);
}

function addUser({ name, homeDir, primaryGroup = name }: BootstrapUser): string {
  return `add_user ${quote(name)} ${quote(primaryGroup)}${homeDir === undefined ? '' : ` --home-dir ${quote(homeDir)}`}`;
}

/**
 * As in cloud-init, an account that Slipway has not made gets only keys, sudo and a password. Slipway's own accounts expire without the grant
 * `login`, which also bars the keys that their users have added. The kinds `account`, `left` and `former-password` are notes, not grants.
 */
const functions = String.raw`PATH=$PATH:/usr/sbin:/sbin
grants=/var/lib/slipway/grants failed=0
mkdir -p /var/lib/slipway
exec 7</var/lib/slipway; flock 7
noted() { printf '%s\n' "$1" | grep -qsxFf - "$grants"; }
note() { noted "$1" || printf '%s\n' "$1" >>"$grants"; }
forget() { (umask 077; printf '%s\n' "$1" | grep -vxFf - "$grants" >"$grants.new" || [ $? = 1 ]) && mv "$grants.new" "$grants"; }
field() { getent "$1" "$name" | cut -d: -f"$2"; }
as_user() { setpriv --reuid "$name" --regid "$(id -g "$name")" --init-groups "$@"; }
is_member() { getent group "$1" | cut -d: -f4 | tr , '\n' | grep -qxF "$name"; }
add_group() { getent group "$1" >/dev/null || groupadd "$1"; }
set_password() { printf '%s:%s\n' "$name" "$1" | chpasswd --encrypted; }
login_works() { [ "$name" != "$login" ] || [ "$name" = root ] || as_user sudo -n true 2>/dev/null; }
each() {
  while read -r name kind value; do
    [ -n "$name" ] || continue
    line="$name $kind $value" home=$(field passwd 6)
    keys=$home/.ssh/authorized_keys
    # sudo skips files with a dot in their name, and slipway-ssh is the file of Slipway's own login.
    rule=/etc/sudoers.d/slipway-$(echo "$name" | sed 's/\./+/g; s/^ssh$/ssh+/')
    set +e; (set -e; "$1" </dev/null); status=$?; set -e
    [ "$status" = 0 ] || { echo "could not $1 $kind of user $name" >&2; failed=1; }
  done <<END
$2
END
}
add_user() {
  name=$1 group=$2; shift 2
  ! id -u "$name" >/dev/null 2>&1 || return 0
  add_group "$group"
  note "$name account made"; forget "$name login yes"
  useradd --create-home --expiredate 1 --gid "$group" "$@" "$name"
}
# Writes a rule, or deletes the file. Puts the former file back if Slipway could not become root any more.
set_sudo() {
  former=$(cat "$rule" 2>/dev/null) || true
  for text in "$1" "$former"; do
    mkdir -p /etc/sudoers.d
    if [ -z "$text" ]; then rm -f "$rule"; else printf '%s\n' "$text" >"$rule.new"; chmod 0440 "$rule.new"; mv "$rule.new" "$rule"; fi
    ! login_works || break
  done
  [ "$text" = "$1" ]
}
# Works as the user, who could otherwise point root at any file with a link.
edit_keys() {
  as_user sh -euc 'umask 077; chmod u+rwx "$1"; exec 8<"$1"; flock 8
    file=$(readlink -f "$1/authorized_keys"); [ -e "$file" ] || : >"$file"; [ -f "$file" ]; [ -r "$file" ] || chmod u+r "$file"
    rm -f "$file.new"; grep -avF -- "$2" "$file" >"$file.new" || [ $? = 1 ]
    [ -z "$3" ] || printf "%s\n" "$3" >>"$file.new"
    mv -f "$file.new" "$file"' - "$home/.ssh" "$@"
}
has_key() { [ -f "$keys" ] && grep -qaF -- "$1" "$keys"; }
# Prints the base64 part of a key's line. A key counts whatever its comment and options are.
key_in() { printf '%s\n' "$1" | grep -oE 'AAAA[0-9A-Za-z+/=]{40,}' | head -n 1 | grep . || printf '%s\n' "$1"; }
grant() {
  case $kind in login | profile | primary | group) noted "$name account made" || return 0 ;; esac
  case $kind in
  login)
    ! noted "$line" || return 0
    # The name may be another person's now.
    ! noted "$name left once" || [ ! -f "$keys" ] || as_user mv -fT "$keys" "$keys.former"
    usermod --expiredate '' "$name" ;;
  profile) noted "$line" || [ "$name" = "$login" ] || usermod --comment "$(echo "$value" | cut -d: -f1)" --shell "$(echo "$value" | cut -d: -f2-)" "$name" >/dev/null ;;
  primary) add_group "$value"; [ "$(id -gn "$name")" = "$value" ] || usermod --gid "$value" "$name" ;;
  group) ! is_member "$value" || return 0; add_group "$value"; note "$line"; gpasswd --add "$name" "$value" >/dev/null ;;
  password)
    ! noted "$line" || return 0
    # sshd may refuse even the keys of a user whose password is locked.
    case "$name $value" in "$login !"*) return 0 ;; esac
    grep -q "^$name former-password " "$grants" || note "$name former-password $(field shadow 2 | grep . || echo '*')"
    set_password "$value" ;;
  sudo) note "$line"; set_sudo "$name $value" || echo "user $name gets no sudo rule that would lock Slipway out" >&2 ;;
  key)
    ! has_key "$(key_in "$value")" || return 0
    [ -e "$home/.ssh" ] || install -d -m 0700 -o "$name" -g "$(id -g "$name")" "$home/.ssh"
    [ -L "$home/.ssh" ] || chown -h "$name" "$home/.ssh"
    note "$line"; edit_keys "$(key_in "$value")" "$value" ;;
  esac
  note "$line"
}
revoke() {
  case "
$wanted
" in *"
$line
"*) return 0 ;; esac
  case $kind in account | left | former-password) return 0 ;; esac
  [ -n "$home" ] || [ "$kind" = sudo ] || { forget "$line"; return; }
  case $kind in
  login)
    [ "$name" != "$login" ] || return 0
    usermod --expiredate 1 "$name"; note "$name left once"
    timeout 10 loginctl terminate-user "$name" 2>/dev/null || true ;;
  primary) [ "$name" != "$login" ] || return 0; add_group "$name"; usermod --gid "$name" "$name" >/dev/null ;;
  group)
    ! is_member "$value" || gpasswd --delete "$name" "$value" >/dev/null
    login_works || { gpasswd --add "$name" "$value" >/dev/null; return; } ;;
  password)
    former=$(sed -n "s/^$name former-password //p" "$grants")
    set_password "$(printf '%s\n' "$former" | grep . || echo '*')"; forget "$name former-password $former" ;;
  sudo) set_sudo '' || return 0 ;;
  key)
    key=$(key_in "$value")
    [ "$name" != "$login" ] || { [ -n "$login_key" ] && [ "$key" != "$login_key" ]; } || return 0
    ! has_key "$key" || edit_keys "$key" '' ;;
  esac
  forget "$line"
}`;

/**
 * Lists as grants what an earlier release has left of the suspected ones, and each of its sudo rules. An account is Slipway's if its home
 * folder is younger than Slipway's own folder. The first key of an older account is its owner's.
 */
const findEarlierGrants = String.raw`born() { stat -c %W "$1" 2>/dev/null || echo 0; }
is_young() { [ "$(born "$1")" -gt 0 ] && [ "$(born "$1")" -ge "$(born /var/lib/slipway)" ]; }
recognize() {
  [ -n "$home" ] || return 0
  case $kind in
  login) is_young "$home" || return 0; note "$name account made" ;;
  profile | primary | group) noted "$name account made" || return 0 ;;
  password) [ "$(field shadow 3)" -ge $(($(born /var/lib/slipway) / 86400)) ] || return 0 ;;
  sudo) grep -qsxF -- "$name $value" "$rule" || return 0 ;;
  key)
    has_key "$value" || return 0
    is_young "$home/.ssh" || [ "$(grep -a -m 1 '^[^#]' "$keys")" != "$value" ] || return 0 ;;
  esac
  note "$line"
}
find_earlier() {
  grants=$grants.found; install -m 0600 /dev/null "$grants"
  each recognize "$(cat /etc/sudoers.d/slipway-* 2>/dev/null | sed -n 's/^\([a-z_][a-z0-9_.-]*\) \(.*\)/\1 login yes\n\1 sudo \2/; T; /^slipway-ssh /!p')
$1"
  mv "$grants" /var/lib/slipway/grants; grants=/var/lib/slipway/grants
}`;
