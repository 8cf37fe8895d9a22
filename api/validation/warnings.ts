import { KUBE_PROXY_MODE_ANNOTATION } from '../annotations.ts';
import { MACHINE_ARGUMENTS } from '../convert/bootstrap.ts';
import { selectsMachine } from '../drain-rule.ts';
import { KUBELET_FLAGS, adviseFixedField } from '../kubelet-settings.ts';
import { selects } from '../label-selector.ts';
import { argumentsAt, isMap, itemsAt, problemAt, textAt, valueAt, type ManifestDocument, type Path } from '../read/manifest-document.ts';
import type { ManifestProblem } from '../read/manifest-problem.ts';
import { findResource, ofKind, type Resource } from '../read/read-resources.ts';
import { CLUSTER_CONFIGURATION, CONFIG_PATHS, listKubeletArguments } from '../read/secret-sources.ts';
import { findUnmountedFiles } from './argument-rules.ts';
import { lacksServers } from './backend-rules.ts';
import { findCloudInitWarnings } from './cloud-init-rules.ts';
import { findDoubtfulOptions } from './known-options.ts';
import { findWrongUnits } from './quantities.ts';
import { findEmptyDeliveries } from './provided-rules.ts';
import { findUnusedEndpoints } from './endpoint-rules.ts';
import { holdsSecret } from './hidden.ts';
import { isImageOfKind } from './images.ts';
import { findIgnoredMetadata } from './metadata-warnings.ts';
import { isServerName } from './names.ts';
import { findOpenStackWarnings } from './openstack-rules.ts';
import { findMissingPrograms } from './remediation-rules.ts';
import { notUsed, type Warning } from './warning.ts';
import type { Wrong } from './wrong.ts';
import { labelsOfCluster } from '../machine-labels.ts';
import { listMachineOwners } from '../read/machine-owners.ts';
import { isUnset } from '../schema/fields.ts';

/** Returns whether the user has set a field. The number 0 and any non-empty map count as set. */
const isSet = (value: unknown): boolean => value === 0 || (isMap(value) ? Object.keys(value).length > 0 : !isUnset(value));

/** Paths of a MachineDeployment's strategy in v1beta1 and v1beta2. */
const STRATEGIES: readonly Path[] = [
  ['spec', 'strategy'],
  ['spec', 'rollout', 'strategy'],
];

/** Returns warnings for maxSurge and maxUnavailable with the strategy OnDelete, which ignores them. */
const findUnusedAmounts = (document: ManifestDocument): readonly Warning[] =>
  STRATEGIES.filter((strategy) => textAt(document, [...strategy, 'type']) === 'OnDelete').flatMap((strategy) =>
    ['maxSurge', 'maxUnavailable']
      .map((name): Path => [...strategy, 'rollingUpdate', name])
      .filter((path) => isSet(valueAt(document, path)))
      .map((path) => ({ path, wrong: notUsed('with OnDelete a machine is replaced only when you delete it') })),
  );

const findImagesOfKind = ({ document }: Resource): readonly Warning[] =>
  [['customImage'], ['backend', 'docker', 'customImage']]
    .map((field): Path => ['spec', 'template', 'spec', ...field])
    .filter((path) => isImageOfKind(textAt(document, path) ?? ''))
    .map((path) => ({ path, wrong: notUsed("Machines get Slipway's machine image of their Kubernetes version instead") }));

const FILES: readonly Path[] = [
  ['spec', 'kubeadmConfigSpec', 'files'],
  ['spec', 'template', 'spec', 'files'],
];

const findFixedKubeletFields = ({ document }: Resource): readonly Warning[] =>
  FILES.flatMap((files) =>
    itemsAt(document, files).flatMap((_file, index): readonly Warning[] => {
      const [path = '', content = ''] = ['path', 'content'].map((field) => textAt(document, [...files, index, field]));
      const expected = path.includes('kubelet') ? adviseFixedField(content) : undefined;
      const message =
        'a kubelet that has run does not start with another cpuManagerPolicy or memoryManagerPolicy, so a change in place fails';
      return expected === undefined ? [] : [{ path: [...files, index, 'path'], wrong: { message, expected } }];
    }),
  );

