import type { Rotations } from '../../api/rotate-keys.ts';

/**
 * The phases of a rotation in their order (ADR 55).
 *   trust     every Machine accepts the new keys beside the old ones
 *   use       the control planes sign with the new keys
 *   renew     the kubelets get certificates and tokens from them
 *   review    Pods restart, and Slipway lists what still depends on the old keys
 *   distrust  after a person's approval, every Machine drops the old keys
 *   clean     the cluster's ConfigMaps drop them too
 */
export type KeyPhase = 'trust' | 'use' | 'renew' | 'review' | 'distrust' | 'clean';

export type KeyRotation = {
  /** The keys that it replaces, with their new numbers. */
  readonly to: Rotations;
  /** The phase that runs, or comes next. */
  readonly phase: KeyPhase;
  /** Set if it was aborted. It then uses the old keys again, and distrusts the new ones. */
  readonly isBack?: true;
  /** Set once `distrust` has started, which cannot be taken back. */
  readonly isFinal?: true;
  /** When `renew` ended, in epoch milliseconds. A Pod that started earlier may know only the old keys. */
  readonly renewedAt?: number;
  readonly review?: { readonly dependents: readonly string[]; readonly restartedPods: boolean };
};

/** Which keys a cluster has. Backups keep it with the keys themselves. */
export type KeyState = { readonly rotated: Rotations; readonly rotation?: KeyRotation };
