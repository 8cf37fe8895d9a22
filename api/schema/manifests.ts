import { z } from 'zod';
import type { Kind, Version } from '../kinds.ts';
import { backupScheduleSchema } from './backup-schedule.ts';
import { clusterSchema, clusterV1Beta2 } from './cluster.ts';
import { devClusterSchema, devClusterV1Beta2, devMachineTemplateSchema, devMachineTemplateV1Beta2 } from './dev.ts';
import { dockerClusterSchema, dockerClusterV1Beta2, dockerMachineTemplateSchema, dockerMachineTemplateV1Beta2 } from './docker.ts';
import { fleetSchema } from './fleet.ts';
import { maintenanceScheduleSchema } from './maintenance-schedule.ts';
import { helmChartProxySchema } from './helm-chart-proxy.ts';
import { kubeadmControlPlaneSchema, kubeadmControlPlaneV1Beta2 } from './kubeadm-control-plane.ts';
import {
  kubeadmConfigTemplateSchema,
  kubeadmConfigTemplateV1Beta2,
  machineDeploymentSchema,
  machineDeploymentV1Beta2,
} from './machine-deployment.ts';
import { machineDrainRuleSchema } from './machine-drain-rule.ts';
import { machineHealthCheckSchema, machineHealthCheckV1Beta2 } from './machine-health-check.ts';
import { openStackClusterSchema, openStackClusterV1Beta2 } from './openstack-cluster.ts';
import { openStackMachineTemplateSchema, openStackMachineTemplateV1Beta2 } from './openstack-machine.ts';
import { clusterResourceSetSchema, configMapSchema, secretSchema } from './provided-objects.ts';
import { clusterAutoscalerSchema } from './cluster-autoscaler.ts';
import { clusterCheckSchema } from './cluster-check.ts';
import { clusterEgressSchema } from './cluster-egress.ts';
import { clusterLoginSchema } from './cluster-login.ts';
import { SAFEGUARDS, type SafeguardName } from '../safeguards.ts';
import { integer, object, text, list } from './fields.ts';
import { headOf, status } from './metadata.ts';
import { remediationPolicySchema } from './remediation-policy.ts';
import { sshClusterSchema, sshClusterV1Beta2, sshMachineTemplateSchema, sshMachineTemplateV1Beta2 } from './ssh.ts';
import { sshHostPoolSchema } from './ssh-host-pool.ts';
import { clusterMirrorSchema } from './cluster-mirror.ts';
import { checkAnyCidr } from '../validation/networks.ts';
import { ROTATED_KEYS } from '../rotate-keys.ts';

const safeguard = (name: SafeguardName) => z.boolean().optional().meta({ description: SAFEGUARDS[name], default: true });
const rotations = (what: string) =>
  integer({ min: 0, max: 1000, expected: 'use a number from 0 to 1000' })
    .optional()
    .meta({ description: `A higher number replaces ${what}.`, default: 0 });
const release = (of: string) =>
  z
    .string()
    .regex(/^(v\d+\.\d+\.\d+|default)$/, 'use a release such as v1.2.3, or default')
    .optional()
    .meta({ description: `The release of ${of}.`, default: 'default' });
const networks = list(text(checkAnyCidr), { max: 256 }).optional();

/** Schema of Slipway's ClusterSafeguards kind, which switches security settings. In an existing cluster, omitted ones stay as they are. */
const clusterSafeguardsSchema = object({
  ...headOf('ClusterSafeguards'),
  spec: object({
    clusterName: text().describe('Name of the Cluster.'),
    auditLog: safeguard('auditLog'),
    secretsEncryption: safeguard('secretsEncryption'),
    secretsKey: integer({ min: 0, max: 1000, expected: 'use a number from 0 to 1000' }).optional().meta({
      description:
        'Number of the key that encrypts Secrets. A new number makes a new key and rewrites all Secrets; 0 stores them unencrypted.',
      default: 1,
    }),
    noProfiling: safeguard('noProfiling'),
    podSecurity: safeguard('podSecurity'),
    tenantPools: safeguard('tenantPools'),
    kubeletServingCertificates: safeguard('kubeletServingCertificates'),
    privateFiles: safeguard('privateFiles'),
    nodeLimits: safeguard('nodeLimits'),
    networkPolicies: safeguard('networkPolicies'),
    podEncryption: z
      .boolean()
      .optional()
      .describe(
        "On hosts, WireGuard encrypts the traffic between Pods. Unless set, a new cluster gets it if a Node's address is public. Never switched later.",
      ),
    rotateKeys: object({
      all: rotations('all of the following'),
      ca: rotations(ROTATED_KEYS.ca),
      etcdCa: rotations(ROTATED_KEYS.etcdCa),
      frontProxyCa: rotations(ROTATED_KEYS.frontProxyCa),
      serviceAccount: rotations(ROTATED_KEYS.serviceAccount),
      ssh: rotations(ROTATED_KEYS.ssh),
      secrets: rotations('the key of Secrets by one that no earlier backup can derive'),
      restartPods: z.boolean().optional().meta({
        description: 'Restarts the Pods that may know only the old keys, within their disruption budgets.',
        default: false,
      }),
    })
      .optional()
      .describe('Replaces keys in place, as after a leak. A number that is left out stays as it is.'),
    runtime: object({
      containerd: release('containerd 2').refine((given) => !/^v[01]\./.test(given ?? ''), 'use containerd v2.0.0 or later'),
      runc: release('runc'),
      cniPlugins: release('the CNI plugins'),
    })
      .optional()
      .describe('Gives hosts these releases in place, as after a CVE. One that is left out stays as it is.'),
    firewall: z.boolean().optional().meta({
      description: "On hosts, VXLAN, etcd and the kubelet answer only the cluster's Machines and Pods, and `trustedNetworks`.",
      default: true,
    }),
    trustedNetworks: networks.describe('IPv4 and IPv6 networks that the firewall lets through, such as `10.1.0.0/16`.'),
    apiNetworks: networks.describe('If set, the API answers only these networks, `trustedNetworks`, the cluster itself and Slipway.'),
  }),
  status,
});

