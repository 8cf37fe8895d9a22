import { apiVersionOf, KINDS, type Kind } from '../kinds.ts';

export type Fields = Readonly<Record<string, unknown>>;
export type ClusterKind = Exclude<Kind, 'ConfigMap' | 'Secret'>;

type Target = { readonly kind: ClusterKind; readonly name: string; readonly namespace: string };

/** The infrastructure kinds of a generated manifest and their specs. They differ between Docker and SSH hosts. */
type Infrastructure = {
  readonly infrastructureCluster: ClusterKind;
  readonly machineTemplate: ClusterKind;
  readonly infrastructureSpec?: Fields;
  readonly machineSpec: Fields;
};

/** The kinds and fields of a generated manifest for Docker that differ between Cluster API's v1beta1 and v1beta2. */
type Form = Infrastructure & {
  /** Fields of the control plane's kubeadmConfigSpec. */
  readonly initAndJoin: Fields;
  /** The spec of the workers' KubeadmConfigTemplate. */
  readonly joinSpec?: Fields;
  readonly refer: (target: Target) => Fields;
  readonly wrapMachine: (machine: Fields) => Fields;
};

const NODE_REGISTRATION = { nodeRegistration: {} };

/** Kinds and fields to generate per API version. As in Cluster API's templates, v1beta1 has DockerCluster and v1beta2 DevCluster. */
export const FORMS: Readonly<Record<'v1beta1' | 'v1beta2', Form>> = {
  v1beta1: {
    infrastructureCluster: 'DockerCluster',
    machineTemplate: 'DockerMachineTemplate',
    machineSpec: { template: { spec: {} } },
    initAndJoin: { initConfiguration: NODE_REGISTRATION, joinConfiguration: NODE_REGISTRATION },
    joinSpec: { template: { spec: { joinConfiguration: NODE_REGISTRATION } } },
    refer: ({ kind, name, namespace }) => ({ apiVersion: apiVersionOf(kind), kind, name, namespace }),
    wrapMachine: (machine) => machine,
  },
  // v1beta2 refuses empty maps, except where an empty map is itself the choice, as in `docker: {}`.
  v1beta2: {
    infrastructureCluster: 'DevCluster',
    machineTemplate: 'DevMachineTemplate',
    infrastructureSpec: { backend: { docker: {} } },
    machineSpec: { template: { spec: { backend: { docker: {} } } } },
    initAndJoin: {},
    refer: ({ kind, name }) => ({ apiGroup: KINDS[kind].group, kind, name }),
    wrapMachine: (machine) => ({ spec: machine }),
  },
};

/** The infrastructure kinds of a generated manifest whose machines are SSH hosts. They are the same in v1beta1 and v1beta2. */
export const HOSTS: Infrastructure = {
  infrastructureCluster: 'SSHCluster',
  machineTemplate: 'SSHMachineTemplate',
  machineSpec: { template: { spec: {} } },
};