/** Returns warnings for valid settings that have no effect or are unwise. */
export const findWarnings = (resources: readonly Resource[]): readonly ManifestProblem[] => [
  ...findUnselected(resources),
  ...findUnusedDrainRules(resources),
  ...findUnusedProxyMode(resources),
  ...findUnusedEndpoints(resources),
  ...findEmptyDeliveries(resources),
  ...findMissingPrograms(resources),
  ...findOpenStackWarnings(resources),
  ...findDoubtfulOptions(resources),
  ...findUnmountedFiles(resources),
  ...findCloudInitWarnings(resources),
  ...resources.flatMap((resource) =>
    [
      ...findUnused(resource),
      ...findUnusedNtp(resource, resources),
      ...findIgnoredMetadata(resource),
      ...findSecrets(resource),
      ...findWrongUnits(resource),
      ...findImagesOfKind(resource),
      ...findFixedKubeletFields(resource),
    ].map(({ path, wrong }) => problemAt(resource.document, path, wrong)),
  ),
];

/** Returns warnings for ClusterResourceSets and HelmChartProxies whose selector does not match the labels of this Cluster. */
const findUnselected = (resources: readonly Resource[]): readonly ManifestProblem[] => {
  const labels = labelsOfCluster(findResource(resources, 'Cluster')?.manifest?.metadata ?? { name: '' });
  return [...ofKind(resources, 'ClusterResourceSet'), ...ofKind(resources, 'HelmChartProxy')]
    .filter(({ manifest }) => manifest !== undefined && !selects(manifest.spec.clusterSelector, labels))
    .map(({ document, kind }) =>
      problemAt(
        document,
        ['spec', 'clusterSelector'],
        notUsed("the selector does not match the Cluster's labels", `add them to the Cluster, or leave the ${kind} out`),
      ),
    );
};

/** Returns warnings for MachineDrainRules that select no Machine of this Cluster. */
const findUnusedDrainRules = (resources: readonly Resource[]): readonly ManifestProblem[] => {
  const cluster = labelsOfCluster(findResource(resources, 'Cluster')?.manifest?.metadata ?? { name: '' });
  const owners = listMachineOwners(resources);
  const wrong = notUsed('the rule selects no Machine', 'add its labels to a template of Machines or to the Cluster, or leave the rule out');
  return ofKind(resources, 'MachineDrainRule')
    .filter(({ manifest }) => !owners.some(({ labels }) => selectsMachine(manifest?.spec.machines, { machine: labels, cluster })))
    .map(({ document }) => problemAt(document, ['spec', 'machines'], wrong));
};

/** Returns a warning if the Cluster chooses a mode for a kube-proxy that kubeadm does not install. */
const findUnusedProxyMode = (resources: readonly Resource[]): readonly ManifestProblem[] => {
  const path: Path = ['metadata', 'annotations', KUBE_PROXY_MODE_ANNOTATION];
  const { initConfiguration } = findResource(resources, 'KubeadmControlPlane')?.manifest?.spec.kubeadmConfigSpec ?? {};
  const isSkipped = (initConfiguration?.skipPhases ?? []).some((phase) => phase === 'addon' || phase === 'addon/kube-proxy');
  return ofKind(resources, 'Cluster')
    .filter(({ document }) => isSkipped && textAt(document, path) !== undefined)
    .map(({ document }) => problemAt(document, path, notUsed('initConfiguration.skipPhases leaves kube-proxy out')));
};

/** Returns warnings for a KubeProxyConfiguration in a file or command, which users of Cluster API append to kubeadm's configuration. */
const findProxyConfigurations = (document: ManifestDocument, config: Path): readonly Warning[] => {
  const wrong = notUsed(
    'Slipway writes the KubeProxyConfiguration itself, and has no /run/kubeadm/kubeadm.yaml to append one to',
    `choose the mode with the annotation ${KUBE_PROXY_MODE_ANNOTATION} of the Cluster`,
  );
  return ['files', 'preKubeadmCommands'].flatMap((field) =>
    itemsAt(document, [...config, field]).flatMap((item, index) =>
      JSON.stringify(item).includes('KubeProxyConfiguration') ? [{ path: [...config, field, index], wrong }] : [],
    ),
  );
};

const WITHOUT_EFFECT = {
  useExperimentalRetryJoin: notUsed('Slipway retries a failed join itself'),
};

const findUnused = (resource: Resource): readonly Warning[] => {
  const { kind, document } = resource;
  if (kind === 'MachineDeployment') return findUnusedAmounts(document);
  const config = CONFIG_PATHS[kind];
  if (config === undefined) return [];
  return [
    ...Object.entries(WITHOUT_EFFECT)
      .map(([field, wrong]) => ({ path: [...config, field], wrong }))
      .filter(({ path }) => isSet(valueAt(document, path))),
    ...listKubeletArguments(resource)
      .filter(({ name }) => MACHINE_ARGUMENTS.includes(name))
      .map(({ path }) => ({ path, wrong: notUsed("the machine's container runtime decides it") })),
    ...findOverriddenSettings(resource, [...config, 'kubeletConfiguration']),
    ...findLockedPasswords(document, [...config, 'users']),
    ...findUnusedOverwrites(document, [...config, 'diskSetup', 'filesystems']),
    ...findProxyConfigurations(document, config),
  ];
};

