import { stringify } from 'yaml';
import { DEFAULT_BACKUP_SCHEDULE, HOSTS_DRILL_HOURS } from '../backup-schedule.ts';
import { defined } from '../defined.ts';
import { DEFAULT_NETWORK, DEFAULT_PROVISIONER } from '../defaults.ts';
import { FORMS, HOSTS, type ClusterKind, type Fields } from './generated-forms.ts';
import { apiVersionOf } from '../kinds.ts';
import { parseManifest } from '../read/parse-manifest.ts';
import { describeProblem, type ManifestProblem } from '../read/manifest-problem.ts';
import { CLOUDS, type CloudName } from './clouds.ts';
import { LIMITS } from '../limits.ts';

export type GenerateOptions = {
  readonly name: string;
  /** Kubernetes version of the cluster, for example "v1.34.4". */
  readonly kubernetesVersion: string;
  readonly controlPlaneMachineCount: number;
  readonly workerMachineCount: number;
  /** Namespace of all objects in the manifest. Default: "default". */
  readonly namespace?: string;
  /** Version of Cluster API's kinds. Default: v1beta2, as in the templates of Cluster API since v1.11. */
  readonly apiVersion?: 'v1beta1' | 'v1beta2';
  /** Who provides the machines. Default: docker. ssh: hosts from the inventory. */
  readonly infrastructure?: 'docker' | 'ssh';
  /** API endpoint of a cluster on hosts. Required if there are several control-plane Machines. */
  readonly controlPlaneEndpoint?: { readonly host: string; readonly port?: number };
  /** Instead of `controlPlaneEndpoint`: an unused address that the control planes hold themselves. */
  readonly virtualAddress?: string;
  /** With ssh: the cloud whose provisioner makes the hosts. `parameters` replace its defaults. */
  readonly cloud?: { readonly name: CloudName; readonly parameters: Fields };
};

/**
 * Thrown when the options would produce an invalid manifest. Each problem names the manifest field that an option is
 * written to.
 */
export class InvalidGenerateOptionsError extends Error {
  override readonly name = 'InvalidGenerateOptionsError';
  readonly problems: readonly ManifestProblem[];

  constructor(problems: readonly ManifestProblem[]) {
    super(`No manifest can be generated from these options:\n${problems.map(describeProblem).join('\n')}`);
    this.problems = problems;
  }
}

/**
 * Returns a manifest in the form that `clusterctl generate cluster` prints for the Docker provider. Fields are sorted,
 * so the same options give the same text.
 * @throws InvalidGenerateOptionsError
 */
export const generateManifest = (options: GenerateOptions): string => {
  const text = makeDocuments(options).map(printDocument).join('---\n');
  const parsed = parseManifest(text, { source: 'generated' });
  if (!parsed.ok) throw new InvalidGenerateOptionsError(selectOwn(parsed.problems));
  return text;
};

/**
 * Manifest fields that are copied directly from the user's options. If one of them has a problem, problems in other fields are not
 * reported, because they would only repeat it.
 */
const OWN_FIELDS = new Set(['metadata.name', 'metadata.namespace', 'spec.replicas', 'spec.version']);

const isOwn = (path: string): boolean => OWN_FIELDS.has(path) || path.startsWith('spec.controlPlaneEndpoint');

/** Keeps one validation problem for each option of the manifest generator. Control-plane and worker replicas count as separate options. */
const selectOwn = (problems: readonly ManifestProblem[]): readonly ManifestProblem[] => {
  const found = new Map<string, ManifestProblem>();
  for (const problem of problems.filter(({ path }) => isOwn(path))) {
    const field = problem.path === 'spec.replicas' ? `${problem.kind} ${problem.path}` : problem.path;
    if (!found.has(field)) found.set(field, problem);
  }
  return found.size === 0 ? problems : [...found.values()];
};

/**
 * Returns the Pod and Service networks for a generated manifest. Clusters of 256 or more Machines get a larger Pod network, because a /16
 * holds only 256 Node subnets and a rollout needs a spare one.
 */
export const networkFor = ({ controlPlaneMachineCount, workerMachineCount, infrastructure }: GenerateOptions) => {
  const isLarge = controlPlaneMachineCount + workerMachineCount >= 256;
  // A cluster in Docker gets the default, so that one that exists keeps the network that it has.
  const pods = isLarge ? LARGE_POD_NETWORK : infrastructure === 'ssh' ? DEFAULT_NETWORK.podCIDR : undefined;
  const services = { cidrBlocks: ['10.128.0.0/12'] };
  return { ...(pods !== undefined && { pods: { cidrBlocks: [pods] } }), serviceDomain: DEFAULT_NETWORK.serviceDomain, services };
};

/** Pod network for large clusters: Flannel's usual /16, widened to a /14. It has room for 1024 Nodes with a /24 each. */
const LARGE_POD_NETWORK = '10.244.0.0/14';

const UNTAINTED = { nodeRegistration: { taints: [] } };
/** Lets control planes run Pods. Only hosts get it, because in Docker taking it out again would replace the control plane. */
const RUNS_PODS = { initConfiguration: UNTAINTED, joinConfiguration: UNTAINTED };

