import { apiVersionOf, type Kind } from '../kinds.ts';
import type { Fields } from '../generate/generated-forms.ts';

/**
 * The ClusterClasses that a Cluster may name without bringing them. A released class never changes what it writes, because that would replace
 * Machines; a change gets the next version. A variable may be added if it changes nothing while it is not set.
 */

type Template = 'infrastructure' | 'controlPlane' | 'bootstrap' | 'machine';

/** A variable, and what it writes below the `spec.template.spec` of templates: its own value, or `value`. */
type Variable = {
  readonly description: string;
  readonly schema: Fields;
  readonly writes: readonly { readonly to: Template; readonly path: string; readonly value?: unknown }[];
};

type Definition = {
  readonly kinds: { readonly infrastructure: string; readonly machine: Kind };
  readonly specs: { readonly infrastructure: Fields; readonly machine: Fields };
  readonly variables: Readonly<Record<string, Variable>>;
  /** The fields that get the cluster's name, which is also that of its SSHHostPool. */
  readonly named?: Variable['writes'];
};

const anyMap = { type: 'object', 'x-kubernetes-preserve-unknown-fields': true };
const registrations = [
  { to: 'controlPlane', path: 'kubeadmConfigSpec/initConfiguration/nodeRegistration' },
  { to: 'controlPlane', path: 'kubeadmConfigSpec/joinConfiguration/nodeRegistration' },
  { to: 'bootstrap', path: 'joinConfiguration/nodeRegistration' },
] as const;

const ofAll: Definition['variables'] = {
  controlPlaneRunsPods: {
    description: 'Control planes have no taint, so that Pods run on them.',
    schema: { type: 'boolean' },
    writes: registrations.slice(0, 2).map(({ to, path }) => ({ to, path: `${path}/taints`, value: [] })),
  },
  kubeletExtraArgs: {
    description: 'Flags of the kubelets, each with name and value.',
    schema: { type: 'array', items: anyMap },
    writes: registrations.map(({ to, path }) => ({ to, path: `${path}/kubeletExtraArgs` })),
  },
};

const overSsh: Definition['variables'] = {
  ...ofAll,
  selfFencing: {
    description: 'A host that is cut off stops the Pods that must not run twice. Needs three hosts.',
    schema: { type: 'boolean', default: true },
    writes: [{ to: 'infrastructure', path: 'selfFencing' }],
  },
  controlPlaneEndpoint: {
    description: 'Host and port of your own load balancer for the API servers.',
    schema: anyMap,
    writes: [{ to: 'infrastructure', path: 'controlPlaneEndpoint' }],
  },
};

const virtualAddress: Variable = {
  description: 'An unused IPv4 address that the control planes hold as the endpoint.',
  schema: { type: 'string' },
  writes: [
    { to: 'infrastructure', path: 'controlPlaneEndpoint/host' },
    { to: 'infrastructure', path: 'loadBalancer/onControlPlanes', value: true },
  ],
};

const ofMachine = (path: string, description: string, schema: Fields): Variable => ({
  description,
  schema,
  writes: [{ to: 'machine', path }],
});

const ssh = {
  kinds: { infrastructure: 'SSHClusterTemplate', machine: 'SSHMachineTemplate' },
  specs: { infrastructure: {}, machine: {} },
} as const;

const dev = (backend: 'docker' | 'inMemory'): Definition => ({
  kinds: { infrastructure: 'DevClusterTemplate', machine: 'DevMachineTemplate' },
  specs: { infrastructure: { backend: { [backend]: {} } }, machine: { backend: { [backend]: {} } } },
  variables: ofAll,
});

/** @param balances the pool's provisioner makes the endpoint */
const cloud = (balances: boolean, own: Definition['variables'] = {}): Definition => ({
  ...ssh,
  named: [{ to: 'machine', path: 'pool' }, ...(balances ? [{ to: 'infrastructure', path: 'loadBalancer/pool' } as const] : [])],
  variables: {
    ...overSsh,
    ...(!balances && { virtualAddress }),
    parameters: ofMachine('parameters', "Parameters of the provisioner that replace the pool's.", anyMap),
    ...own,
  },
});

