import { z } from 'zod';
import type {
  BootstrapFile,
  BootstrapSpec,
  BootstrapUser,
  ClusterConfiguration,
  ControlPlaneComponent,
  EnvironmentVariable,
  ExtraArgs,
  ExtraMount,
  HostImage,
  HostPathMount,
  HostRequirements,
  ImageSource,
  InMemoryMachineSpec,
  KubeadmCommand,
  KubeadmTimeouts,
  MachineInfrastructure,
  MachineTaint,
  NodeRegistration,
  Ntp,
  Provisioning,
} from '../../api/desired-cluster.ts';
import type { DiskSetup, Filesystem, PartitionTable } from '../../api/disk-setup.ts';
import type { KubeletSettings } from '../../api/kubelet-settings.ts';
import type { Safeguards } from '../../api/safeguards.ts';
import { knownParameters, labelSelector, secretValue, taint } from './common.ts';
import { exactly, flag, lines, objectOf, texts } from './parts.ts';

export const machineTaint = objectOf<MachineTaint>()({
  key: z.string(),
  value: z.string().exactOptional(),
  effect: z.enum(['NoSchedule', 'PreferNoSchedule', 'NoExecute']),
  propagation: z.enum(['Always', 'OnInitialization']),
});

const provisioning = objectOf<Provisioning>()({ startupMilliseconds: z.number(), startupJitter: z.number() });

const inMemoryMachineSpec = objectOf<InMemoryMachineSpec>()({
  vm: provisioning.exactOptional(),
  node: provisioning.exactOptional(),
  apiServer: provisioning.exactOptional(),
  etcd: provisioning.exactOptional(),
});

const hostRequirements = objectOf<HostRequirements>()({
  pool: z.string().exactOptional(),
  hostSelector: labelSelector.exactOptional(),
  parameters: knownParameters.exactOptional(),
});

const extraMount = objectOf<ExtraMount>()({ hostPath: z.string(), containerPath: z.string(), readOnly: z.boolean() });

export const machineInfrastructure = objectOf<MachineInfrastructure>()({
  inMemory: inMemoryMachineSpec.exactOptional(),
  ssh: hostRequirements.exactOptional(),
  customImage: z.string().exactOptional(),
  extraMounts: z.array(extraMount),
  preLoadImages: lines.exactOptional(),
});

const extraArgs = exactly<ExtraArgs>()(z.record(z.string(), z.union([z.string(), lines])));

const hostPathMount = objectOf<HostPathMount>()({
  name: z.string(),
  hostPath: z.string(),
  mountPath: z.string(),
  readOnly: z.boolean().exactOptional(),
  pathType: z.string().exactOptional(),
});

const environmentVariable = objectOf<EnvironmentVariable>()({ name: z.string(), value: z.string() });

const controlPlaneComponent = objectOf<ControlPlaneComponent>()({
  extraArgs,
  extraVolumes: z.array(hostPathMount),
  extraEnvs: z.array(environmentVariable).exactOptional(),
});

const imageSource = objectOf<ImageSource>()({ imageRepository: z.string().exactOptional(), imageTag: z.string().exactOptional() });

export const clusterConfiguration = objectOf<ClusterConfiguration>()({
  apiServer: z.strictObject({
    extraArgs,
    extraVolumes: z.array(hostPathMount),
    extraEnvs: z.array(environmentVariable).exactOptional(),
    certSANs: lines,
  }),
  controllerManager: controlPlaneComponent,
  scheduler: controlPlaneComponent,
  etcd: z.strictObject({
    extraArgs,
    imageTag: z.string().exactOptional(),
    imageRepository: z.string().exactOptional(),
    extraEnvs: z.array(environmentVariable).exactOptional(),
    serverCertSANs: lines.exactOptional(),
    peerCertSANs: lines.exactOptional(),
  }),
  dns: imageSource.exactOptional(),
  imageRepository: z.string().exactOptional(),
  featureGates: z.record(z.string(), z.boolean()),
  certificateValidityPeriodDays: z.number().exactOptional(),
  encryptionAlgorithm: z.enum(['RSA-2048', 'RSA-3072', 'RSA-4096', 'ECDSA-P256', 'ECDSA-P384']).exactOptional(),
});

