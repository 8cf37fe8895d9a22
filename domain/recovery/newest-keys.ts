import { defined } from '../../api/defined.ts';
import { countRotations, KEY_NAMES, KEYS_PER_SEED, ROTATED_KEYS, type KeyName } from '../../api/rotate-keys.ts';
import type { KeyNumbers } from '../rollout/keep-keys.ts';
import type { KeyState } from '../state/key-rotation.ts';

/** Fingerprints of a cluster's keys. */
export type Fingerprints = Readonly<Record<KeyName, string>>;

/** What the store or one backup knows of a cluster's keys. */
export type KeyHolder = {
  /** Undefined: the store, in which the cluster was still managed or was deleted. */
  readonly backup?: string;
  readonly numbers: KeyNumbers;
  readonly state?: KeyState;
  /** Undefined: the keys were deleted with the cluster. */
  readonly ring?: { readonly changedAt: number; readonly settled: Fingerprints; readonly next?: Fingerprints; readonly usesNext: boolean };
  /** Fingerprint of the key for Secrets that `numbers` names. */
  readonly secretsKey?: string;
};

type Question<Holder> = {
  /** The store, the chosen backup and those after it. Of two with the same keys, the first counts. */
  readonly holders: readonly Holder[];
  readonly retired: ReadonlySet<string>;
  readonly purpose: 'in place' | 'new cluster' | 'adoption';
  /** True if keys were rotated after all holders, and nothing tells which. */
  readonly isOutdated: boolean;
};

/** The keys with which a cluster goes on after a recovery or an adoption. */
export type NewestKeys = {
  readonly numbers: KeyNumbers;
  readonly state?: KeyState;
  /** Keys that are made anew, because they were rotated out and their successors are lost. */
  readonly renewed: readonly KeyName[];
  /** True if the Machines may trust keys that the cluster will not have. */
  readonly resetsMachines: boolean;
  readonly reasons: readonly string[];
};

/** `fromNext`: keys that are taken from the ring's `next`. Undefined: the ring stays as it is. */
type Decision<Holder> = NewestKeys & { readonly holder: Holder; readonly fromNext?: readonly KeyName[] };

/** More seeds than a lost store is expected to have made, so that a new key for Secrets gets no name that a lost backup uses. */
const lostSeeds = 100;

