import { createPublicKey } from 'node:crypto';
import { stringify } from 'yaml';
import type { Canaries } from './canaries.ts';

/** A command that keeps a copy of kubeadm's discovery file, which Slipway removes at the end of a join. */
const keepDiscovery = 'install -m 0600 /var/lib/slipway/bootstrap/discovery.conf /root/kept-discovery.conf';

export function bootstrapSecrets(canaries: Canaries, who: string) {
  return {
    files: [
      { path: '/etc/e2e/token', permissions: '0600', content: canaries.word(`${who} file`) },
      { path: '/etc/e2e/text', content: `password: ${canaries.sentence(`${who} file with signs`)}\n` },
      { path: '/etc/e2e/tls.key', permissions: '0600', content: canaries.privateKey(`${who} private key in a file`) },
      {
        path: '/etc/e2e/from',
        permissions: '0600',
        contentFrom: { secret: { name: 'e2e-values', key: `${who}-file`.replaceAll(' ', '-') } },
      },
      { path: '/etc/e2e/encoded', encoding: 'base64', content: Buffer.from(canaries.word(`${who} base64 file`)).toString('base64') },
    ],
    users: [{ name: 'e2e-operator', passwd: canaries.passwordHash(`${who} password`), groups: 'adm' }],
    bootCommands: [`BOOT=${canaries.word(`${who} boot command`)}; test -n "$BOOT"`],
    preKubeadmCommands: [`TOKEN=${canaries.word(`${who} command before`)}; test -n "$TOKEN"`],
    postKubeadmCommands: [
      `printf %s '${canaries.word(`${who} command after`)}' > /etc/e2e/after`,
      ...(who === 'worker' ? [keepDiscovery] : []),
    ],
  };
}

export const secret = (name: string, type: string, stringData: Readonly<Record<string, string>>) => ({
  apiVersion: 'v1',
  kind: 'Secret',
  metadata: { name },
  type,
  stringData,
});

/** Returns YAML for three Secrets: file contents of Machines, a ClusterResourceSet's resource, and the service account key. */
export function secretDocuments(canaries: Canaries, cluster: string): string {
  const key = canaries.privateKey('provided key for service accounts');
  const publicKey = createPublicKey(key).export({ type: 'spki', format: 'pem' });
  const delivered = {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name: 'delivered' },
    stringData: { token: canaries.word('delivered secret') },
  };
  const values = Object.fromEntries(
    ['control-plane', 'worker', 'failing'].map((who) => [`${who}-file`, canaries.word(`${who} file out of a Secret`)]),
  );
  const documents = [
    secret('e2e-values', 'Opaque', values),
    secret('e2e-delivered', 'addons.cluster.x-k8s.io/resource-set', { 'secret.yaml': stringify(delivered) }),
    secret(`${cluster}-sa`, 'cluster.x-k8s.io/secret', { 'tls.crt': publicKey, 'tls.key': key }),
    {
      apiVersion: 'addons.cluster.x-k8s.io/v1beta2',
      kind: 'ClusterResourceSet',
      metadata: { name: 'e2e' },
      spec: {
        clusterSelector: { matchExpressions: [{ key: 'unlabelled', operator: 'DoesNotExist' }] },
        resources: [{ kind: 'Secret', name: 'e2e-delivered' }],
      },
    },
  ];
  return documents.map((document) => `---\n${stringify(document)}`).join('');
}
