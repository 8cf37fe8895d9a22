import { z } from 'zod';
import { AUTHORITY_DAYS, CERTIFICATE_DAYS } from '../defaults.ts';
import { ENCRYPTION_ALGORITHMS } from '../encryption-algorithms.ts';
import { LIMITS } from '../limits.ts';
import { checkArgument, checkControllerManagerArgument } from '../validation/arguments.ts';
import { checkDnsTag } from '../validation/coredns.ts';
import { checkAtLeast, checkDuration } from '../validation/durations.ts';
import { checkImageRepository, checkImageTag } from '../validation/images.ts';
import { checkCertSAN, isDnsLabel } from '../validation/names.ts';
import { checkAbsolutePath } from '../validation/paths.ts';
import { checkThat } from '../validation/wrong.ts';
import { argumentMap, type ArgumentsSchema } from './arguments.ts';
import { integer, list, notSupported, object, only, orUnset, text } from './fields.ts';

const PATH_TYPES = ['', 'DirectoryOrCreate', 'Directory', 'FileOrCreate', 'File', 'Socket', 'CharDevice', 'BlockDevice'] as const;

const checkVolumeName = checkThat(isDnsLabel, { message: 'must be a DNS-1123 label', expected: 'write a name such as "audit-policy"' });

const hostPathMount = object({
  name: text(checkVolumeName),
  hostPath: text(checkAbsolutePath),
  mountPath: text(checkAbsolutePath),
  readOnly: z.boolean().optional(),
  pathType: z.enum(PATH_TYPES).optional(),
});

const environmentVariable = object({
  name: text(
    checkThat(/^[A-Za-z_][A-Za-z0-9_.-]{0,252}$/, {
      message: 'is not the name of an environment variable',
      expected: 'write a name such as "GOGC"',
    }),
  ),
  value: z.string().optional(),
  valueFrom: notSupported('Slipway passes only plain values to static Pods', 'write the value itself, in the field value'),
});
const extraEnvs = list(environmentVariable, { max: 100, key: ({ name }) => name }).optional();

const ARGUMENTS = 'Extra arguments. Those that kubeadm or Slipway set must have the same value.';

const component = (extraArgs: ReturnType<ArgumentsSchema>) => ({
  extraArgs: extraArgs.optional().describe(ARGUMENTS),
  extraVolumes: list(hostPathMount, { max: LIMITS.mounts, key: (volume) => volume.name }).optional(),
  extraEnvs,
});

const certSANs = list(text(checkCertSAN), { max: LIMITS.certSANs }).optional();
const imageRepository = text(checkImageRepository)
  .optional()
  .describe('Machines come with the images of registry.k8s.io. Images of another registry are pulled, or loaded with preLoadImages.');
const imageTag = text(checkImageTag).optional();

const localEtcd = (extraArgs: ArgumentsSchema) =>
  object({
    extraArgs: extraArgs(checkArgument('etcd')).optional().describe(ARGUMENTS),
    imageTag,
    imageRepository,
    dataDir: only(['', '/var/lib/etcd'], { message: "backups and remediations expect etcd's data in /var/lib/etcd" }),
    extraEnvs,
    serverCertSANs: certSANs,
    peerCertSANs: certSANs,
  });

const checkGate = checkThat(/^[A-Z][A-Za-z0-9]{0,62}$/, {
  message: 'is not the name of a feature gate',
  expected: 'write a name such as "RootlessControlPlane"',
});

/** Schema of apiVersion and kind, which kubeadm's own files contain and Cluster API ignores. */
export const typeMeta = (kind: string) => ({
  apiVersion: only(['', ...['v1beta1', 'v1beta2', 'v1beta3', 'v1beta4'].map((version) => `kubeadm.k8s.io/${version}`)], {
    message: "is not a version of kubeadm's configuration",
    expected: 'leave it out',
  }),
  kind: only(['', kind], { message: `must be a ${kind}` }),
});

/** Schema of a validity in days. Its limits are those of Cluster API. */
const days = (max: number) => integer({ min: 1, max, expected: `use a number of days from 1 to ${max}` }).optional();

/** Fields of an API server that are the same in all versions of Cluster API. */
export const apiServerFields = (extraArgs: ArgumentsSchema) => ({
  ...component(extraArgs(checkArgument('kube-apiserver'))),
  certSANs: certSANs.describe("Extra names in the certificate, besides 127.0.0.1, localhost and the load balancer's address."),
});

/** Fields of a ClusterConfiguration, except apiServer, that are the same in all versions of Cluster API. */
export const clusterConfigurationFields = (extraArgs: ArgumentsSchema) => ({
  controllerManager: object(component(extraArgs(checkControllerManagerArgument)))
    .optional()
    .describe(
      'kube-api-qps is 100 and kube-api-burst 200 unless extraArgs set them, because the defaults of 20 and 30 delay the start by five seconds.',
    ),
  scheduler: object(component(extraArgs(checkArgument('kube-scheduler')))).optional(),
  etcd: object({
    local: localEtcd(extraArgs).optional(),
    external: notSupported('external etcd is not supported', 'leave it out: each control-plane machine runs a member'),
  }).optional(),
  featureGates: z.record(text(checkGate), z.boolean()).optional().describe('Feature gates of kubeadm, not of Kubernetes.'),
  controlPlaneEndpoint: orUnset(z.string()).describe('Must be the controlPlaneEndpoint of the SSHCluster or OpenStackCluster.'),
  dns: object({ imageRepository, imageTag: text(checkImageTag, checkDnsTag).optional() }).optional(),
  certificatesDir: only(['', '/etc/kubernetes/pki'], { message: 'the certificates are in /etc/kubernetes/pki' }),
  imageRepository,
  certificateValidityPeriodDays: days(1095).meta({
    description: 'Validity of the certificates that kubeadm creates for a Machine.',
    default: CERTIFICATE_DAYS,
  }),
  caCertificateValidityPeriodDays: days(36_500).meta({
    description: 'Validity of the certificate authorities that Slipway creates for the cluster.',
    default: AUTHORITY_DAYS,
  }),
  encryptionAlgorithm: z.enum(ENCRYPTION_ALGORITHMS).optional().meta({
    description: 'Algorithm of the keys that kubeadm creates. Certificate authorities always use ECDSA-P256.',
    default: 'ECDSA-P256',
  }),
});

export const clusterConfigurationSchema = object({
  ...typeMeta('ClusterConfiguration'),
  apiServer: object({
    ...apiServerFields(argumentMap),
    timeoutForControlPlane: text(checkDuration, checkAtLeast(1000, 'one second', '4m'))
      .optional()
      .describe('How long kubeadm waits for the control plane. More than 4 minutes also extend the limits of all Machines for kubeadm.'),
  }).optional(),
  ...clusterConfigurationFields(argumentMap),
  // These kubeadm fields duplicate settings of the Cluster and the KubeadmControlPlane. Validation checks that the values match.
  networking: object({
    serviceSubnet: z.string().optional(),
    podSubnet: z.string().optional(),
    dnsDomain: z.string().optional(),
  }).optional(),
  kubernetesVersion: z.string().optional(),
  clusterName: z.string().optional(),
});

export type ClusterConfigurationManifest = z.output<typeof clusterConfigurationSchema>;
