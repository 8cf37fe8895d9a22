import { expect, onTestFinished, test, vi } from 'vitest';
import { generateShortManifest } from '../../../api/generate/short-manifest.ts';
import { newestRelease } from '../../../api/kubernetes-releases.mjs';
import { readHosts } from '../../../cli/hosts/read-hosts.ts';

test('host import reads the pool of a generated manifest, whose Cluster has a topology', async () => {
  vi.stubEnv('HCLOUD_TOKEN', 'a'.repeat(64));
  onTestFinished(() => void vi.unstubAllEnvs());
  const text = generateShortManifest({
    name: 'prod',
    infrastructure: 'ssh',
    kubernetesVersion: newestRelease,
    controlPlaneMachineCount: 3,
    workerMachineCount: 2,
    cloud: { name: 'hetzner', parameters: {} },
  });
  expect(text).toContain('topology:');
  expect((await readHosts({ text, source: 'prod.yaml' }, {})).pools).toMatchObject([{ name: 'prod', nodeNetwork: '10.0.0.0/16' }]);
});