const findUnusedNtp = ({ kind, document }: Resource, resources: readonly Resource[]): readonly Warning[] => {
  const config = CONFIG_PATHS[kind];
  if (config === undefined || !isSet(valueAt(document, [...config, 'ntp']))) return [];
  if (lacksServers(resources)) return [{ path: [...config, 'ntp'], wrong: notUsed('only servers have a clock of their own') }];
  const wrong = notUsed('it is neither a host name nor an IP address', 'write one such as "ntp.example.com"');
  return itemsAt(document, [...config, 'ntp', 'servers']).flatMap((server, index) =>
    isServerName(String(server)) ? [] : [{ path: [...config, 'ntp', 'servers', index], wrong }],
  );
};

const findUnusedOverwrites = (document: ManifestDocument, filesystems: Path): readonly Warning[] =>
  itemsAt(document, filesystems).flatMap((_filesystem, index) => {
    const path = [...filesystems, index, 'overwrite'];
    const isSearched = /^(any|auto|)$/.test(textAt(document, [...filesystems, index, 'partition']) ?? '');
    const wrong = notUsed('as in cloud-init, the partitions any and auto erase nothing', 'set partition to a number, or to none');
    return isSearched && valueAt(document, path) === true ? [{ path, wrong }] : [];
  });

/** Returns warnings for fields of kubeletConfiguration that the manifest also sets by a flag, because the kubelet prefers the flag. */
const findOverriddenSettings = (resource: Resource, settings: Path): readonly Warning[] =>
  Object.entries(KUBELET_FLAGS)
    .filter(
      ([field, flag]) =>
        isSet(valueAt(resource.document, [...settings, field])) && listKubeletArguments(resource).some(({ name }) => name === flag),
    )
    .map(([field, flag]) => ({ path: [...settings, field], wrong: notUsed(`the kubelet's argument ${flag} wins`, 'keep one of them') }));

const findLockedPasswords = (document: ManifestDocument, users: Path): readonly Warning[] =>
  itemsAt(document, users).flatMap((user, index) => {
    const field =
      isMap(user) && user['lockPassword'] === undefined ? ['passwd', 'passwdFrom'].find((name) => isSet(user[name])) : undefined;
    const wrong = notUsed('the password is locked by default, as with cloud-init', 'set lockPassword: false, or leave it out');
    return field === undefined ? [] : [{ path: [...users, index, field], wrong }];
  });

const METADATA: readonly Path[] = [['metadata'], ['spec', 'machineTemplate', 'metadata'], ['spec', 'template', 'metadata']];
const COMPONENTS: readonly Path[] = [['apiServer'], ['controllerManager'], ['scheduler'], ['etcd', 'local']];
const LABELS_AND_ARGUMENTS: readonly Path[] = [
  ...METADATA.flatMap((metadata) => ['labels', 'annotations'].map((field) => [...metadata, field])),
  ['spec', 'template', 'spec', 'parameters'],
  ...COMPONENTS.flatMap((component) => ['extraArgs', 'extraEnvs'].map((field) => [...CLUSTER_CONFIGURATION, ...component, field])),
];

const INSECURE: Wrong = {
  reason: 'Insecure',
  message: 'looks like a secret; labels, annotations and arguments are recorded in clear text',
  expected: 'put it into a file (files[].content), which is stored encrypted',
};

const INSECURE_VARIABLE: Wrong = {
  reason: 'Insecure',
  message: 'looks like a secret; variables are recorded in clear text, and the Pod shows them',
  expected: 'leave it out, or use one that all readers of the cluster may know',
};

const INSECURE_PARAMETER: Wrong = {
  reason: 'Insecure',
  message: "looks like a secret; a template's parameters are recorded in clear text",
  expected: "move it to the pool's provisioner, which is stored encrypted",
};

const findSecrets = (resource: Resource): readonly Warning[] =>
  [...LABELS_AND_ARGUMENTS.flatMap((path) => argumentsAt(resource.document, path)), ...listKubeletArguments(resource)]
    .filter(({ name, value }) => holdsSecret(name, value))
    .map(({ path }) => ({
      path,
      wrong: path.includes('extraEnvs') ? INSECURE_VARIABLE : path[3] === 'parameters' ? INSECURE_PARAMETER : INSECURE,
    }));
