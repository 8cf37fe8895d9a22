import { describe, expect, test } from 'vitest';
import { parseGood, problemsOf } from './support/parse-good.ts';
import { set, writeManifest, type Setting } from './support/small-manifest.ts';
import { toV1Beta2 } from './support/to-v1beta2.ts';

const endpoint = { host: '192.0.2.10', port: 8443 };
const loadBalancer = { hosts: ['node-1', 'node-2'] };
const onCluster = (value: object) => set('Cluster', 'spec.controlPlaneEndpoint', value);
const hosts = (spec: object) => set('SSHCluster', 'spec', spec);

describe.each([
  ['v1beta1', writeManifest],
  ['v1beta2', (...settings: readonly Setting[]) => toV1Beta2(writeManifest(...settings))],
])('the controlPlaneEndpoint of a Cluster in %s', (_version, write) => {
  test.for([{}, { loadBalancer }, { loadBalancer: { pool: 'cloud' } }, { controlPlaneEndpoint: { host: endpoint.host } }])(
    'means the same as in the SSHCluster, whose spec is %j',
    (spec) => {
      const three = set('KubeadmControlPlane', 'spec.replicas', 3);
      expect(parseGood(write(onCluster(endpoint), hosts(spec), three))).toEqual(
        parseGood(write(hosts({ ...spec, controlPlaneEndpoint: endpoint }), three)),
      );
    },
  );

  test.for([
    [{ ...endpoint, host: '192.0.2.11' }, { controlPlaneEndpoint: endpoint }, /host: .*differs .* SSHCluster, 192\.0\.2\.10/],
    [{ ...endpoint, port: 443 }, { controlPlaneEndpoint: endpoint }, /port: .*differs .* SSHCluster, 8443/],
    [{ host: 'api.example.com' }, { loadBalancer }, / Cluster\/demo: .*must be an IPv4 address/],
    [{ host: '10.244.1.10' }, {}, /inside the network of Pods/],
  ] as const)('is refused as %j beside the SSHCluster %j', ([value, spec, problem]) => {
    expect(problemsOf(write(onCluster(value), hosts(spec)))).toEqual([expect.stringMatching(problem)]);
  });
});

test("kubeadm's controlPlaneEndpoint may repeat that of the Cluster", () => {
  const repeated = set('KubeadmControlPlane', 'spec.kubeadmConfigSpec.clusterConfiguration.controlPlaneEndpoint', '192.0.2.10:8443');
  expect(problemsOf(writeManifest(onCluster(endpoint), hosts({}), repeated))).toEqual([]);
});
