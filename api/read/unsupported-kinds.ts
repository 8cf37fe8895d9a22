import { GROUPS, INFRASTRUCTURE_CLUSTERS, isKind, KIND_NAMES } from '../kinds.ts';
import { KUBELET_DROP_IN } from '../kubelet-settings.ts';
import { findNearest } from '../validation/suggestions.ts';
import { problemAt, textAt, type ManifestDocument, type Path } from './manifest-document.ts';
import type { ManifestProblem } from './manifest-problem.ts';
import type { Wrong } from '../validation/wrong.ts';

/** Advice for kinds that Slipway knows but does not support. */

const NO_CONTROLLER = 'leave it out: only a controller in a management cluster reads it';
const NO_POOLS = 'use a MachineDeployment';
const OF_POOL = 'name it in a MachinePool, or leave it out';
const OF_MACHINE = 'name it in a worker Machine, or write a template instead';

const INSTEAD: Readonly<Record<string, string>> = {
  DockerMachinePool: OF_POOL,
  DevMachinePool: OF_POOL,
  Machine: 'use a KubeadmControlPlane: only a worker can be a Machine of its own',
  MachineSet: 'use a MachineDeployment',
  DockerMachine: OF_MACHINE,
  DevMachine: OF_MACHINE,
  OpenStackMachine: OF_MACHINE,
  OpenStackClusterIdentity: 'name a Secret with clouds.yaml in the identityRef of the OpenStackCluster',
  SSHMachine: OF_MACHINE,
  BareMetalHost: 'list the host in an SSHHostPool',
  KubeadmConfig: 'use a KubeadmConfigTemplate, or the kubeadmConfigSpec of the KubeadmControlPlane',
  ClusterResourceSetBinding: 'leave it out',
  HelmReleaseProxy: 'leave it out: its HelmChartProxy is enough',
  SealedSecret: 'write a plain Secret: only a controller in a cluster can decrypt this one',
  ExternalSecret: 'write a plain Secret: only a controller in a cluster can fetch this one',
  Config: 'leave it out: a kubeconfig only tells kubectl how to reach an existing cluster',
};

const API_SERVER_FILE =
  "put it into files of the KubeadmControlPlane, mount it with the API server's extraVolumes, and name it in the API server's extraArgs";

const GENERATE = '"slipway generate cluster NAME" prints a manifest to begin with';

/** API group of the OpenStack Resource Controller, whose objects stand for resources of a cloud. */
const ORC = 'openstack.k-orc.cloud';

/** Advice for files of other tools, by API group. Some of their kinds have the same names as kinds that Slipway reads. */
const OTHER_TOOLS: Readonly<Record<string, string>> = {
  'kind.x-k8s.io': GENERATE,
  'kubeone.k8c.io': GENERATE,
  'k0sctl.k0sproject.io': GENERATE,
  'eksctl.io': GENERATE,
  'anywhere.eks.amazonaws.com': GENERATE,
  'kubeadm.k8s.io':
    'write its fields into the kubeadmConfigSpec of the KubeadmControlPlane, below clusterConfiguration, initConfiguration or joinConfiguration',
  'kubelet.config.k8s.io': `write its fields into kubeletConfiguration of the kubeadmConfigSpec or KubeadmConfigTemplate; for fields that are not there, ${KUBELET_DROP_IN}`,
  'kubeproxy.config.k8s.io':
    'leave it out: Slipway configures kube-proxy; choose its mode with the annotation slipway.dev/kube-proxy-mode of the Cluster; to run your own, add addon/kube-proxy to initConfiguration.skipPhases',
  'kubescheduler.config.k8s.io':
    "add it to files with clientConnection.kubeconfig: /etc/kubernetes/scheduler.conf, and name that file in the scheduler's extraVolumes and in its argument config",
  'apiserver.config.k8s.io': API_SERVER_FILE,
  'audit.k8s.io': API_SERVER_FILE,
  [ORC]: 'leave it out: make the resource in OpenStack, and name it by id or filter',
  'kustomize.config.k8s.io': 'build it first, and use the output: kubectl kustomize FOLDER',
};

