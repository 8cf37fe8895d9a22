import type { MachineInfrastructure } from '../../api/desired-cluster.ts';
import type { Taint } from '../../api/taint.ts';
import type { OrderedPlace, SshReach } from '../network/reach.ts';

export type MachineRole = 'control-plane' | 'worker';

/**
 * Phase of a Machine, in Cluster API's terms. A Machine only moves forward. The exception is a removal that has not
 * changed anything yet: an abort or its own preflight can take it back.
 *
 * Pending       has a name and an address; its infrastructure does not exist
 * Provisioning  its infrastructure is being created
 * Provisioned   reachable over SSH with its pinned host key
 * Bootstrapping kubeadm is running on it
 * Joined        part of the cluster; its Node has not been Ready yet
 * Running       its Node has been Ready
 * Deleting      it is being removed
 */
export type MachinePhase = 'Pending' | 'Provisioning' | 'Provisioned' | 'Bootstrapping' | 'Joined' | 'Running' | 'Deleting';

/** A Machine as the cluster workflow and the machine table of the store keep it. */
export type Machine = SshReach & {
  /** Name of the Machine, and of its Node and container. Slipway never reuses it. */
  readonly name: string;
  /** True if the name comes from the owner's machineNaming. The name alone cannot show that, because the template may have changed since. */
  readonly namedByTemplate?: true;
  readonly uid: string;
  readonly role: MachineRole;
  /** Name of the KubeadmControlPlane or MachineDeployment that owns the Machine. */
  readonly owner: string;
  /** Kubernetes version of the Machine, for example "v1.34.4". */
  readonly version: string;
  /** Hash of the template that the Machine was created from or upgraded to. Undefined: `adopt` found the Machine and knows none. */
  readonly template?: string;
  /** The parts of that template. Set only while the manifest has other settings. */
  readonly parts?: TemplateParts;
  /** When the Machine's settings were last changed in place (epoch milliseconds, workflow time). */
  readonly configuredAt?: number;
  /** Set from the start of an upgrade or a change of settings in place, until it is done or is known to have left the Machine as it was. */
  readonly upgrading?: MachineUpgrade;
  /** When the last upgrade in place ended (epoch milliseconds, workflow time). kubeadm has renewed the certificates then. */
  readonly upgradedAt?: number;
  /** When a RenewCertificates step last renewed the Machine's certificates (epoch milliseconds, workflow time). */
  readonly renewedAt?: number;
  readonly infrastructure: MachineInfrastructure;
  /**
   * Version of the Machine's etcd member, for example "3.5.35". Undefined for workers, and until a step has needed to
   * read it.
   */
  readonly etcd?: string;
  /** Failure domain that the Machine runs in. Undefined if the infrastructure has none. */
  readonly failureDomain?: string;
  /** IPv4 address on the cluster's network. Only a recovery changes it, because etcd's peer URLs contain it. */
  readonly address: string;
  readonly ordered?: OrderedPlace;
  /** True if Slipway itself runs on the Machine's host. */
  readonly runsSlipway?: true;
  readonly phase: MachinePhase;
  /** Set if a user or Slipway asked to remove exactly this Machine. Its owner then creates a replacement. */
  readonly deletion?: MachineDeletion;
  /** Claims whose files are on the Machine, but whose volumes a recovery has made the API forget. */
  readonly formerClaims?: readonly string[];
  /** Annotations that users set on the Machine. `api/annotations.ts` lists those that Slipway acts on. */
  readonly annotations?: Readonly<Record<string, string>>;
  /** Keys of its template's annotations that a user has removed from this Machine, such as a hook that is done. */
  readonly removedAnnotations?: readonly string[];
  /** Taints that a RemediationPolicy puts on the Machine's Node while one of the Node's conditions reports a problem. */
  readonly conditionTaints?: readonly Taint[];
  /** When the Machine was recorded (epoch milliseconds, workflow time). */
  readonly createdAt: number;
  /** When the Machine's phase last changed (epoch milliseconds, workflow time). */
  readonly phaseSince: number;
  /**
   * Phase that a Machine in Deleting returns to if its removal is taken back. Undefined: the removal can only be
   * finished.
   */
  readonly returnsTo?: 'Joined' | 'Running';
  /** True if the removal of a Machine in Deleting has stopped after the drain. Only pre-terminate hooks hold it then. */
  readonly drained?: true;
  /** True if the current operation stopped the Machine's removal and returned it to service. It is then the last choice for removal. */
  readonly takenBack?: true;
  /** True beside `takenBack` if the removal was only postponed. The Machine then keeps its place in the order of removals. */
  readonly postponed?: true;
  /**
   * True if the Machine is no longer needed: the operation that created it was aborted, or the Machine that it was to replace has
   * recovered. Among healthy Machines it is removed first.
   */
  readonly madeInVain?: true;
  /** True while Slipway must still uncordon the Node. Set when a patch starts, or when `adopt` finds that Slipway had cordoned it. */
  readonly cordonedForPatch?: true;
  /** When the Machine's last patch ended, whatever its result (epoch milliseconds, workflow time). */
  readonly patchEndedAt?: number;
  /** The ostree commit that the Machine's host runs. Undefined if it is unknown, or the host does not use ostree. */
  readonly hostImage?: string;
  /** The releases from the manifest that the host runs, as `describeRuntime` writes them. Undefined: none. */
  readonly runtime?: string;
  /** The commit or the runtime that the last update of the host has failed with. */
  readonly failedImage?: string;
  /** When Slipway last installed the host's system anew, before the Machine got it (epoch milliseconds). */
  readonly reinstalledAt?: number;
  /** When Slipway last restarted the Machine although it is to be removed (epoch milliseconds, workflow time). */
  readonly restartedToLeaveAt?: number;
  /** When a user last returned the Machine from breakfix (epoch milliseconds, workflow time). */
  readonly returnedAt?: number;
};

