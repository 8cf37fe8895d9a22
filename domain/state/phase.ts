/**
 * Name of a phase of a step. The journal stores these names, `--skip` refers to them, and the planner reads from them how far a step has
 * got. They are therefore identifiers: a new one is added here, and none is reworded.
 */
export type PhaseName =
  | FixedPhase
  | `${FixedPhase}${AttemptSuffix}`
  | `ClusterResourceSet ${string}`
  | `endpoint on ${string}`
  | `${string}: ${OnControlPlane}`;

/** Phases that a step of the whole cluster runs on each control-plane Machine in turn. The Machine's name precedes them. */
type OnControlPlane =
  | 'control plane stopped'
  | 'certificates of etcd'
  | 'certificates of Kubernetes'
  | 'defragment'
  | 'login'
  | 'keys'
  | 'proxy and registries'
  | 'former data';

/** Distinguishes the phases of a repeated kubeadm run from those of its first attempt, which have no suffix. */
export type AttemptSuffix = '' | ` (attempt ${number} of ${number})`;

/** Phases in which a drain waits for Pods or volumes. A person may end these waits. */
export const drainPhases = ['drain', 'volumes detached'] as const;

export type DrainPhase = (typeof drainPhases)[number];

export function isDrainPhase(name: string): name is DrainPhase {
  return drainPhases.some((phase) => phase === name);
}

export type FixedPhase = Creating | Joining | Removing | Upgrading | Restarting | Maintaining | OfCluster;

type Creating = 'infrastructure' | 'NTP' | 'disks' | 'software' | 'SSH and containerd' | 'images' | 'add-on images' | 'flannel images';

type Joining =
  | 'kubeadm init'
  | 'kubeadm init from the backup'
  | 'kubeadm join'
  | 'kubeadm join: preparation'
  | 'kubeadm join: etcd member'
  | 'kubeadm join: API server'
  | 'etcd members healthy'
  | 'etcd member lists'
  | 'load balancer backend'
  | 'kubelet credential'
  | 'API server'
  | 'Node ready'
  | 'remove stale etcd member'
  | 'Node of the failed join'
  | 'reset after kubeadm failed'
  | 'delete the machine after failed preKubeadmCommands';

type Removing =
  | 'evidence'
  | 'still not Ready'
  | 'cordon'
  | DrainPhase
  | 'preflight'
  | 'etcd leader'
  | 'API server stopped'
  | 'audit log'
  | 'etcd member'
  | 'taint'
  | 'fence'
  | 'out of service'
  | 'Node'
  | 'find claims'
  | 'renew claims'
  | 'uncordon';

type Upgrading =
  | 'kubeadm configuration'
  | 'kubeadm add-ons'
  | 'kubeadm preflight'
  | 'kubeadm upgrade'
  | 'settings'
  | 'flannel version'
  | 'flannel'
  | 'add-ons rolled out'
  | 'minReadySeconds'
  | 'find updates'
  | 'install updates'
  | 'reboot'
  | 'Node back'
  | 'copy runtime'
  | 'change runtime'
  | 'download image'
  | 'deploy image'
  | 'boot image once'
  | 'ClusterChecks'
  | 'keep image'
  | 'former image';

type Restarting = 'look' | 'containerd and kubelet' | 'time to boot' | 'liveness probes' | 'machine' | 'load balancer';

type Maintaining = 'find control planes' | 'certificates of kubelets' | 'disarm';

type OfCluster =
  | 'network, load balancer and keys'
  | 'new endpoint'
  | 'former endpoint'
  | 'network add-on'
  | 'precautions for a lost host'
  | 'former access'
  | 'former access of workloads'
  | 'Pod network'
  | 'helm upgrade --install'
  | 'helm uninstall'
  | 'workloads available'
  | 'backup'
  | 'rehearsal'
  | 'Nodes'
  | 'node-problem-detector'
  | 'proxy'
  | 'proxy and registries'
  | 'firewall'
  | 'keys in the store'
  | 'keys on workers'
  | 'keys in ConfigMaps'
  | 'new tokens in Pods'
  | 'users of the old keys'
  | 'let API servers decrypt with the new key'
  | 'let API servers encrypt with the new key'
  | 'Secrets rewritten'
  | 'load balancer without backends'
  | 'reset'
  | 'Node not Ready'
  | 'snapshot delivered'
  | 'Nodes of lost Machines'
  | 'volumes of the backup'
  | "API server's new address"
  | 'kubeconfigs'
  | 'webhooks set aside'
  | 'webhooks put back'
  | 'Services of type LoadBalancer'
  | 'mirror'
  | 'tombstone'
  | 'hosts left to their owner'
  | 'inventory'
  | 'machines, network and volumes'
  | 'secrets';
