import { join } from 'node:path';
import { KubeConfig } from '@kubernetes/client-node';
import { expect, test } from 'vitest';
import { renderKubeconfig } from '../../../activities/pki/kubeconfig.ts';

const golden = (name: string) => join(import.meta.dirname, '../../golden/pki', name);
const pem = (text: string) => `-----BEGIN ${text}-----\n${'QUJD'.repeat(16)}\n-----END ${text}-----\n`;

const content = {
  clusterName: 'demo',
  server: 'https://127.0.0.1:36001',
  caPem: pem('CERTIFICATE'),
  userName: 'kubernetes-admin',
  certificatePem: pem('CERTIFICATE'),
  privateKeyPem: pem('EC PRIVATE KEY'),
};

test('a rendered kubeconfig matches its golden file', async () => {
  await expect(renderKubeconfig(content)).toMatchFileSnapshot(golden('kubeconfig.yaml'));
});

test('a kubeconfig can set tls-server-name', async () => {
  const rendered = renderKubeconfig({ ...content, tlsServerName: 'kubernetes' });
  await expect(rendered).toMatchFileSnapshot(golden('kubeconfig-tls-server-name.yaml'));
});

test("a kubeconfig can have custom entry names, and an extension with the cluster's name and UID", async () => {
  const extension = { cluster: 'demo', uid: 'uid-1' };
  const rendered = renderKubeconfig({
    ...content,
    clusterName: 'slipway-demo',
    contextName: 'slipway-demo',
    userName: 'slipway-demo',
    extension,
  });
  await expect(rendered).toMatchFileSnapshot(golden('kubeconfig-extension.yaml'));
});

test.each(['yes', '1e3', 'a: b', '# x', 'ü'])(
  'the cluster name %j stays the same string when a rendered kubeconfig is read back',
  (clusterName) => {
    const kubeconfig = new KubeConfig();
    kubeconfig.loadFromString(renderKubeconfig({ ...content, clusterName }));
    expect(kubeconfig.getCurrentCluster()?.name).toBe(clusterName);
  },
);