/** Version and template hash that an in-place upgrade gives a Machine. `again`: an earlier attempt may already have run kubeadm. */
export type MachineUpgrade = {
  readonly version: string;
  readonly template: string;
  readonly again?: true;
  /** Set if the settings change instead of the version: all parts of the new template, and the names of those that differ. */
  readonly settings?: { readonly parts: TemplateParts; readonly changed: readonly string[] };
};

/** A hash for each part of a template, by names such as "kube-apiserver", "users" or a file's path. */
export type TemplateParts = Readonly<Record<string, string>>;

/** Who asked to remove a Machine, and when (epoch milliseconds, workflow time). */
export type MachineDeletion = {
  readonly actor: string;
  readonly at: number;
  readonly reason?: string;
  /** True if the removal keeps the Machine's infrastructure unchanged, so that a person can examine it. */
  readonly keep?: true;
  /**
   * True if the removal was requested while another operation was Blocked; aborting that operation does not undo the removal. Only older
   * Slipway versions set this.
   */
  readonly beside?: true;
};

/** True if the Machine counts towards the replicas of its owner. */
export function isStaying(machine: Pick<Machine, 'deletion' | 'phase'>): boolean {
  return machine.deletion === undefined && machine.phase !== 'Deleting';
}

/** The alphabet that Kubernetes uses for generated names. It has no vowels and no characters that look alike. */
export const nameAlphabet = 'bcdfghjklmnpqrstvwxz2456789';

const generatedSuffix = new RegExp(`^-[${nameAlphabet}]{5}$`);

/** True if the Machine's name is one that Slipway generates. Machines of an adopted kubeadm cluster have their Nodes' names instead. */
export function hasGeneratedName({ name, owner, namedByTemplate }: Pick<Machine, 'name' | 'owner' | 'namedByTemplate'>): boolean {
  return namedByTemplate === true || (name.startsWith(owner) && generatedSuffix.test(name.slice(owner.length)));
}

/** True once the Machine's infrastructure exists. */
export function isMade({ phase }: Pick<Machine, 'phase'>): boolean {
  return phase !== 'Pending' && phase !== 'Provisioning';
}

/** True if kubeadm has never run on the Machine. It cannot be an etcd member then, whatever etcd lists. */
export function isUntouched(machine: Pick<Machine, 'phase'>): boolean {
  return !isMade(machine) || machine.phase === 'Provisioned';
}

/** True once kubeadm has joined the Machine and while it is not being removed. */
export function hasJoined({ phase }: Pick<Machine, 'phase'>): boolean {
  return phase === 'Joined' || phase === 'Running';
}

/**
 * True if kubeadm may have joined the Machine. Includes Machines that are being removed, because kubeadm must not run
 * there again.
 */
export function mayHaveJoined(machine: Pick<Machine, 'phase'>): boolean {
  return hasJoined(machine) || machine.phase === 'Deleting';
}

/**
 * Returns the workers of one MachineDeployment. Compares the role too, because a KubeadmControlPlane may have the same
 * name.
 */
export function workersOf<M extends Pick<Machine, 'role' | 'owner'>>(machines: readonly M[], deployment: string): readonly M[] {
  return machines.filter(({ role, owner }) => role === 'worker' && owner === deployment);
}

export function controlPlanesOf<M extends Pick<Machine, 'role'>>(machines: readonly M[]): readonly M[] {
  return machines.filter(({ role }) => role === 'control-plane');
}

/** Returns the control-plane Machines that have joined and so have an etcd member and an API server. */
export function joinedControlPlanes<M extends Pick<Machine, 'role' | 'phase'>>(machines: readonly M[]): readonly M[] {
  return controlPlanesOf(machines).filter(hasJoined);
}

export function describeUpgrade({ version, settings }: MachineUpgrade): string {
  return settings === undefined ? `its upgrade to ${version}` : 'a change of its settings';
}

/** Sorts the Machine on Slipway's own host last, so that a change which breaks a host stops before it has broken Slipway. */
export function ownHostLast(a: Pick<Machine, 'runsSlipway'>, b: Pick<Machine, 'runsSlipway'>): number {
  return Number(a.runsSlipway ?? false) - Number(b.runsSlipway ?? false);
}
