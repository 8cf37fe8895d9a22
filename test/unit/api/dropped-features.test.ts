import { describe, expect, test } from 'vitest';
import { problemsIn } from './support/parse-good.ts';
import { set } from './support/small-manifest.ts';
import { writeV1Beta2 } from './support/to-v1beta2.ts';

const messagesFor = (version: string, field: string, value: unknown): readonly string[] => {
  const text = writeV1Beta2(set('KubeadmControlPlane', `spec.kubeadmConfigSpec.${field}`, value));
  return problemsIn(text.replaceAll(/version: v1\.\d+\.\d+/g, `version: ${version}`)).map(({ message }) => message);
};

describe('features that a Kubernetes version has removed', () => {
  type Row = readonly [path: string, value: unknown, last: string, first: string, message: string];
  test.for<Row>([
    [
      'clusterConfiguration.featureGates',
      { ControlPlaneKubeletLocalMode: true },
      'v1.35.12',
      'v1.36.0',
      'kubeadm v1.36 dropped the feature gate ControlPlaneKubeletLocalMode',
    ],
    [
      'clusterConfiguration.apiServer.extraArgs',
      [{ name: 'feature-gates', value: 'AllBeta=true,AnonymousAuthConfigurableEndpoints=true' }],
      'v1.36.8',
      'v1.37.3',
      'Kubernetes v1.37 dropped the feature gate AnonymousAuthConfigurableEndpoints',
    ],
    [
      'joinConfiguration.nodeRegistration.kubeletExtraArgs',
      [{ name: 'feature-gates', value: 'MemoryManager=true' }],
      'v1.35.0',
      'v1.37.3',
      'Kubernetes v1.36 dropped the feature gate MemoryManager',
    ],
    ['clusterConfiguration.etcd', { local: { imageTag: '3.5.35-0' } }, 'v1.35.12', 'v1.36.8', 'Kubernetes v1.36 dropped etcd 3.5'],
  ])(
    'a feature in the field %s is accepted only for Kubernetes versions that have not removed it yet',
    ([path, value, last, first, message]) => {
      expect(messagesFor(last, path, value)).toEqual([]);
      expect(messagesFor(first, path, value)).toEqual([message]);
    },
  );
});
