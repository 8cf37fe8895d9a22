import { architectures } from '../../api/versions.mjs';
import type { HostPower, HostReinstall, JumpHost, PackageRepository } from '../../api/host-pool.ts';
import type { ClusterIdentity } from '../state/identity.ts';
import type { MachineRole } from '../state/machine.ts';
import type { HostFinding } from './host-finding.ts';

/** A computer in Slipway's inventory, on which Slipway may run a Machine or a load balancer. */
export type Host = {
  /** Name of the host, valid as a Kubernetes object name. Defaults to the host's address. */
  readonly name: string;
  /** Name of the host's SSHHostPool; "default" for hosts that `slipway host add` added. */
  readonly pool: string;
  /** IP address or DNS name for SSH. */
  readonly address: string;
  readonly port: number;
  /** IPv4 address that the user named for the host's Node, or a network (CIDR) that contains it. `facts` has the address in effect. */
  readonly nodeAddress?: string;
  /** Login user: root, or a user with sudo rights that need no password. */
  readonly user: string;
  /** Public key of the login that Slipway has installed for itself, and removes with the host. */
  readonly ownKey?: string;
  /** Public host key, "ssh-ed25519 AAAA…", stored at the first connection. Slipway refuses to connect if the key differs. */
  readonly hostKey: string;
  /** Undefined: the worker connects to the host directly. */
  readonly jumpHost?: JumpHost;
  readonly failureDomain?: string;
  readonly labels: Readonly<Record<string, string>>;
  /** Address, operating system and size of the host, from its latest check. */
  readonly facts?: HostSummary;
  /** Commands that switch the host on and off; undefined: it must be switched by hand. */
  readonly power?: HostPower;
  readonly reinstall?: HostReinstall;
  /** When Slipway last installed the host's system anew, in epoch milliseconds. */
  readonly reinstalledAt?: number;
  /** Fingerprints of the host keys that reinstalls have replaced. A manifest may still name one of them. */
  readonly formerHostKeys?: readonly string[];
  /** When Slipway last switched the host off to restart it, in epoch milliseconds. */
  readonly switchedOffAt?: number;
  /** Package repository of the host's pool, from which missing packages are installed; undefined: the host's own sources. */
  readonly packageRepository?: PackageRepository;
  /** False if the host's pool keeps control planes off hosts that have had another use. */
  readonly reuseForControlPlane?: false;
  /** The host's last two different uses since Slipway added or reinstalled it. Cleaning does not remove what root may have left there. */
  readonly formerUses?: readonly HostUse[];
  /** Undefined: Slipway has never looked. */
  readonly volumeFiles?: VolumeFiles;
  /** Problems that the latest host check found. If one is a failure, no Machine gets the host until a later check passes. */
  readonly findings?: readonly HostFinding[];
  /** Set if a user has taken the host out of use. No Machine gets it then. */
  readonly cordoned?: HostNote;
  /** Set if the host could not be cleaned after its last Machine. No Machine gets it until a user has checked it. */
  readonly quarantined?: HostQuarantine;
  /** Set if the host is in use and does not work. `isUnknown`: only its jump host fails, so the host itself may be well. */
  readonly outage?: HostNote & { readonly isUnknown?: true };
  /** Set if a change of its cluster's firewall has left the host out. Without `retryAt` (epoch milliseconds), only the next change tries again. */
  readonly firewallBehind?: { readonly reason: string; readonly retryAt?: number };
  /** Set if the pool's provisioner has made the host. */
  readonly ordered?: OrderedHost;
};

export type HostUse = { readonly cluster: Pick<ClusterIdentity, 'name' | 'uid'>; readonly role: MachineRole | 'load-balancer' };

/**
 * Folders on a host that belong to the volumes of `cluster`. Once the cluster has left the host, only the folders with files are listed,
 * and the host is given only to `cluster` or its `heirs`: the UIDs of clusters that were recovered from its backups.
 */
export type VolumeFiles = { readonly cluster: HostUse['cluster']; readonly folders: readonly string[]; readonly heirs?: readonly string[] };

