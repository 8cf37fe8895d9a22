import { describe, expect, test } from 'vitest';
import { listClusterExamples, readExample, readFixture } from './support/edit-manifest.ts';
import { parseGood } from './support/parse-good.ts';

describe('manifests like those that Cluster API publishes for Docker', () => {
  test("accepts Cluster API's end-to-end test template, with failure domains and the Docker socket", () => {
    const { cluster, warnings } = parseGood(readFixture('shape-e2e.yaml'));
    expect(cluster.controlPlane.clusterConfiguration.apiServer.certSANs).toEqual([
      'localhost',
      '127.0.0.1',
      '0.0.0.0',
      'host.docker.internal',
    ]);
    expect(cluster.machineDeployments[0]?.infrastructure.extraMounts).toEqual([
      { hostPath: '/var/run/docker.sock', containerPath: '/var/run/docker.sock', readOnly: false },
    ]);
    expect(warnings).toEqual([]);
    expect(cluster.failureDomains?.length).toBeGreaterThan(1);
    expect(cluster.machineDeployments.map(({ failureDomain }) => failureDomain)).toContain('fd4');
  });

  test("accepts Cluster API's development template, with kubelet arguments, a socket without scheme and an empty selector", () => {
    const { cluster, warnings } = parseGood(readFixture('shape-development.yaml'));
    expect(cluster.controlPlane.clusterConfiguration.controllerManager.extraArgs).toEqual({
      'enable-hostpath-provisioner': 'true',
    });
    expect(cluster.controlPlane.initNodeRegistration.kubeletExtraArgs).toEqual({
      'eviction-hard': 'nodefs.available<0%,nodefs.inodesFree<0%,imagefs.available<0%',
      'fail-swap-on': 'false',
    });
    expect(warnings).toHaveLength(4);
    expect(warnings.every((warning) => /cgroup-(driver|root): Not used/.test(warning))).toBe(true);
  });
});

describe('manifests in examples/', () => {
  const examples = listClusterExamples();

  test('the main example manifests exist in examples/', () => {
    expect(examples).toEqual(expect.arrayContaining(['demo.yaml', 'ha.yaml', 'node-options.yaml', 'v1beta2.yaml']));
  });

  test.for(examples)('the example %s is valid and causes no warnings', (name) => {
    expect(parseGood(readExample(name)).warnings).toEqual([]);
  });

  test.for([
    ['demo.yaml', 'demo', 1, [2]],
    ['ha.yaml', 'ha', 3, [3]],
    ['node-options.yaml', 'options', 1, [1, 2]],
    ['v1beta2.yaml', 'newer', 1, [2]],
    ['upgrade.yaml', 'upgrade', 3, [2]],
  ] as const)('the example %s describes cluster %s with %i control planes and %j workers', ([file, name, controlPlanes, workers]) => {
    const { cluster } = parseGood(readExample(file));
    expect(cluster.name).toBe(name);
    expect(cluster.controlPlane.replicas).toBe(controlPlanes);
    expect(cluster.machineDeployments.map(({ replicas }) => replicas)).toEqual(workers);
  });
});
