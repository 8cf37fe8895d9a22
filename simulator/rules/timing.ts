import type { InMemoryMachineSpec } from '../../api/desired-cluster.ts';
import { draw } from './random.ts';
import type { Timing } from './state.ts';

/**
 * Timeouts and intervals of etcd, HAProxy, Kubernetes and kubeadm that the simulator imitates, in milliseconds. They are not configurable.
 */
export const protocolTimes = {
  /** How long all voting members must have been connected before etcd adds another one (HealthInterval). */
  memberHealth: 5000,
  /** etcd's election timeout; electionSpread is the largest random addition. */
  election: 1000,
  electionSpread: 1000,
  /** Milliseconds between two of HAProxy's health checks. */
  backendCheck: 1000,
  /** Milliseconds after which a silent Node becomes Unknown: node-monitor-grace-period of Kubernetes 1.34. */
  nodeGrace: 50_000,
  /** How long a kubelet needs to stop a Pod whose object is gone: its shortest grace period. */
  strayPod: 2000,
  /** Time between the end of a kube-proxy Pod and its replacement being ready, if the image is on the Machine. */
  addonPod: 3000,
  /** How long kubeadm tries to add or promote its etcd member. */
  kubeadmEtcd: 120_000,
  /** How long kubeadm waits for the control plane, the load balancer or the kubelet. */
  kubeadmWait: 240_000,
} as const;

/** Lifetime of kubeadm's certificates in milliseconds: one year. */
export const certificateLifetime = 365 * 24 * 60 * 60_000;

/** Share of the leader's log that a learner must have copied before etcd promotes it. */
export const promotableShare = 0.9;

/**
 * Chooses the start-up times of a simulated Machine. They are 0 unless the manifest sets them, as with Cluster API's in-memory provider.
 */
export function chooseTiming(times: InMemoryMachineSpec, seed: string): Timing {
  const duration = (what: keyof InMemoryMachineSpec): number => {
    const { startupMilliseconds = 0, startupJitter = 0 } = times[what] ?? {};
    return Math.round(startupMilliseconds * (1 + startupJitter * draw(seed, what)));
  };
  const etcd = duration('etcd');
  return { vm: duration('vm'), etcd, apiServer: duration('apiServer'), node: duration('node'), catchUp: etcd, reset: 0 };
}
