import type { z } from 'zod';
import type { Kind, Version } from '../kinds.ts';
import { backupScheduleSchema, type BackupScheduleManifest } from './backup-schedule.ts';
import { clusterSchema, type ClusterManifest } from './cluster.ts';
import {
  devClusterSchema,
  devClusterV1Beta2,
  devMachineTemplateSchema,
  devMachineTemplateV1Beta2,
  type DevMachineTemplateManifest,
} from './dev.ts';
import {
  dockerClusterSchema,
  dockerMachineTemplateSchema,
  type DockerClusterManifest,
  type DockerMachineTemplateManifest,
} from './docker.ts';
import { kubeadmControlPlaneSchema, type KubeadmControlPlaneManifest } from './kubeadm-control-plane.ts';
import {
  kubeadmConfigTemplateSchema,
  machineDeploymentSchema,
  type KubeadmConfigTemplateManifest,
  type MachineDeploymentManifest,
} from './machine-deployment.ts';
import { machineHealthCheckSchema, type MachineHealthCheckManifest } from './machine-health-check.ts';
import { openStackClusterSchema, openStackClusterV1Beta2, type OpenStackClusterManifest } from './openstack-cluster.ts';
import {
  openStackMachineTemplateSchema,
  openStackMachineTemplateV1Beta2,
  type OpenStackMachineTemplateManifest,
} from './openstack-machine.ts';
import {
  clusterResourceSetSchema,
  configMapSchema,
  secretSchema,
  type ClusterResourceSetManifest,
  type ConfigMapManifest,
  type SecretManifest,
} from './provided-objects.ts';
import { clusterAutoscalerSchema, type ClusterAutoscalerManifest } from './cluster-autoscaler.ts';
import { clusterSafeguardsSchema, type ClusterSafeguardsManifest } from './cluster-safeguards.ts';
import { remediationPolicySchema, type RemediationPolicyManifest } from './remediation-policy.ts';
import {
  sshClusterSchema,
  sshClusterV1Beta2,
  sshMachineTemplateSchema,
  sshMachineTemplateV1Beta2,
  type SSHClusterManifest,
  type SSHMachineTemplateManifest,
} from './ssh.ts';
import { sshHostPoolSchema, type SSHHostPoolManifest } from './ssh-host-pool.ts';
import { clusterV1Beta2 } from './v1beta2/cluster.ts';
import { dockerClusterV1Beta2, dockerMachineTemplateV1Beta2 } from './v1beta2/docker.ts';
import { kubeadmControlPlaneV1Beta2 } from './v1beta2/kubeadm-control-plane.ts';
import { kubeadmConfigTemplateV1Beta2, machineDeploymentV1Beta2 } from './v1beta2/machine-deployment.ts';
import { machineHealthCheckV1Beta2 } from './v1beta2/machine-health-check.ts';

/** Type to which each kind is parsed. All versions are converted to the fields of v1beta1. */
export type Manifests = {
  readonly Cluster: ClusterManifest;
  readonly DockerCluster: DockerClusterManifest;
  readonly DevCluster: DockerClusterManifest;
  readonly KubeadmControlPlane: KubeadmControlPlaneManifest;
  readonly DockerMachineTemplate: DockerMachineTemplateManifest;
  readonly DevMachineTemplate: DevMachineTemplateManifest;
  readonly SSHCluster: SSHClusterManifest;
  readonly SSHMachineTemplate: SSHMachineTemplateManifest;
  readonly OpenStackCluster: OpenStackClusterManifest;
  readonly OpenStackMachineTemplate: OpenStackMachineTemplateManifest;
  readonly MachineDeployment: MachineDeploymentManifest;
  readonly KubeadmConfigTemplate: KubeadmConfigTemplateManifest;
  readonly MachineHealthCheck: MachineHealthCheckManifest;
  readonly ClusterResourceSet: ClusterResourceSetManifest;
  readonly ConfigMap: ConfigMapManifest;
  readonly Secret: SecretManifest;
  readonly BackupSchedule: BackupScheduleManifest;
  readonly RemediationPolicy: RemediationPolicyManifest;
  readonly ClusterAutoscaler: ClusterAutoscalerManifest;
  readonly ClusterSafeguards: ClusterSafeguardsManifest;
  readonly SSHHostPool: SSHHostPoolManifest;
};

/** Schema of each kind in each version that Slipway reads. */
export const SCHEMAS: { readonly [K in Kind]: Readonly<Record<Version<K>, z.ZodType<Manifests[K]>>> } = {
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
  ClusterResourceSet: { v1beta1: clusterResourceSetSchema, v1beta2: clusterResourceSetSchema },
  ConfigMap: { v1: configMapSchema },
  Secret: { v1: secretSchema },
  BackupSchedule: { v1alpha1: backupScheduleSchema },
  RemediationPolicy: { v1alpha1: remediationPolicySchema },
  ClusterAutoscaler: { v1alpha1: clusterAutoscalerSchema },
  ClusterSafeguards: { v1alpha1: clusterSafeguardsSchema },
  SSHHostPool: { v1alpha1: sshHostPoolSchema },
};

export const schemaOf = <K extends Kind>(kind: K, version: Version<K>): z.ZodType<Manifests[K]> => SCHEMAS[kind][version];
