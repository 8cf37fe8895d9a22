import { argumentsAt, isMap, problemAt, textAt, valueAt, type ManifestDocument, type Path } from '../read/manifest-document.ts';
import type { ManifestProblem } from '../read/manifest-problem.ts';
import { ofKind, type Resource } from '../read/read-resources.ts';
import { findDropped } from './versions.ts';

const CONFIG: Path = ['spec', 'kubeadmConfigSpec'];
const CLUSTER_CONFIG: Path = [...CONFIG, 'clusterConfiguration'];

/** A program of Kubernetes, and the path of its arguments in a document. */
type Arguments = { readonly program: string; readonly path: Path };

const CONTROL_PLANE_ARGUMENTS: readonly Arguments[] = [
  { program: 'kube-apiserver', path: [...CLUSTER_CONFIG, 'apiServer', 'extraArgs'] },
  { program: 'kube-controller-manager', path: [...CLUSTER_CONFIG, 'controllerManager', 'extraArgs'] },
  { program: 'kube-scheduler', path: [...CLUSTER_CONFIG, 'scheduler', 'extraArgs'] },
  { program: 'kubelet', path: [...CONFIG, 'initConfiguration', 'nodeRegistration', 'kubeletExtraArgs'] },
  { program: 'kubelet', path: [...CONFIG, 'joinConfiguration', 'nodeRegistration', 'kubeletExtraArgs'] },
];
const WORKER_ARGUMENTS: readonly Arguments[] = [
  { program: 'kubelet', path: ['spec', 'template', 'spec', 'joinConfiguration', 'nodeRegistration', 'kubeletExtraArgs'] },
];

/**
 * Refuses feature gates, flags and releases of etcd that the wanted Kubernetes version has dropped. Its programs would
 * not start with them, and that would show only when the first Machine of an upgrade joins.
 */
export const checkDroppedFeatures = (resources: readonly Resource[]): readonly ManifestProblem[] => [
  ...ofKind(resources, 'KubeadmControlPlane').flatMap(({ document }) => {
    const version = textAt(document, ['spec', 'version']) ?? '';
    return [
      ...checkKubeadmGates(document, version),
      ...checkEtcdTag(document, version),
      ...CONTROL_PLANE_ARGUMENTS.flatMap((place) => checkArguments(document, version, place)),
    ];
  }),
  ...ofKind(resources, 'MachineDeployment').flatMap(({ document }) => {
    const version = textAt(document, ['spec', 'template', 'spec', 'version']) ?? '';
    const template = textAt(document, ['spec', 'template', 'spec', 'bootstrap', 'configRef', 'name']);
    return ofKind(resources, 'KubeadmConfigTemplate')
      .filter(({ name }) => name === template)
      .flatMap((config) => WORKER_ARGUMENTS.flatMap((place) => checkArguments(config.document, version, place)));
  }),
];

const checkKubeadmGates = (document: ManifestDocument, version: string): readonly ManifestProblem[] => {
  const path: Path = [...CLUSTER_CONFIG, 'featureGates'];
  const gates = valueAt(document, path);
  return Object.keys(isMap(gates) ? gates : {}).flatMap((gate) => {
    const since = findDropped(version, (dropped) => dropped.kubeadmFeatureGates, gate);
    return since === undefined ? [] : [gone(document, [...path, gate], `kubeadm ${since} dropped this feature gate`)];
  });
};

const checkEtcdTag = (document: ManifestDocument, version: string): readonly ManifestProblem[] => {
  const path: Path = [...CLUSTER_CONFIG, 'etcd', 'local', 'imageTag'];
  const minor = /^v?(3\.\d+)\./.exec(textAt(document, path) ?? '')?.[1];
  const since = minor === undefined ? undefined : findDropped(version, (dropped) => dropped.etcd, minor);
  return since === undefined ? [] : [gone(document, path, `Kubernetes ${since} dropped etcd ${minor}`)];
};

const checkArguments = (document: ManifestDocument, version: string, { program, path: at }: Arguments): readonly ManifestProblem[] =>
  argumentsAt(document, at).flatMap(({ name, value, path }) => {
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