/** Returns the advice for a file of another tool; undefined if the API group belongs to no known tool. */
export const findOtherTool = (group: string): string | undefined => (Object.hasOwn(OTHER_TOOLS, group) ? OTHER_TOOLS[group] : undefined);

/** Top-level fields that identify files of other tools, such as Docker Compose, which have no `kind`. */
const WITHOUT_KIND: readonly (readonly [field: string, message: string, expected: string])[] = [
  ['resources', 'is missing: this looks like a Kustomization', 'build it first, and use the output: kubectl kustomize FOLDER'],
  ['services', 'is missing: this looks like a file of Docker Compose', GENERATE],
  ['all', 'is missing: this looks like an Ansible inventory', 'import its hosts into the inventory: slipway host import -f FILE'],
  ['_meta', 'is missing: this looks like an Ansible inventory', 'import its hosts into the inventory: slipway host import -f FILE'],
];

/** Returns which tool a document without a kind seems to belong to; undefined if unknown. */
export const describeWithoutKind = (fields: Readonly<Record<string, unknown>>): Wrong | undefined => {
  const [, message, expected] = WITHOUT_KIND.find(([field]) => Object.hasOwn(fields, field)) ?? [];
  return message === undefined || expected === undefined ? undefined : { reason: 'Required value', message, expected };
};

const FROM_HOSTS = 'whose machines are your own hosts or come from a provisioner (docs/provisioners.md)';

/** Advice for kinds of other Cluster API providers, chosen by API group and suffix: for example "MachineTemplate" in AWSMachineTemplate. */
const BY_ENDING: readonly (readonly [group: string, ending: RegExp, instead: string])[] = [
  [GROUPS.infrastructure, /MachinePool(Template)?$/, NO_POOLS],
  [GROUPS.infrastructure, /ClusterTemplate$/, `use an SSHClusterTemplate, ${FROM_HOSTS}`],
  [GROUPS.infrastructure, /MachineTemplate$/, `use an SSHMachineTemplate, ${FROM_HOSTS}`],
  [GROUPS.infrastructure, /Cluster$/, `use an SSHCluster, ${FROM_HOSTS}`],
  [GROUPS.bootstrap, /Config(Template)?$/, 'use a KubeadmConfigTemplate: Slipway makes clusters with kubeadm'],
  [GROUPS.controlPlane, /ControlPlaneTemplate$/, 'use a KubeadmControlPlaneTemplate: Slipway makes clusters with kubeadm'],
  [GROUPS.controlPlane, /ControlPlane$/, 'use a KubeadmControlPlane: Slipway makes clusters with kubeadm'],
];

/** Returns whether an apiVersion is for ordinary Kubernetes objects, not for Slipway, Cluster API or one of its providers. */
export const isForWorkloads = (apiVersion: string): boolean =>
  apiVersion !== '' && !/((^|\.)cluster\.x-k8s\.io|^slipway\.dev)\//.test(apiVersion);

/** Returns what to use instead of a kind that is known but not supported; undefined for an unknown or mistyped kind. */
export const findReplacement = ({ kind, group }: { readonly kind: string; readonly group: string }): string | undefined => {
  const instead = Object.hasOwn(INSTEAD, kind) ? INSTEAD[kind] : undefined;
  if (instead !== undefined) return instead;
  if (!group.endsWith(`.${GROUPS.core}`)) return undefined;
  // Only one edit counts as a typo, because the kinds of providers differ in few letters: OscCluster is not meant as SSHCluster.
  if (findNearest(kind, KIND_NAMES, 1) !== undefined) return undefined;
  return BY_ENDING.find(([parent, ending]) => group.endsWith(parent) && ending.test(kind))?.[2] ?? NO_CONTROLLER;
};