const schemas = {
  Cluster: { v1beta1: clusterSchema, v1beta2: clusterV1Beta2 },
  DockerCluster: { v1beta1: dockerClusterSchema, v1beta2: dockerClusterV1Beta2 },
  DevCluster: { v1beta1: devClusterSchema, v1beta2: devClusterV1Beta2 },
  KubeadmControlPlane: { v1beta1: kubeadmControlPlaneSchema, v1beta2: kubeadmControlPlaneV1Beta2 },
  DockerMachineTemplate: { v1beta1: dockerMachineTemplateSchema, v1beta2: dockerMachineTemplateV1Beta2 },
  DevMachineTemplate: { v1beta1: devMachineTemplateSchema, v1beta2: devMachineTemplateV1Beta2 },
  SSHCluster: { v1beta1: sshClusterSchema, v1beta2: sshClusterV1Beta2 },
  SSHMachineTemplate: { v1beta1: sshMachineTemplateSchema, v1beta2: sshMachineTemplateV1Beta2 },
  OpenStackCluster: { v1beta1: openStackClusterSchema, v1beta2: openStackClusterV1Beta2 },
  OpenStackMachineTemplate: { v1beta1: openStackMachineTemplateSchema, v1beta2: openStackMachineTemplateV1Beta2 },
  MachineDeployment: { v1beta1: machineDeploymentSchema, v1beta2: machineDeploymentV1Beta2 },
  KubeadmConfigTemplate: { v1beta1: kubeadmConfigTemplateSchema, v1beta2: kubeadmConfigTemplateV1Beta2 },
  MachineHealthCheck: { v1beta1: machineHealthCheckSchema, v1beta2: machineHealthCheckV1Beta2 },
  MachineDrainRule: { v1beta1: machineDrainRuleSchema('v1beta1'), v1beta2: machineDrainRuleSchema('v1beta2') },
  ClusterResourceSet: { v1beta1: clusterResourceSetSchema, v1beta2: clusterResourceSetSchema },
  HelmChartProxy: { v1alpha1: helmChartProxySchema },
  ConfigMap: { v1: configMapSchema },
  Secret: { v1: secretSchema },
  BackupSchedule: { v1alpha1: backupScheduleSchema },
  RemediationPolicy: { v1alpha1: remediationPolicySchema },
  ClusterAutoscaler: { v1alpha1: clusterAutoscalerSchema },
  ClusterSafeguards: { v1alpha1: clusterSafeguardsSchema },
  ClusterEgress: { v1alpha1: clusterEgressSchema },
  ClusterMirror: { v1alpha1: clusterMirrorSchema },
  ClusterLogin: { v1alpha1: clusterLoginSchema },
  ClusterCheck: { v1alpha1: clusterCheckSchema },
  MaintenanceSchedule: { v1alpha1: maintenanceScheduleSchema },
  SSHHostPool: { v1alpha1: sshHostPoolSchema },
  Fleet: { v1alpha1: fleetSchema },
};

/** The parsed document of a kind. v1beta2 is converted to the fields of v1beta1, without apiVersion and kind. */
type Parsed<Versions> = Versions extends { readonly v1beta1: infer Schema }
  ? Omit<z.output<Schema>, 'apiVersion' | 'kind'>
  : z.output<Versions[keyof Versions]>;

export type Manifests = { readonly [K in Kind]: Parsed<(typeof schemas)[K]> };

/** Schema of each kind in each version that Slipway reads. */
export const SCHEMAS: { readonly [K in Kind]: Readonly<Record<Version<K>, z.ZodType<Manifests[K]>>> } = schemas;

export const schemaOf = <K extends Kind>(kind: K, version: Version<K>): z.ZodType<Manifests[K]> => SCHEMAS[kind][version];
