/** Writes the objects that Cluster API's topology controller would make of a class's patched templates. */
import { apiVersionOf, type Kind } from '../kinds.ts';
import { CLUSTER_LABEL, DEPLOYMENT_LABEL } from '../machine-labels.ts';
import type { Traced } from '../read/traced.ts';
import { belongsOnMachines } from '../validation/metadata-warnings.ts';
import { withFields } from './json-patch.ts';
import { fieldOf, healthCheckOf, isOld, mergeMetadata, settingOf, strategyOf, TIMEOUTS, type Member } from './settings.ts';
import { BUILT_IN_SOURCE } from './built-in-classes.ts';

/** A member with the name of its object, and its two patched templates. For a control plane, `bootstrap` is its own template. */
export type Owner = Member & { readonly name: Traced; readonly bootstrap: Traced; readonly machine: Traced };

/** Returns the labels that Cluster API gives to a topology's Cluster and to all of its objects. */
export const topologyLabels = (cluster: Traced) => ({
  [CLUSTER_LABEL]: cluster.at('metadata', 'name'),
  'topology.cluster.x-k8s.io/owned': '',
});

const NAME_LABELS = { machineDeployment: 'topology.cluster.x-k8s.io/deployment-name', machinePool: 'topology.cluster.x-k8s.io/pool-name' };

/** A built-in class adds no labels, so that a manifest describes the same cluster with and without it. */
const isBuiltIn = ({ ofClass }: Member): boolean => ofClass.place.document.source?.startsWith(BUILT_IN_SOURCE) === true;

/** Returns the labels and annotations that the topology and the class give to a member. */
export const metadataOf = (cluster: Traced, member: Member) => {
  const { role, own, ofClass } = member;
  const all = [ofClass, own].map((node) => fieldOf(node, 'metadata'));
  const ofTopology = role === 'controlPlane' ? {} : { [NAME_LABELS[role]]: own.at('name') };
  return {
    labels: { ...mergeMetadata('labels', all), ...(!isBuiltIn(member) && { ...topologyLabels(cluster), ...ofTopology }) },
    annotations: mergeMetadata('annotations', all),
  };
};

type Metadata = ReturnType<typeof metadataOf>;

/** Cluster API copies each annotation to the owner and to its Machines. Here it goes only where it is read, so that no warning is false. */
const split = ({ labels, annotations }: Metadata) => {
  const [ofMachines, ofOwner] = [true, false].map((wanted) =>
    Object.fromEntries(Object.entries(annotations).filter(([key]) => belongsOnMachines(key) === wanted)),
  );
  return { owner: { labels, annotations: ofOwner }, machines: { labels, annotations: ofMachines } };
};

const headOf = (cluster: Traced, name: Traced) => ({ name, namespace: cluster.at('metadata', 'namespace') });

/** Returns a template under a new name. */
const copy = (cluster: Traced, template: Traced, name: Traced): Traced =>
  template.with({ ...template.fields, metadata: headOf(cluster, name) });

/** Returns the object that a template stands for, such as the DevCluster of a DevClusterTemplate. */
export const instantiate = (cluster: Traced, template: Traced, name: Traced): Traced => {
  const spec = template.at('spec', 'template', 'spec');
  return template.with({
    apiVersion: template.at('apiVersion'),
    kind: template.at('kind').with(template.at('kind').text.replace(/Template$/, '')),
    metadata: headOf(cluster, name),
    spec: spec.isSet ? spec : spec.with({}),
  });
};

/** Returns a reference to an object, as v1beta1 or as v1beta2 writes it. */
const referTo = (object: Traced, isV1Beta1 = false): Traced => {
  const apiVersion = object.at('apiVersion');
  const group = isV1Beta1 ? { apiVersion } : { apiGroup: apiVersion.with(apiVersion.text.replace(/\/.*/, '')) };
  return object.with({ ...group, kind: object.at('kind'), name: object.at('metadata', 'name') });
};

export const writeCluster = (cluster: Traced, clusterClass: Traced, [infrastructure, controlPlane]: readonly [Traced, Traced]): Traced => {
  const { topology: _expanded, ...spec } = cluster.at('spec').fields;
  return withFields(cluster.with({ ...cluster.fields, spec: cluster.at('spec').with(spec) }), {
    'spec.infrastructureRef': referTo(infrastructure, isOld(cluster)),
    'spec.controlPlaneRef': referTo(controlPlane, isOld(cluster)),
    'spec.availabilityGates': spec['availabilityGates'] ?? clusterClass.at('spec', 'availabilityGates'),
  });
};

const writeHealthCheck = (cluster: Traced, owner: Owner, matchLabels: object): readonly Traced[] => {
  const check = healthCheckOf(owner);
  if (check === undefined) return [];
  const kind: Kind = 'MachineHealthCheck';
  const spec = check.with({ clusterName: cluster.at('metadata', 'name'), selector: { matchLabels }, ...check.fields });
  return [
    check.with({ apiVersion: apiVersionOf(kind, isOld(check) ? 'v1beta1' : 'v1beta2'), kind, metadata: headOf(cluster, owner.name), spec }),
  ];
};

