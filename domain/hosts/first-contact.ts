type KeyPair = { readonly privateKey: string; readonly publicKey: string };

/** Returns cloud-init's user data for a new machine. It is JSON, which is YAML too, so that a provisioner can read it without cloud-init. */
export function renderUserData({
  user,
  loginKey,
  hostKey,
}: {
  readonly user: string;
  readonly loginKey: string;
  readonly hostKey: KeyPair;
}): string {
  const rights = user === 'root' ? {} : { sudo: 'ALL=(ALL) NOPASSWD:ALL', shell: '/bin/bash' };
  const config = {
    ssh_keys: { ed25519_private: hostKey.privateKey, ed25519_public: hostKey.publicKey },
    ssh_pwauth: false,
    // Each sudo waits for DNS timeouts if the host's name is not in /etc/hosts.
    ...(user === 'root' ? { disable_root: false } : { manage_etc_hosts: 'localhost' }),
    // "default" keeps the OS image's default user, to which the cloud provider adds the SSH key of the cloud account.
    users: ['default', { name: user, ...rights, ssh_authorized_keys: [loginKey] }],
  };
  return `#cloud-config\n${JSON.stringify(config)}\n`;
}

/**
 * Replaces a new machine's initial SSH host key, which came from its user data, with the key on standard input. Waits for cloud-init, which
 * may hold apt's lock. Ignores cloud-init's exit status, because Slipway checks the host afterwards.
 */
export const replaceHostKeyScript = `set -eu
umask 077
key=/etc/ssh/ssh_host_ed25519_key
cat >"$key.new"
if command -v cloud-init >/dev/null; then cloud-init status --wait >/dev/null || true; fi
ssh-keygen -y -f "$key.new" >"$key.pub"
chmod 0644 "$key.pub"
mv "$key.new" "$key"
sync "$key"
unit=sshd.service
! systemctl cat ssh.service >/dev/null 2>&1 || unit=ssh.service
systemctl try-reload-or-restart $unit
`;
