/**
 * Makes sshd take only keys. The lines go to the top of its main file, because the first value of a setting wins there. AuthenticationMethods
 * also holds in a Match block that allows passwords. Idempotent.
 */
export const keysOnlyScript = `set -eu
PATH=$PATH:/usr/sbin:/sbin
config=/etc/ssh/sshd_config
first='AuthenticationMethods publickey'
[ "$(head -n 1 $config 2>/dev/null)" != "$first" ] || exit 0
{
  printf '%s\\n' "$first" 'PasswordAuthentication no' 'KbdInteractiveAuthentication no'
  cat $config 2>/dev/null || echo "Include /usr$config"
} >$config.slipway
mkdir -p /run/sshd
sshd -t -f $config.slipway
mv $config.slipway $config
unit=sshd.service
! systemctl cat ssh.service >/dev/null 2>&1 || unit=ssh.service
systemctl try-reload-or-restart $unit`;

/** Removes the key pair that the cloud has given cloud-init from the users that got it. Spares keys that the manifest's `users` grant. */
export const revokeCloudKeysScript = `set -eu
given=$(cloud-init query v1.public_ssh_keys)
for key in $(echo "$given" | grep -oE 'AAAA[0-9A-Za-z+/=]{40,}'); do
  getent passwd | while IFS=: read -r name _ _ group _ home _; do
    [ -f "$home/.ssh/authorized_keys" ] && grep -qF "$key" "$home/.ssh/authorized_keys" || continue
    ! grep -s "^$name key " /var/lib/slipway/grants | grep -qF "$key" || continue
    setpriv --reuid "$name" --regid "$group" --clear-groups sed -i "\\|$key|d" "$home/.ssh/authorized_keys"
  done
done`;
