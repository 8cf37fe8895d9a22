import { describe, expect, test } from 'vitest';
import { kubernetesMinors } from '../../../api/kubernetes-releases.mjs';
import { findDropped } from '../../../api/validation/versions.ts';
import { problemsIn } from './support/parse-good.ts';
import { writeManifest } from './support/small-manifest.ts';
import { toV1Beta2, withField } from './support/to-v1beta2.ts';

const CONFIG = ['spec', 'kubeadmConfigSpec'];

const problemsOf = (version: string, path: readonly string[], value: unknown): readonly string[] => {
  const text = withField(toV1Beta2(writeManifest()), { kind: 'KubeadmControlPlane', path, value }).replaceAll(
    /version: v1\.\d+\.\d+/g,
    `version: ${version}`,
  );
  return problemsIn(text).map(({ message }) => message);
};

describe('features that a Kubernetes version has removed', () => {
  type Row = readonly [path: readonly string[], value: unknown, last: string, first: string, message: string];
  test.for<Row>([
    [
      [...CONFIG, 'clusterConfiguration', 'featureGates'],
      { ControlPlaneKubeletLocalMode: true },
      'v1.35.12',
      'v1.36.0',
      'kubeadm v1.36 dropped this feature gate',
    ],
    [
      [...CONFIG, 'clusterConfiguration', 'apiServer', 'extraArgs'],
      [{ name: 'feature-gates', value: 'RootlessA=true,AnonymousAuthConfigurableEndpoints=true' }],
      'v1.36.8',
      'v1.37.3',
      'Kubernetes v1.37 dropped the feature gate AnonymousAuthConfigurableEndpoints',
    ],
    [
      [...CONFIG, 'joinConfiguration', 'nodeRegistration', 'kubeletExtraArgs'],
      [{ name: 'feature-gates', value: 'MemoryManager=true' }],
      'v1.35.0',
      'v1.37.3',
      'Kubernetes v1.36 dropped the feature gate MemoryManager',
    ],
    [
      [...CONFIG, 'clusterConfiguration', 'etcd'],
      { local: { imageTag: '3.5.35-0' } },
      'v1.35.12',
      'v1.36.8',
      'Kubernetes v1.36 dropped etcd 3.5',
    ],
  ])('the field %j with the value %j is refused from the version that removed it', ([path, value, last, first, message]) => {
    expect(problemsOf(last, path, value)).toEqual([]);
    expect(problemsOf(first, path, value)).toEqual([message]);
  });

  test('every removed feature gate is listed for exactly one minor version', () => {
    const gates = Object.values(kubernetesMinors).flatMap(({ dropped }) => dropped.featureGates ?? []);
    expect(new Set(gates).size).toBe(gates.length);
    expect(findDropped('v1.34.0', ({ featureGates }) => featureGates, 'MemoryManager')).toBeUndefined();
  });
});
