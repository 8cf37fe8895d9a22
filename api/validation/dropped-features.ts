import {
  argumentsAt,
  mapAt,
  problemAt,
  textAt,
  type ManifestDocument,
  type Path,
  type WrittenArgument,
} from '../read/manifest-document.ts';
import type { ManifestProblem } from '../read/manifest-problem.ts';
import { ofKind, type Resource } from '../read/read-resources.ts';
import { findDropped } from './versions.ts';
import { CLUSTER_CONFIGURATION, listKubeletArguments } from '../read/secret-sources.ts';

/** Programs of a control plane, by their field in a ClusterConfiguration. */
const PROGRAMS = { apiServer: 'kube-apiserver', controllerManager: 'kube-controller-manager', scheduler: 'kube-scheduler' };

/**
 * Refuses feature gates, flags and etcd releases that the requested Kubernetes version no longer supports. Kubernetes' programs would not
 * start with them, and an upgrade would show that only when its first new Machine joins.
 */
export const checkDroppedFeatures = (resources: readonly Resource[]): readonly ManifestProblem[] => [
  ...ofKind(resources, 'KubeadmControlPlane').flatMap((controlPlane) => {
    const { document } = controlPlane;
    const version = textAt(document, ['spec', 'version']) ?? '';
    return [
      ...checkKubeadmGates(document, version),
      ...checkEtcdTag(document, version),
      ...Object.entries(PROGRAMS).flatMap(([field, program]) =>
        checkArguments(document, version, program, argumentsAt(document, [...CLUSTER_CONFIGURATION, field, 'extraArgs'])),
      ),
      ...checkArguments(document, version, 'kubelet', listKubeletArguments(controlPlane)),
    ];
  }),
  ...ofKind(resources, 'MachineDeployment').flatMap(({ document }) => {
    const version = textAt(document, ['spec', 'template', 'spec', 'version']) ?? '';
    const template = textAt(document, ['spec', 'template', 'spec', 'bootstrap', 'configRef', 'name']);
    return ofKind(resources, 'KubeadmConfigTemplate')
      .filter(({ name }) => name === template)
      .flatMap((config) => checkArguments(config.document, version, 'kubelet', listKubeletArguments(config)));
  }),
];

const checkKubeadmGates = (document: ManifestDocument, version: string): readonly ManifestProblem[] => {
  const path: Path = [...CLUSTER_CONFIGURATION, 'featureGates'];
  return Object.keys(mapAt(document, path)).flatMap((gate) => {
    const since = findDropped(version, (dropped) => dropped.kubeadmFeatureGates, gate);
    return since === undefined ? [] : [gone(document, [...path, gate], `kubeadm ${since} dropped this feature gate`)];
  });
};

const checkEtcdTag = (document: ManifestDocument, version: string): readonly ManifestProblem[] => {
  const path: Path = [...CLUSTER_CONFIGURATION, 'etcd', 'local', 'imageTag'];
  const minor = /^v?(3\.\d+)\./.exec(textAt(document, path) ?? '')?.[1];
  const since = minor === undefined ? undefined : findDropped(version, (dropped) => dropped.etcd, minor);
  return since === undefined ? [] : [gone(document, path, `Kubernetes ${since} dropped etcd ${minor}`)];
};

const checkArguments = (document: ManifestDocument, version: string, program: string, written: readonly WrittenArgument[]) =>
  written.flatMap(({ name, value, path }) => {
    const since = findDropped(version, (dropped) => dropped.flags?.[program], name);
    if (since !== undefined) return [gone(document, path, `${program} ${since} dropped the flag --${name}`)];
    const gates = name === 'feature-gates' ? value.split(',').map((gate) => gate.split('=')[0]?.trim() ?? '') : [];
    return gates.flatMap((gate) => {
      const dropped = findDropped(version, ({ featureGates }) => featureGates, gate);
      return dropped === undefined ? [] : [gone(document, path, `Kubernetes ${dropped} dropped the feature gate ${gate}`)];
    });
  });

const gone = (document: ManifestDocument, path: Path, message: string): ManifestProblem =>
  problemAt(document, path, { reason: 'Unsupported value', message, expected: 'leave it out, or stay at an older version' });
