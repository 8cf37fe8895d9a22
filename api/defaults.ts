import type { ClusterNetwork } from './desired-cluster.ts';

/** Default network of a Cluster. The range for Services is kubeadm's default; that for Pods is flannel's, which homes do not use. */
export const DEFAULT_NETWORK: ClusterNetwork = {
  podCIDR: '10.244.0.0/16',
  serviceCIDR: '10.96.0.0/12',
  serviceDomain: 'cluster.local',
  apiServerPort: 6443,
};

/** Replicas of a KubeadmControlPlane or MachineDeployment that names none, as in Cluster API. */
export const DEFAULT_REPLICAS = 1;

/** Owner and permissions of a file whose manifest names none, as in cloud-init. */
export const DEFAULT_FILE = { owner: 'root:root', permissions: '0644' } as const;

/** Cluster API's defaults for replacing Machines. Times are in seconds. */
export const DEFAULT_ROLLOUT = {
  strategy: 'RollingUpdate',
  maxSurge: 1,
  maxUnavailable: 0,
  minReadySeconds: 0,
  progressDeadlineSeconds: 600,
} as const;

/** Cluster API's defaults for remediating Machines. */
export const DEFAULT_REMEDIATION = { retryPeriodSeconds: 0, minHealthyPeriodSeconds: 3600, nodeStartupTimeoutSeconds: 600 } as const;

/** kubeadm's default validity in days of a Machine's certificates, and of certificate authorities. */
export const CERTIFICATE_DAYS = 365;
export const AUTHORITY_DAYS = 3650;

/** SSH user and port of hosts for which the SSHHostPool names none. */
export const DEFAULT_HOST = { user: 'root', port: 22 } as const;

/** Default machine counts and timeouts of an SSHHostPool's provisioner. */
export const DEFAULT_PROVISIONER = { minMachines: 0, maxMachines: 100, idleTimeout: '10m', timeout: '10m' } as const;

/** Default timeouts of an SSHHostPool's `image` and `reinstall`. */
export const DEFAULT_HOST_TIMEOUTS = { image: '15m', reinstall: '1h' } as const;

/** Kubernetes' defaults for a liveness probe. */
export const DEFAULT_PROBE = { initialDelaySeconds: 0, periodSeconds: 10, timeoutSeconds: 1, failureThreshold: 3 } as const;