const DEFINITIONS: Readonly<Record<string, Definition>> = {
  'docker-v1': dev('docker'),
  'simulated-v1': dev('inMemory'),
  'hosts-v1': {
    ...ssh,
    variables: {
      ...overSsh,
      virtualAddress,
      pool: ofMachine('pool', 'The SSHHostPool from which the hosts come.', { type: 'string' }),
      hostSelector: ofMachine('hostSelector', 'Selects hosts by their labels.', anyMap),
    },
  },
  'hetzner-v1': cloud(true, {
    serverType: ofMachine('parameters/serverType', "A server type in place of the pool's.", { type: 'string' }),
  }),
  'libvirt-v1': cloud(false),
  'openstack-v1': cloud(true),
  'proxmox-v1': cloud(false),
};

export const BUILT_IN_CLASSES: readonly string[] = Object.keys(DEFINITIONS);

/** Begins the name by which messages call the file of a built-in class. */
export const BUILT_IN_SOURCE = 'the built-in class';

/** Returns the built-in ClusterClass and its templates, or an empty list for an unknown name. */
export const listClassDocuments = (name: string): readonly Fields[] =>
  Object.entries(DEFINITIONS).flatMap(([each, definition]) => (each === name ? writeClass(name, definition) : []));

const writeClass = (name: string, { kinds, specs, variables, named }: Definition): readonly Fields[] => {
  const [ofInfrastructure, ofControlPlane] = [apiVersionOf('DevCluster', 'v1beta2'), apiVersionOf('KubeadmControlPlane', 'v1beta2')];
  const heads = {
    infrastructure: { apiVersion: ofInfrastructure, kind: kinds.infrastructure },
    controlPlane: { apiVersion: ofControlPlane, kind: 'KubeadmControlPlaneTemplate' },
    bootstrap: { apiVersion: apiVersionOf('KubeadmConfigTemplate', 'v1beta2'), kind: 'KubeadmConfigTemplate' },
    machine: { apiVersion: ofInfrastructure, kind: kinds.machine },
  };
  const workers = { machineDeploymentClass: { names: ['worker'] } };
  const places = {
    infrastructure: { infrastructureCluster: true },
    controlPlane: { controlPlane: true },
    bootstrap: workers,
    machine: { controlPlane: true, ...workers },
  };
  const refer = (template: Template) => ({ templateRef: { ...heads[template], name } });
  const template = (which: Template, spec: Fields) => ({ ...heads[which], metadata: { name }, spec: { template: { spec } } });
  const define = (writes: Variable['writes'], variable: string) =>
    writes.map(({ to, path, value }) => ({
      selector: { ...heads[to], matchResources: places[to] },
      jsonPatches: [{ op: 'add', path: `/spec/template/spec/${path}`, ...(value === undefined ? { valueFrom: { variable } } : { value }) }],
    }));
  const spec = {
    infrastructure: refer('infrastructure'),
    controlPlane: { ...refer('controlPlane'), machineInfrastructure: refer('machine') },
    workers: { machineDeployments: [{ class: 'worker', bootstrap: refer('bootstrap'), infrastructure: refer('machine') }] },
    variables: Object.entries(variables).map(([variable, { description, schema }]) => ({
      name: variable,
      schema: { openAPIV3Schema: { description, ...schema } },
    })),
    patches: [
      ...(named === undefined ? [] : [{ name: 'pool', definitions: define(named, 'builtin.cluster.name') }]),
      ...Object.entries(variables).map(([variable, { writes }]) => ({
        name: variable,
        enabledIf: `{{ if .${variable} }}true{{ end }}`,
        definitions: define(writes, variable),
      })),
    ],
  };
  return [
    { apiVersion: apiVersionOf('Cluster', 'v1beta2'), kind: 'ClusterClass', metadata: { name }, spec },
    template('infrastructure', specs.infrastructure),
    template('controlPlane', {
      kubeadmConfigSpec: { clusterConfiguration: { apiServer: { certSANs: ['localhost', '127.0.0.1', '0.0.0.0'] } } },
    }),
    template('machine', specs.machine),
    template('bootstrap', {}),
  ];
};