const makeDocuments = (options: GenerateOptions): readonly Fields[] => {
  const { name, kubernetesVersion: version, controlPlaneMachineCount, workerMachineCount } = options;
  const { apiVersion = 'v1beta2', namespace = 'default', virtualAddress } = options;
  const endpoint = virtualAddress === undefined ? options.controlPlaneEndpoint : { host: virtualAddress };
  const form = FORMS[apiVersion];
  const hosts = options.cloud === undefined ? HOSTS : inPool(name, options.cloud.name);
  const { infrastructureCluster, machineTemplate, machineSpec, infrastructureSpec } = options.infrastructure === 'ssh' ? hosts : form;
  const controlPlaneEndpoint = endpoint === undefined ? undefined : { port: DEFAULT_NETWORK.apiServerPort, ...endpoint };
  const chosen = {
    ...defined({ controlPlaneEndpoint }),
    ...(virtualAddress !== undefined && { loadBalancer: { onControlPlanes: true } }),
    ...(options.infrastructure === 'ssh' && controlPlaneMachineCount + workerMachineCount >= 3 && { selfFencing: true }),
  };
  const [controlPlane, workers] = [`${name}-control-plane`, `${name}-md-0`];
  const make = (kind: ClusterKind, ownName: string, spec?: Fields): Fields => ({
    apiVersion: apiVersionOf(kind, apiVersion),
    kind,
    metadata: { name: ownName, namespace },
    ...defined({ spec }),
  });
  const refer = (kind: ClusterKind, target: string): Fields => form.refer({ kind, name: target, namespace });
  return [
    make('Cluster', name, {
      clusterNetwork: networkFor(options),
      controlPlaneRef: refer('KubeadmControlPlane', controlPlane),
      infrastructureRef: refer(infrastructureCluster, name),
    }),
    make(infrastructureCluster, name, Object.keys(chosen).length === 0 ? infrastructureSpec : { ...infrastructureSpec, ...chosen }),
    make(machineTemplate, controlPlane, machineSpec),
    make('KubeadmControlPlane', controlPlane, {
      kubeadmConfigSpec: {
        clusterConfiguration: { apiServer: { certSANs: ['localhost', '127.0.0.1', '0.0.0.0'] } },
        ...(options.infrastructure === 'ssh' && workerMachineCount === 0 ? RUNS_PODS : form.initAndJoin),
      },
      machineTemplate: form.wrapMachine({ infrastructureRef: refer(machineTemplate, controlPlane) }),
      replicas: controlPlaneMachineCount,
      version,
    }),
    make(machineTemplate, workers, machineSpec),
    make('KubeadmConfigTemplate', workers, form.joinSpec),
    make('MachineDeployment', workers, {
      clusterName: name,
      replicas: workerMachineCount,
      selector: { matchLabels: null },
      template: {
        spec: {
          bootstrap: { configRef: refer('KubeadmConfigTemplate', workers) },
          clusterName: name,
          infrastructureRef: refer(machineTemplate, workers),
          version,
        },
      },
    }),
    ...(options.infrastructure === 'ssh' ? [makeSchedule(name, namespace)] : []),
    ...(options.cloud === undefined ? [] : makePool({ name, namespace }, options.cloud, controlPlaneMachineCount + workerMachineCount)),
  ];
};

const inPool = (pool: string, cloud: CloudName): typeof HOSTS => ({
  ...HOSTS,
  machineSpec: { template: { spec: { pool } } },
  ...(CLOUDS[cloud].balances && { infrastructureSpec: { loadBalancer: { pool } } }),
});

/** Returns the spec of a cloud's pool without its token. It has room for twice the Machines. */
export const describePool = (cloud: NonNullable<GenerateOptions['cloud']>, machines: number) => {
  const parameters: Fields = { ...CLOUDS[cloud.name].parameters, ...cloud.parameters };
  const maxMachines = Math.max(DEFAULT_PROVISIONER.maxMachines, Math.min(2 * machines, LIMITS.hosts));
  return { provisioner: { command: `slipway-${cloud.name}`, parameters, maxMachines }, ...defined({ nodeNetwork: parameters['network'] }) };
};

/** Returns the pool of a cloud, and a Secret that refers to the variable with its token. */
const makePool = (
  metadata: { readonly name: string; readonly namespace: string },
  cloud: NonNullable<GenerateOptions['cloud']>,
  machines: number,
): readonly Fields[] => {
  const [{ variable }, pool, secret] = [CLOUDS[cloud.name], describePool(cloud, machines), `${metadata.name}-${cloud.name}`];
  const env = [{ name: variable, valueFrom: { secretKeyRef: { name: secret, key: 'token' } } }];
  return [
    {
      apiVersion: apiVersionOf('SSHHostPool'),
      kind: 'SSHHostPool',
      metadata,
      spec: { ...pool, provisioner: { ...pool.provisioner, env } },
    },
    { apiVersion: 'v1', kind: 'Secret', metadata: { ...metadata, name: secret }, stringData: { token: `\${${variable}}` } },
  ];
};

/** Returns the spec of a BackupSchedule with the defaults written out, so that users see what they can change. */
export const describeSchedule = (clusterName: string): Fields => ({
  clusterName,
  schedule: DEFAULT_BACKUP_SCHEDULE.cron,
  keep: DEFAULT_BACKUP_SCHEDULE.keep,
  drillEvery: `${HOSTS_DRILL_HOURS}h`,
});

const makeSchedule = (name: string, namespace: string): Fields => ({
  apiVersion: apiVersionOf('BackupSchedule'),
  kind: 'BackupSchedule',
  metadata: { name, namespace },
  spec: describeSchedule(name),
});

/** Inserts options as values, not as text, so that a name cannot add YAML of its own. */
const printDocument = (fields: Fields): string =>
  stringify(fields, { sortMapEntries: true, aliasDuplicateObjects: false, indentSeq: false, lineWidth: 0 });