export const nodeRegistration = objectOf<NodeRegistration>()({
  kubeletExtraArgs: extraArgs,
  taints: z.array(taint).exactOptional(),
  ignorePreflightErrors: lines,
  imagePullPolicy: z.enum(['Always', 'IfNotPresent', 'Never']).exactOptional(),
  imagePullSerial: z.boolean().exactOptional(),
});

const kubeadmTimeouts = objectOf<KubeadmTimeouts>()({
  controlPlaneComponentHealthCheck: z.number().exactOptional(),
  kubeletHealthCheck: z.number().exactOptional(),
  kubernetesAPICall: z.number().exactOptional(),
  etcdAPICall: z.number().exactOptional(),
  tlsBootstrap: z.number().exactOptional(),
  discovery: z.number().exactOptional(),
});

export const kubeadmCommand = objectOf<KubeadmCommand>()({
  skipPhases: lines.exactOptional(),
  patches: z.string().exactOptional(),
  timeouts: kubeadmTimeouts.exactOptional(),
});

const bootstrapFile = objectOf<BootstrapFile>()({
  path: z.string(),
  owner: z.string(),
  permissions: z.string(),
  content: secretValue,
  binary: flag,
  append: z.boolean(),
});

const bootstrapUser = objectOf<BootstrapUser>()({
  name: z.string(),
  shell: z.string().exactOptional(),
  groups: z.string().exactOptional(),
  sudo: z.string().exactOptional(),
  passwd: secretValue.exactOptional(),
  sshAuthorizedKeys: lines,
  gecos: z.string().exactOptional(),
  homeDir: z.string().exactOptional(),
  primaryGroup: z.string().exactOptional(),
  lockPassword: z.boolean().exactOptional(),
  inactive: flag,
});

const partitionTable = objectOf<PartitionTable>()({
  device: z.string(),
  tableType: z.enum(['mbr', 'gpt']),
  diskLayout: z.array(z.strictObject({ percentage: z.number(), partitionType: z.string().exactOptional() })).exactOptional(),
  overwrite: z.boolean(),
});

const filesystem = objectOf<Filesystem>()({
  device: z.string(),
  filesystem: z.string(),
  label: z.string(),
  partition: z.string(),
  overwrite: z.boolean(),
  extraOpts: lines,
});

const diskSetup = objectOf<DiskSetup>()({ partitions: z.array(partitionTable), filesystems: z.array(filesystem) });

const kubeletSettings = objectOf<KubeletSettings>()({
  kubeReserved: texts.exactOptional(),
  systemReserved: texts.exactOptional(),
  evictionHard: texts.exactOptional(),
  evictionSoft: texts.exactOptional(),
  evictionSoftGracePeriod: texts.exactOptional(),
  imageGCHighThresholdPercent: z.number().exactOptional(),
  imageGCLowThresholdPercent: z.number().exactOptional(),
  imageMaximumGCAge: z.string().exactOptional(),
  containerLogMaxSize: z.string().exactOptional(),
  containerLogMaxFiles: z.number().exactOptional(),
  podPidsLimit: z.number().exactOptional(),
  maxPods: z.number().exactOptional(),
  seccompDefault: z.boolean().exactOptional(),
});

const ntp = objectOf<Ntp>()({ servers: lines });

export const bootstrapSpec = objectOf<BootstrapSpec>()({
  files: z.array(bootstrapFile),
  users: z.array(bootstrapUser),
  preKubeadmCommands: z.array(secretValue),
  postKubeadmCommands: z.array(secretValue),
  bootCommands: z.array(secretValue).exactOptional(),
  diskSetup: diskSetup.exactOptional(),
  mounts: z.array(lines).exactOptional(),
  ntp: ntp.exactOptional(),
  verbosity: z.number().exactOptional(),
  kubeletConfiguration: kubeletSettings.exactOptional(),
});

export const hostImage = objectOf<HostImage>()({ url: z.string(), commit: z.string(), timeoutMs: z.number() });

export const safeguards = objectOf<Safeguards>()({
  auditLog: z.boolean().exactOptional(),
  secretsEncryption: z.boolean().exactOptional(),
  noProfiling: z.boolean().exactOptional(),
  podSecurity: z.boolean().exactOptional(),
  tenantPools: z.boolean().exactOptional(),
  kubeletServingCertificates: z.boolean().exactOptional(),
  privateFiles: z.boolean().exactOptional(),
  nodeLimits: z.boolean().exactOptional(),
  networkPolicies: z.boolean().exactOptional(),
});
