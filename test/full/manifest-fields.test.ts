import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { stringify } from 'yaml';
import { z } from 'zod';
import { createCertificateAuthority, createServiceAccountKeys } from '../../activities/pki/certificate-authority.ts';
import { haproxyImage } from '../../api/versions.mjs';
import { docker, readInside } from '../e2e/harness/docker.ts';
import { expectSound } from '../e2e/harness/expect-sound.ts';
import { kubectlFor } from '../e2e/harness/kubectl.ts';
import { useInstallation } from '../e2e/harness/use-installation.ts';

const installed = useInstallation('manifest-fields');

/** Writes a copy of examples/every-option.yaml with this test's own certificates and image. */
async function writeExample(cluster: string, file: string): Promise<void> {
  const example = await readFile(new URL('../../examples/every-option.yaml', import.meta.url), 'utf8');
  const ca = await createCertificateAuthority({ commonName: 'mine', now: Date.now() });
  const serviceAccount = createServiceAccountKeys();
  const pairs = [
    ['ca', ca.certificatePem, ca.privateKeyPem],
    ['sa', serviceAccount.publicKeyPem, serviceAccount.privateKeyPem],
  ] as const;
  const secrets = pairs.map(([purpose, certificate, key]) =>
    stringify({
      apiVersion: 'v1',
      kind: 'Secret',
      metadata: { name: `${cluster}-${purpose}` },
      type: 'cluster.x-k8s.io/secret',
      stringData: { 'tls.crt': certificate, 'tls.key': key },
    }),
  );
  const preloading = example.replaceAll('every-option', cluster).replace('docker: {}', `docker: {preLoadImages: ["${haproxyImage}"]}`);
  await writeFile(file, [preloading.trimEnd(), ...secrets].join('\n---\n'));
}

const nodesSchema = z.object({
  items: z.array(
    z.object({
      metadata: z.object({ labels: z.record(z.string(), z.string()), annotations: z.record(z.string(), z.string()) }),
      spec: z.object({ taints: z.array(z.object({ key: z.string() })).default([]) }),
    }),
  ),
});

test('every option of the example manifest takes effect on the machines and in the cluster', async () => {
  const installation = installed();
  const cluster = installation.clusterName('fields');
  const file = join(installation.home.root, `${cluster}.yaml`);
  await writeExample(cluster, file);
  await installation.succeed(['apply', '--yes', '-f', file]);
  const { machines } = await expectSound(installation, cluster);
  const [controlPlane = '', worker = ''] = machines.map(({ name }) => name);
  const kubectl = await kubectlFor(installation, cluster);

  // The resources of the ClusterResourceSet are in the cluster. Its Secret is encrypted with a configuration from another Secret.
  expect(await kubectl('-n', 'apps', 'get', 'limitrange,secret', '-o', 'name')).toBe('limitrange/small\nsecret/registry\n');
  expect(await kubectl('-n', 'apps', 'get', 'networkpolicy', 'only-web', '-o', 'jsonpath={.spec.ingress[0].from}')).toBe(
    '[{"podSelector":{"matchLabels":{"app":"web"}}}]',
  );
  expect(await readInside(controlPlane, 'grep -c "identity: {}" /etc/kubernetes/encryption/config.yaml')).toBe('1');
  const scheduler = await kubectl('-n', 'kube-system', 'get', 'pod', '-l', 'component=kube-scheduler', '-o', 'yaml');
  expect(scheduler).toContain('example.com/patched: "yes"');

  // The cluster uses the certificates from the manifest, and its Machines have the preloaded image.
  expect(await readInside(controlPlane, 'openssl x509 -noout -subject -in /etc/kubernetes/pki/ca.crt')).toContain('CN = mine');
  expect(await readInside(worker, 'ctr --namespace k8s.io images ls -q')).toContain(haproxyImage);

  const { items } = nodesSchema.parse(JSON.parse(await kubectl('get', 'nodes', '-o', 'json')));
  // Kubernetes removes its own taints shortly after a Node is Ready, so they are ignored.
  const own = items.map(({ spec, ...node }) => ({
    ...node,
    spec: { ...spec, taints: spec.taints.filter(({ key }) => !key.startsWith('node.kubernetes.io/')) },
  }));
  const byRole = (role: string) => own.find(({ metadata }) => `node-role.kubernetes.io/${role}` in metadata.labels);
  expect(byRole('control-plane')).toMatchObject({
    metadata: {
      labels: { 'topology.kubernetes.io/zone': 'rack-a', 'node.cluster.x-k8s.io/pool': 'control' },
      annotations: {
        'node.cluster.x-k8s.io/rack': '7',
        'cluster.x-k8s.io/machine': controlPlane,
        'cluster.x-k8s.io/owner-kind': 'KubeadmControlPlane',
      },
    },
    spec: { taints: [{ key: 'node-role.kubernetes.io/control-plane' }] },
  });
  expect(byRole('worker')).toMatchObject({
    metadata: { labels: { 'topology.kubernetes.io/zone': 'rack-b' }, annotations: { 'cluster.x-k8s.io/cluster-name': cluster } },
    spec: { taints: [{ key: 'example.com/warming-up' }] },
  });
  const { Config } = await docker.getContainer(worker).inspect();
  expect(Config.Labels['dev.slipway.failure-domain']).toBe('rack-b');

  const facts = [
    'findmnt --noheadings --output FSTYPE /var/lib/scratch',
    'cat /etc/example/packed.conf',
    'id -gn operator; id -nG operator; getent passwd operator | cut -d: -f5-7',
    "getent shadow operator retired | cut -d: -f1,2,8 | sed 's/\\$6\\$example\\$.*:/HASH:/'",
    `ls -d /run/${cluster}; systemctl is-enabled slipway-boot-commands`,
  ];
  expect(await readInside(worker, facts.join('; '))).toBe(
    [
      'tmpfs',
      'packed',
      'operators',
      'operators adm watchers',
      'The one who looks after this:/srv/operator:/bin/bash',
      'operator:HASH:',
      'retired:!:1',
      `/run/${cluster}`,
      'enabled',
    ].join('\n'),
  );
});
