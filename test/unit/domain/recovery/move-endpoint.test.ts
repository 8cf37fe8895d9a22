import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { moveKubeconfig } from '../../../../domain/kubeadm/move-kubeconfig.ts';
import { moveContainers, type PodTemplateSpec } from '../../../../domain/recovery/move-containers.ts';

/** The kubeconfig of kube-proxy, as kubeadm writes it (addons/proxy/manifests.go). */
const kubeProxy = `apiVersion: v1
kind: Config
clusters:
- cluster:
    certificate-authority: /var/run/secrets/kubernetes.io/serviceaccount/ca.crt
    server: https://172.30.4.2:6443
  name: default
contexts:
- context:
    cluster: default
    namespace: default
    user: default
  name: default
current-context: default
users:
- name: default
  user:
    tokenFile: /var/run/secrets/kubernetes.io/serviceaccount/token
`;
const to = 'https://172.30.9.2:6443';

describe('moving a kubeconfig to a new API address', () => {
  test('moving a kubeconfig to a new API address changes nothing but that address', () => {
    const moved = moveKubeconfig(kubeProxy, to) ?? '';
    expect(parse(moved)).toEqual(parse(kubeProxy.replace('https://172.30.4.2:6443', to)));
    expect(moveKubeconfig(moved, to)).toBeUndefined();
  });

  test.each(['', 'null', '[]', 'clusters: none', 'kind: Config'])('moving the API address ignores %j, which is no kubeconfig', (text) => {
    expect(moveKubeconfig(text, to)).toBeUndefined();
  });
});

const env = (value: string) => [{ name: 'POD_NAME' }, { name: 'KUBERNETES_SERVICE_HOST', value }];
const move = { from: '172.30.4.2', to: '172.30.9.2' };
const moved = (name: string) => ({ name, env: [{ name: 'KUBERNETES_SERVICE_HOST', value: '172.30.9.2' }] });

describe('moving containers to a new API address', () => {
  test.each<[string, PodTemplateSpec, ReturnType<typeof moveContainers>]>([
    [
      'changes the API address variable only in containers that have the old address',
      { containers: [{ name: 'a', env: env('172.30.4.2') }, { name: 'b', env: env('10.0.0.1') }, { name: 'c' }] },
      { containers: [moved('a')] },
    ],
    [
      'changes the API address variable in init containers too',
      { initContainers: [{ name: 'i', env: env('172.30.4.2') }], containers: [{ name: 'a', env: env('172.30.4.2') }] },
      { initContainers: [moved('i')], containers: [moved('a')] },
    ],
    ['changes nothing in a container that already has the new address', { containers: [{ name: 'a', env: env('172.30.9.2') }] }, undefined],
    [
      'changes nothing if only an unrelated variable holds the old address',
      { containers: [{ name: 'a', env: [{ name: 'DATABASE', value: '172.30.4.2' }] }] },
      undefined,
    ],
    ['changes nothing in a Pod template without containers', {}, undefined],
  ])("moving a cluster's endpoint %s", (_which, spec, expected) => {
    expect(moveContainers(spec, move)).toEqual(expected);
  });
});
