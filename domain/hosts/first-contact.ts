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
    ...(user === 'root' ? { disable_root: false } : {}),
    // "default" keeps the image's default user, for whom the cloud installs the account owner's SSH key.
    users: ['default', { name: user, ...rights, ssh_authorized_keys: [loginKey] }],
  };
  return `#cloud-config\n${JSON.stringify(config)}\n`;
}

/**
 * Replaces the SSH host key that a new machine got from its user data with the private key on standard input. Waits for cloud-init, which
 * may still hold apt's lock. Ignores cloud-init's exit status, because the host check finds the problems that matter to Slipway.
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
systemctl try-reload-or-restart ssh.service
`;
