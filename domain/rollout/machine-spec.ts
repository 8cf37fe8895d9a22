import { withoutCloudProvider } from '../../api/cloud-controller.ts';
import { defined } from '../../api/defined.ts';
import type {
  BootstrapSpec,
  ClusterConfiguration,
  ControlPlaneComponent,
  DesiredControlPlane,
  DesiredMachineDeployment,
  KubeadmCommand,
  MachineInfrastructure,
  NodeRegistration,
} from '../../api/desired-cluster.ts';
import { unless, withoutEmpty } from '../../api/generate/without-empty.ts';
import { SAFEGUARD_NAMES, type Safeguards } from '../../api/safeguards.ts';

/**
 * Lists the settings whose change needs a rollout. Every hash of a Machine's settings is made from this list.
 *
 * `unless(first, value)` names the value that Machines had before the setting existed, and leaves that value out.
 * A release can therefore add a setting, or store its default, without changing a hash.
 * A first value never changes, even if the default for new clusters does.
 */
export function machineSpec(owner: DesiredControlPlane | DesiredMachineDeployment) {
  return 'nodeRegistration' in owner ? workerSpec(owner) : controlPlaneSpec(owner);
}

/** Makes the compiler ask for a line for each new field of `T`. */
type EveryField<T> = Record<keyof T, unknown>;

/** Stands for a setting that needs no rollout. */
const noRollout = undefined;

const unlessEmpty = <T extends object>(value: T | undefined) => withoutEmpty({ value }).value;

/** As in Cluster API, it leaves out `init`, which only the first Machine uses. */
export function controlPlaneSpec(controlPlane: DesiredControlPlane) {
  const { join } = controlPlane;
  // Changing this timeout only changes how long the next join waits.
  const { controlPlaneComponentHealthCheck: _wait, ...timeouts } = join?.timeouts ?? {};
  return {
    infrastructure: infrastructureSpec(controlPlane.infrastructure),
    clusterConfiguration: clusterSpec(controlPlane.clusterConfiguration),
    joinNodeRegistration: registrationSpec(controlPlane.joinNodeRegistration),
    join: joinSpec({ ...join, timeouts }),
    bootstrap: bootstrapSpec(controlPlane.bootstrap),
    safeguards: safeguardsSpec(controlPlane.safeguards),
  };
}

export function workerSpec(deployment: DesiredMachineDeployment) {
  return {
    infrastructure: infrastructureSpec(deployment.infrastructure),
    failureDomain: deployment.failureDomain,
    nodeRegistration: registrationSpec(deployment.nodeRegistration),
    join: joinSpec(deployment.join),
    bootstrap: bootstrapSpec(deployment.bootstrap),
    safeguards: safeguardsSpec(deployment.safeguards),
  };
}

function infrastructureSpec(infrastructure: MachineInfrastructure) {
  return {
    inMemory: infrastructure.inMemory,
    ssh: infrastructure.ssh,
    customImage: infrastructure.customImage,
    extraMounts: infrastructure.extraMounts,
    preLoadImages: unlessEmpty(infrastructure.preLoadImages),
  } satisfies EveryField<MachineInfrastructure>;
}

function clusterSpec(configuration: ClusterConfiguration) {
  const { apiServer, etcd } = configuration;
  return {
    apiServer: { ...componentSpec(apiServer), certSANs: apiServer.certSANs } satisfies EveryField<typeof apiServer>,
    controllerManager: componentSpec(configuration.controllerManager),
    scheduler: componentSpec(configuration.scheduler),
    etcd: {
      extraArgs: etcd.extraArgs,
      imageTag: etcd.imageTag,
      imageRepository: etcd.imageRepository,
      extraEnvs: unlessEmpty(etcd.extraEnvs),
      serverCertSANs: unlessEmpty(etcd.serverCertSANs),
      peerCertSANs: unlessEmpty(etcd.peerCertSANs),
    } satisfies EveryField<typeof etcd>,
    dns: unlessEmpty(configuration.dns),
    imageRepository: unless<string>('registry.k8s.io', configuration.imageRepository),
    featureGates: configuration.featureGates,
    certificateValidityPeriodDays: unless<number>(365, configuration.certificateValidityPeriodDays),
    encryptionAlgorithm: configuration.encryptionAlgorithm,
  } satisfies EveryField<ClusterConfiguration>;
}

function componentSpec(component: ControlPlaneComponent) {
  return {
    extraArgs: component.extraArgs,
    extraVolumes: component.extraVolumes,
    extraEnvs: unlessEmpty(component.extraEnvs),
  } satisfies EveryField<ControlPlaneComponent>;
}

function registrationSpec(registration: NodeRegistration) {
  return {
    // The argument cloud-provider counts only when a Node registers.
    kubeletExtraArgs: withoutCloudProvider(registration).kubeletExtraArgs,
    taints: registration.taints,
    ignorePreflightErrors: registration.ignorePreflightErrors,
    imagePullPolicy: unless('IfNotPresent', registration.imagePullPolicy),
    imagePullSerial: unless<boolean>(true, registration.imagePullSerial),
  } satisfies EveryField<NodeRegistration>;
}

function joinSpec(join: KubeadmCommand = {}) {
  const spec = {
    skipPhases: unlessEmpty(join.skipPhases),
    patches: join.patches,
    timeouts: unlessEmpty(join.timeouts),
  } satisfies EveryField<KubeadmCommand>;
  return unlessEmpty(defined(spec));
}

function bootstrapSpec(bootstrap: BootstrapSpec) {
  return {
    files: bootstrap.files,
    users: bootstrap.users,
    preKubeadmCommands: bootstrap.preKubeadmCommands,
    postKubeadmCommands: bootstrap.postKubeadmCommands,
    bootCommands: unlessEmpty(bootstrap.bootCommands),
    diskSetup: bootstrap.diskSetup,
    mounts: unlessEmpty(bootstrap.mounts),
    verbosity: bootstrap.verbosity,
    kubeletConfiguration: unlessEmpty(bootstrap.kubeletConfiguration),
    ntp: noRollout,
  } satisfies EveryField<BootstrapSpec>;
}

/** The first value of every safeguard is off. */
function safeguardsSpec(safeguards: Safeguards = {}): Safeguards | undefined {
  return unlessEmpty(Object.fromEntries(SAFEGUARD_NAMES.filter((name) => safeguards[name] === true).map((name) => [name, true])));
}
