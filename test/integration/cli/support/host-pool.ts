import type { LentHost } from '../../hosts/support/lent-host.ts';

/** A host to list in a test's SSHHostPool manifest. `more` holds additional fields for its entry. */
export type Written = { readonly host: LentHost; readonly name: string; readonly more?: object };

/** Returns the manifest of an SSHHostPool "racks", and of a Secret with the key of its first host. */
export function poolManifest(hosts: readonly Written[], ofPool: object = {}): string {
  const pool = {
    apiVersion: 'slipway.dev/v1alpha1',
    kind: 'SSHHostPool',
    metadata: { name: 'racks' },
    spec: {
      user: 'admin',
      sshKeySecretRef: { name: 'key' },
      ...ofPool,
      hosts: hosts.map(({ host, name, more }) => ({ name, address: '127.0.0.1', port: host.port, ...more })),
    },
  };
  const secret = {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name: 'key' },
    type: 'kubernetes.io/ssh-auth',
    stringData: { 'ssh-privatekey': hosts[0]?.host.clientKey.privateKey },
  };
  return `${JSON.stringify(pool)}\n---\n${JSON.stringify(secret)}\n`;
}