export type OrderedHost = {
  /** Hash of the machine specification that the host was ordered with. Only Machines that request the same hash get the host. */
  readonly spec: string;
  /** Name of the cluster that ordered the host. */
  readonly cluster: string;
  /** The cloud's ID of the machine. */
  readonly machineId: string;
  readonly providerID?: string;
  /** When the provisioner reported the machine, in epoch milliseconds. */
  readonly since: number;
  readonly nodeLabels: Readonly<Record<string, string>>;
  /** Set if the host is the jump host of its cluster's machines. It runs no Machine. */
  readonly isBastion?: true;
};

/** Who or what cordoned or quarantined a host or reported its outage, why, and when (epoch milliseconds). */
export type HostNote = { readonly at: number; readonly actor: string; readonly reason: string };

/**
 * Why a host is quarantined. `was`: the Machine that may still run on it, whose kubelet would register its Node again.
 * `reinstall`: its system is being installed anew, or that has not helped. Slipway does not clean and free such a host by itself.
 * `isReused`: it runs another Node than `was`, so only a user can have it cleaned.
 */
export type HostQuarantine = HostNote & {
  readonly was?: FormerMachine;
  readonly reinstall?: 'running' | 'failed';
  readonly isReused?: true;
};

/** `authorities` are the cluster's, from `nameAuthorities`. They are recorded, because the secrets of a deleted cluster are gone. */
export type FormerMachine = { readonly cluster: ClusterIdentity; readonly machine: string; readonly authorities?: readonly string[] };

export type HostSummary = {
  /** When the host was checked, in epoch milliseconds. */
  readonly at: number;
  /** IPv4 address at which other hosts reach this one. It becomes the address of the Node. */
  readonly nodeAddress: string;
  /** Operating system of the host, for example "Debian GNU/Linux 12 (bookworm)". */
  readonly system: string;
  /** Architecture of the host's processor, for example "x86_64". */
  readonly architecture: string;
  readonly cpus: number;
  readonly memoryMiB: number;
  /** Free disk space where containers and etcd write, in MiB. */
  readonly diskMiB: number;
  /** Content of /etc/machine-id. Machines copied from one image can have the same. */
  readonly machineId: string;
  /** The ostree commit that the host runs. Undefined if the host does not use ostree. */
  readonly image?: string;
  /** Set if the host's kernel could not make a WireGuard link. */
  readonly lacksWireGuard?: true;
};

/** The record that a host is in use, either by a Machine or by a cluster's load balancer. */
export type HostClaim = {
  readonly cluster: ClusterIdentity;
  /** Name of the Machine; undefined if the host is part of the load balancer. */
  readonly machine?: string;
  /** UID, role, owner and version of the Machine on the host; set once the Machine has been created. */
  readonly made?: MadeMachine;
  /** When the host was claimed, in epoch milliseconds. */
  readonly at: number;
};

export type MadeMachine = {
  readonly uid: string;
  readonly role: MachineRole;
  readonly owner: string;
  readonly version: string;
  readonly failureDomain?: string;
};

export type HostEntry = { readonly host: Host; readonly claim?: HostClaim };

/** Returns a host's architecture as Kubernetes names it, such as arm64; undefined if the host has not been checked. */
export function architectureOf({ facts }: Host): string | undefined {
  return facts && architectures[facts.architecture];
}

/** Returns the start of an image's commit, for people to read. */
export function shortCommit(commit: string | undefined): string {
  return commit?.slice(0, 12) ?? 'unknown';
}

/** Returns the host as it is after the claim has ended. Of two different uses, one always matters to `describeOtherUse`. */
export function afterUse(host: Host, { cluster: { name, uid }, machine, made }: HostClaim): Host {
  const role = machine === undefined ? 'load-balancer' : made?.role;
  if (role === undefined) return host;
  const others = (host.formerUses ?? []).filter((use) => use.cluster.uid !== uid || use.role !== role);
  return { ...host, formerUses: [...others.slice(-1), { cluster: { name, uid }, role }] };
}

/** Returns why a host deserves less trust as a control plane of this cluster, such as "was a worker of cluster demo". */
export function describeOtherUse({ formerUses = [] }: Host, clusterUid: string | undefined): string | undefined {
  const use = formerUses.findLast(({ cluster, role }) => cluster.uid !== clusterUid || role !== 'control-plane');
  if (use === undefined) return undefined;
  return `was a ${use.role.replace('-', ' ')} of ${use.cluster.uid === clusterUid ? 'this cluster' : `another cluster, ${use.cluster.name}`}`;
}