/** Returns whether a document of a kind that Slipway does not read would add nothing to the cluster in Cluster API either. */
export const isSpare = (document: ManifestDocument): boolean => {
  const [kind, apiVersion] = [textAt(document, ['kind']) ?? '', textAt(document, ['apiVersion']) ?? ''];
  const [group = ''] = apiVersion.split('/');
  if (group === GROUPS.core || /^Machine(Set)?$/.test(kind)) return false;
  if (findOtherTool(group) !== undefined) return group === ORC;
  return isForWorkloads(apiVersion) || findReplacement({ kind, group }) !== undefined;
};

/** Returns the kinds that Clusters and ClusterClasses name for one of their parts, in all versions, without "Template". */
const listNamedKinds = (documents: readonly ManifestDocument[], part: 'infrastructure' | 'controlPlane') => {
  const paths = [[`${part}Ref`], [part, 'ref'], [part, 'templateRef']].map((reference): Path => ['spec', ...reference, 'kind']);
  return documents
    .filter((document) => /^Cluster(Class)?$/.test(textAt(document, ['kind']) ?? ''))
    .flatMap((document) => paths.map((path) => ({ document, path, kind: textAt(document, path)?.replace(/Template$/, '') ?? '' })))
    .filter(({ kind }) => kind !== '');
};

const isOtherControlPlane = (kind: string): boolean => !isKind(kind) && findNearest(kind, ['KubeadmControlPlane'], 1) === undefined;
const isOfOtherProvider = (kind: string): boolean => /^\w{1,50}Cluster$/.test(kind) && findNearest(kind, KIND_NAMES, 1) === undefined;

const findOtherControlPlane = (documents: readonly ManifestDocument[]): ManifestProblem | undefined => {
  const named = listNamedKinds(documents, 'controlPlane');
  const [first] = named;
  const hasOwn = documents.some((document) => textAt(document, ['kind'])?.startsWith('KubeadmControlPlane'));
  if (first === undefined || hasOwn || !named.every(({ kind }) => isOtherControlPlane(kind))) return undefined;
  return problemAt(first.document, first.path, {
    reason: 'Unsupported value',
    message: "this control plane is not kubeadm's, and Slipway makes clusters only with kubeadm",
    expected: `write a new manifest with a KubeadmControlPlane: ${GENERATE}`,
  });
};

/**
 * Returns the only problem of a manifest whose clusters are all for other providers. Its other problems would follow from this one. The
 * control plane comes first, because other machines do not help a manifest that is not for kubeadm.
 */
export const findOtherProvider = (documents: readonly ManifestDocument[]): ManifestProblem | undefined =>
  findOtherControlPlane(documents) ?? findOtherInfrastructure(documents);

const findOtherInfrastructure = (documents: readonly ManifestDocument[]): ManifestProblem | undefined => {
  const named = listNamedKinds(documents, 'infrastructure');
  const [first] = named;
  const hasOwn = documents.some(({ value }) => INFRASTRUCTURE_CLUSTERS.some((kind) => kind === value['kind']));
  if (first === undefined || hasOwn || !named.every(({ kind }) => isOfOtherProvider(kind))) return undefined;
  const bootstrap = documents
    .filter((document) => textAt(document, ['apiVersion'])?.startsWith(`${GROUPS.bootstrap}/`))
    .map((document) => textAt(document, ['kind']) ?? '')
    .find((kind) => !kind.startsWith('KubeadmConfig'));
  const cloud = /^Hetzner|^Proxmox/.exec(first.kind)?.[0].toLowerCase();
  const ofWorkers = bootstrap === undefined ? '' : `, and each ${bootstrap} by a KubeadmConfigTemplate`;
  return problemAt(first.document, first.path, {
    reason: 'Unsupported value',
    message: `this manifest is for the provider ${first.kind.replace(/Cluster$/, '')}, whose kinds Slipway does not read`,
    expected:
      cloud !== undefined
        ? `write a new manifest: slipway generate cluster NAME --infrastructure ${cloud}`
        : `let a provisioner make its machines (docs/provisioners.md): keep the other documents, and replace its cluster by an SSHCluster and its machine templates by SSHMachineTemplates${ofWorkers}`,
  });
};