/** Chooses the newest keys that any holder has, and replaces those that were rotated out since (ADR 55). */
export function decideKeys<Holder extends KeyHolder>(question: Question<Holder>): Decision<Holder> {
  const { holders, retired, purpose, isOutdated } = question;
  const holder = newest(holders, ({ ring }) => ring?.changedAt ?? -1);
  const { ring, state, backup } = holder;
  if (ring === undefined) throw new Error('neither the store nor a backup has the keys of the cluster');
  const { settled, next = settled, usesNext } = ring;
  const fromNext = KEY_NAMES.filter(
    (name) => next[name] !== settled[name] && !retired.has(next[name]) && (usesNext || retired.has(settled[name])),
  );
  const ended = endRotation(state, { hasNewKeys: ring.next === undefined ? state?.rotation?.isFinal === true : fromNext.length > 0 });
  const isLost = (name: KeyName): boolean =>
    isOutdated ||
    retired.has((fromNext.includes(name) ? next : settled)[name]) ||
    holders.some((other) => other.ring === undefined && (other.state?.rotated[name] ?? 0) > (ended?.rotated[name] ?? 0));
  const renewed = KEY_NAMES.filter(isLost);
  const hasRetired = [settled, next].some((keys) => KEY_NAMES.some((name) => retired.has(keys[name])));
  // A backup does not tell how a rotation has ended that was under way. Its old keys may be gone, so a recovery drops them.
  const mayHaveEnded = ring.next !== undefined && (state?.rotation === undefined || (backup !== undefined && purpose !== 'adoption'));
  const resetsMachines = renewed.length > 0 || hasRetired || mayHaveEnded;
  const settles = resetsMachines || purpose === 'new cluster';
  const counts = Object.fromEntries(renewed.map((name) => [name, countRotations(holder.numbers.rotateKeys, name)]));
  const rotated = { ...ended?.rotated, ...counts };
  // A reset leaves authorized_keys as it is, so the last phases of a rotation remove the dropped SSH key. They restart nothing.
  const dropsSsh = purpose === 'in place' && (next.ssh !== settled.ssh || renewed.includes('ssh'));
  const rotation = { to: { ssh: rotated.ssh ?? 0 }, phase: 'distrust', isFinal: true } as const;
  const recovered = dropsSsh ? { rotated, rotation } : ended && { rotated };
  const secrets = decideSecretsKey(question);
  const lost = [...renewed.map((name) => ROTATED_KEYS[name]), ...(secrets.isLost ? ['the key for Secrets'] : [])];
  const older = holders.filter((other) => (other.ring?.changedAt ?? 0) < ring.changedAt);
  const isNewer = older.some((other) => other.backup !== undefined);
  return {
    holder,
    numbers: { ...secrets.numbers, ...defined({ rotateKeys: holder.numbers.rotateKeys }) },
    ...defined({ state: !settles ? state : purpose === 'adoption' ? finishRotation(state, fromNext) : recovered }),
    ...(settles && { fromNext }),
    renewed,
    resetsMachines,
    reasons: [
      ...(isNewer ? [`keys were rotated after this backup: the cluster gets those of ${backup ? `backup ${backup}` : 'the store'}`] : []),
      ...(older.length > 0 && !isNewer ? [`the store lacks the rotated keys, which are taken from backup ${backup}`] : []),
      ...(settles && fromNext.length > 0 ? ['a rotation was under way: only its new keys are trusted, so older kubeconfigs end'] : []),
      ...(lost.length > 0 ? [`keys were rotated, and the new ones are lost. Slipway makes others for ${lost.join(', ')}`] : []),
    ],
  };
}

function decideSecretsKey({ holders, retired, isOutdated }: Question<KeyHolder>) {
  const { numbers, secretsKey: fingerprint = '' } = newest(holders, ({ numbers: { secretsSeed, controlPlane } }) =>
    // `secretsSeed` is set only after encryption was switched off, so it ranks above every key of that seed.
    secretsSeed === undefined ? (controlPlane.secretsKey ?? 0) : (secretsSeed + 1) * KEYS_PER_SEED - 1,
  );
  const { secretsSeed, controlPlane } = numbers;
  const { secretsKey = 0 } = controlPlane;
  const isLost = secretsKey > 0 && (isOutdated || retired.has(fingerprint));
  const key = isLost ? secretsKey + lostSeeds * KEYS_PER_SEED : controlPlane.secretsKey;
  return { isLost, numbers: { ...defined({ secretsSeed }), controlPlane: defined({ secretsKey: key }) } };
}

/** Returns the state without its rotation. One that has not brought its new keys begins again. */
function endRotation(state: KeyState | undefined, { hasNewKeys }: { readonly hasNewKeys: boolean }): KeyState | undefined {
  return state && { rotated: { ...state.rotated, ...(hasNewKeys && !state.rotation?.isBack && state.rotation?.to) } };
}

/** Returns the state of a running cluster that has begun to distrust keys, and may not have reached all Machines. */
function finishRotation(state: KeyState | undefined, fromNext: readonly KeyName[]): KeyState | undefined {
  if (state?.rotation === undefined) return state;
  return {
    ...state,
    rotation: { to: state.rotation.to, phase: 'distrust', isFinal: true, ...(fromNext.length === 0 && { isBack: true }) },
  };
}

/** Returns the first holder with the highest rank. */
function newest<Holder>(holders: readonly Holder[], rank: (holder: Holder) => number): Holder {
  return holders.reduce((best, holder) => (rank(holder) > rank(best) ? holder : best));
}
