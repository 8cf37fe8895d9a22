import type { DesiredCluster } from '../../api/desired-cluster.ts';
import type { Wave } from '../../api/fleet.ts';
import type { ApplyRequest } from '../commands/apply.ts';
import type { Caller } from '../commands/command.ts';
import type { ClusterIdentity } from '../state/identity.ts';

/**
 * Pending   its change has not been sent
 * Changing  an operation runs, or waits for a person or a window
 * Checking  no operation runs, and the cluster is not known to be healthy
 * Healthy   it is available and its checks pass
 * Failed    it stops the fleet
 * Done      its wave is done, or comes after the last one with a change
 */
export type MemberPhase = 'Pending' | 'Changing' | 'Checking' | 'Healthy' | 'Failed' | 'Done';

/** Times are epoch milliseconds. */
export type MemberProgress = {
  readonly phase: MemberPhase;
  readonly since: number;
  /** What the cluster waits for, or what is wrong with it. */
  readonly reasons: readonly string[];
  /** When a cluster that is still not healthy counts as Failed. */
  readonly deadline?: number;
};

/** `replicas` has those that the manifest sets, by `replicasField`. */
export type StoredManifest = { readonly id: string; readonly replicas: Readonly<Record<string, number>> };

/** A manifest that the fleet has to send to a cluster. */
export type MemberChange = Pick<ApplyRequest, 'seenSpecification' | 'mayLose' | 'hosts'> & {
  /** The admitted specification, with references instead of secrets, or where the store has it. */
  readonly desired: DesiredCluster | StoredManifest;
  /** Hash of the manifest. An approval ends when it changes. */
  readonly hash: string;
  /** True if the cluster already matches, and the manifest only takes over fields that a command has set. */
  readonly isIdle?: true;
};

/** A cluster of a fleet. */
export type Member = MemberProgress & {
  readonly identity: ClusterIdentity;
  /** The manifest to send. Undefined if the cluster already matched it at the apply, and once its wave is done. */
  readonly change?: MemberChange;
  /** Hash of its newest manifest. */
  readonly manifest: string;
  /** `specificationHash` of the cluster with that manifest. Undefined until the change has been sent. */
  readonly specification?: string;
  /** True if `change` has not been sent, although the cluster is Changing: its operation belongs to an earlier apply. */
  readonly isOvertaken?: true;
  /** True if the last apply did not name the cluster. It stays until its wave is done, or until a resume. */
  readonly isDropped?: true;
  /** True if only another apply can end the cluster's failure. */
  readonly needsApply?: true;
  readonly isApproved?: true;
  /** True if the cluster had stopped the fleet. No other begins until it is healthy. */
  readonly goesFirst?: true;
  /** ID of the operation that the change has started. */
  readonly operation?: string;
  /** True if the fleet has cancelled the cluster's operation, or has found one stopped. */
  readonly hasStopped?: true;
  /** True if a person has resumed the fleet since, which allows it to continue that operation. */
  readonly mayResume?: true;
  /** True while the change is on its way. A fleet that continues from such a state sends it again, to learn its operation. */
  readonly isSending?: true;
};

export type FleetWave = Omit<Wave, 'clusters'> & { readonly members: readonly Member[] };

export type FleetEvent = Partial<Pick<Caller, 'actor' | 'reason'>> & {
  /** Position in the fleet's history, from 1. */
  readonly number: number;
  readonly at: number;
  readonly message: string;
};

/** The fields of an apply that are the same for all clusters. */
export type FleetOptions = Omit<ApplyRequest, 'desired' | 'placement' | 'plan' | 'seenRevision' | 'keepsStopped' | keyof MemberChange>;

/** Everything that the fleet workflow knows, as one JSON value without secrets. The store keeps it (ADR 41). */
export type FleetState = {
  readonly name: string;
  readonly options: FleetOptions;
  readonly waves: readonly FleetWave[];
  /** When the fleet was last applied or resumed, or a wave was done. Earlier remediations do not stop it. */
  readonly since: number;
  /** When the last gap in watching the clusters ended. */
  readonly watchedSince?: number;
  /** A person's pause or cancel. It outlasts every apply, and ends only by `resume`. */
  readonly hold?: Pick<Caller, 'actor' | 'reason'> & { readonly phase: 'Paused' | 'Cancelled'; readonly at: number };
  /** The notice that was sent about the current stop or wait for approval. */
  readonly told?: string;
  /** The newest events, oldest first. */
  readonly history: readonly FleetEvent[];
  /** Increases with each change that the store must have. Progress that can be observed again does not count. */
  readonly version: number;
};

const keptEvents = 1000;

export function membersOf({ waves }: Pick<FleetState, 'waves'>): readonly Member[] {
  return waves.flatMap(({ members }) => members);
}

/** Returns the first wave that is not done. */
export function currentWave({ waves }: Pick<FleetState, 'waves'>): FleetWave | undefined {
  return waves.find(({ members }) => members.some(({ phase }) => phase !== 'Done'));
}

export function isChanged({ change }: Pick<Member, 'change'>): boolean {
  return change !== undefined && change.isIdle !== true;
}

/** True if the cluster's change waits to be sent. */
export function isDue({ phase, isOvertaken }: Member): boolean {
  return phase === 'Pending' || (phase === 'Changing' && isOvertaken === true);
}

/**
 * Returns `member.change` if it was made from the member's newest manifest. If the cluster already matched that manifest, `member.change`
 * may still hold the change of an earlier apply.
 */
export function newestChange(member: Member): MemberChange | undefined {
  return member.change?.hash === member.manifest ? member.change : undefined;
}

export function awaitsApproval({ approval, members }: FleetWave): boolean {
  return approval && members.some((member) => isDue(member) && isChanged(member) && member.isApproved !== true);
}

/** Returns when the wave's clusters will have been healthy for long enough. Undefined: some are not healthy yet. */
export function soakEnd({ members, soakMs }: FleetWave): number | undefined {
  if (members.some(({ phase }) => phase !== 'Healthy' && phase !== 'Done')) return undefined;
  return Math.max(...members.map(({ since }) => since)) + (members.some(isChanged) ? soakMs : 0);
}

export function inPhase(member: Member, phase: MemberPhase, now: number, reasons: readonly string[] = []): Member {
  const { deadline: _deadline, ...rest } = member;
  return { ...rest, phase, since: now, reasons };
}

export function mapMembers(state: FleetState, change: (member: Member, wave: FleetWave) => Member): FleetState {
  return { ...state, waves: state.waves.map((wave) => ({ ...wave, members: wave.members.map((member) => change(member, wave)) })) };
}

export function withEvent(state: FleetState, event: Omit<FleetEvent, 'number'>): FleetState {
  return { ...state, history: [...state.history, { number: (state.history.at(-1)?.number ?? 0) + 1, ...event }].slice(-keptEvents) };
}

export function toBeSaved(state: FleetState): FleetState {
  return { ...state, version: state.version + 1 };
}

/** Returns the clusters of the waves before the current one. */
export function earlierMembers(state: FleetState): readonly Member[] {
  const wave = currentWave(state);
  return wave === undefined ? [] : membersOf({ waves: state.waves.slice(0, state.waves.indexOf(wave)) });
}