/** Returns the fields that the Machine templates of all owners have in v1beta2. */
const machineFields = (owner: Member, prefix: string) =>
  Object.fromEntries(
    ['taints', 'readinessGates', ...TIMEOUTS.map((name) => `deletion.${name}Seconds`)].map((path) => [
      `${prefix}.${path}`,
      settingOf(owner, path),
    ]),
  );

/** Returns the KubeadmControlPlane, and after it the objects that it needs. */
export const writeControlPlane = (cluster: Traced, owner: Owner): readonly [Traced, ...Traced[]] => {
  const { own, name, bootstrap } = owner;
  const machine = copy(cluster, owner.machine, name);
  const isV1Beta1 = isOld(bootstrap);
  const metadata = split(metadataOf(cluster, owner));
  const over = (written: Traced, { labels, annotations }: typeof metadata.owner) => ({
    labels: { ...written.at('labels').fields, ...labels },
    annotations: { ...written.at('annotations').fields, ...annotations },
  });
  const template = bootstrap.at('spec', 'template');
  const [prefix, after] = isV1Beta1 ? ['spec.machineTemplate', 'spec.rolloutAfter'] : ['spec.machineTemplate.spec', 'spec.rollout.after'];
  const fields = Object.entries(machineFields(owner, prefix)).map(([path, value]): readonly [string, Traced] =>
    isV1Beta1 && path.endsWith('Seconds') && value.isSet
      ? [path.replace(/deletion\.(\w+)Seconds/, '$1'), value.with(`${JSON.stringify(value)}s`)]
      : [path, value],
  );
  const controlPlane = withFields(instantiate(cluster, bootstrap, name), {
    metadata: own.with({ ...headOf(cluster, name), ...over(template.at('metadata'), metadata.owner) }),
    'spec.replicas': own.at('replicas'),
    'spec.version': versionOf(cluster),
    'spec.machineTemplate.metadata': own.with(over(template.at('spec', 'machineTemplate', 'metadata'), metadata.machines)),
    [`${prefix}.infrastructureRef`]: referTo(machine, isV1Beta1),
    [after]: own.at('rollout', 'after'),
    ...Object.fromEntries(fields),
  });
  return [controlPlane, machine, ...writeHealthCheck(cluster, owner, { 'cluster.x-k8s.io/control-plane': '' })];
};

export const versionOf = (cluster: Traced): Traced => cluster.at('spec', 'topology', 'version');

const writeWorkers = (cluster: Traced, owner: Owner, kind: string, [bootstrap, machine]: readonly [Traced, Traced]): Traced => {
  const clusterName = cluster.at('metadata', 'name');
  const metadata = split(metadataOf(cluster, owner));
  const spec = {
    clusterName,
    version: versionOf(cluster),
    bootstrap: { configRef: referTo(bootstrap) },
    infrastructureRef: referTo(machine),
  };
  const object = owner.own.with({
    apiVersion: apiVersionOf('MachineDeployment', 'v1beta2'),
    kind,
    metadata: { ...headOf(cluster, owner.name), ...metadata.owner },
    spec: { clusterName, replicas: owner.own.at('replicas'), template: { metadata: metadata.machines, spec } },
  });
  return withFields(object, {
    ...machineFields(owner, 'spec.template.spec'),
    'spec.template.spec.minReadySeconds': settingOf(owner, 'minReadySeconds'),
  });
};

export const writeDeployment = (cluster: Traced, owner: Owner): readonly Traced[] => {
  const templates = [copy(cluster, owner.bootstrap, owner.name), copy(cluster, owner.machine, owner.name)] as const;
  const matchLabels = isBuiltIn(owner) ? { [DEPLOYMENT_LABEL]: owner.name } : { [NAME_LABELS.machineDeployment]: owner.own.at('name') };
  const deployment = withFields(writeWorkers(cluster, owner, 'MachineDeployment', templates), {
    'spec.selector': owner.own.with({ matchLabels }),
    'spec.template.spec.failureDomain': settingOf(owner, 'failureDomain'),
    'spec.rollout.after': settingOf(owner, 'rollout.after'),
    'spec.rollout.strategy': strategyOf(owner),
    'spec.deletion.order': settingOf(owner, 'deletion.order'),
    'spec.remediation.maxInFlight': settingOf(owner, 'healthCheck.remediation.maxInFlight'),
  });
  return [deployment, ...templates, ...writeHealthCheck(cluster, owner, matchLabels)];
};

export const writePool = (cluster: Traced, owner: Owner): readonly Traced[] => {
  const objects = [instantiate(cluster, owner.bootstrap, owner.name), instantiate(cluster, owner.machine, owner.name)] as const;
  const pool = writeWorkers(cluster, owner, 'MachinePool', objects);
  return [withFields(pool, { 'spec.failureDomains': settingOf(owner, 'failureDomains') }), ...objects];
};
