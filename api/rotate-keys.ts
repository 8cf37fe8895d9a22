/** The keys that a rotation replaces on the Machines, each with its name in messages. */
export const ROTATED_KEYS = {
  ca: "the cluster's authority",
  etcdCa: "etcd's authority",
  frontProxyCa: "the front proxy's authority",
  serviceAccount: 'the key of service accounts',
  ssh: "the cluster's SSH key",
} as const;

export type KeyName = keyof typeof ROTATED_KEYS;

export const KEY_NAMES = Object.keys(ROTATED_KEYS).filter((name): name is KeyName => name in ROTATED_KEYS);

/** How often each key has been replaced, or is to be. Undefined: never. */
export type Rotations = { readonly [Name in KeyName]?: number };

/** `rotateKeys` of a ClusterSafeguards. A higher `secrets` replaces the key for Secrets. */
export type RotateKeys = Rotations & { readonly all?: number; readonly secrets?: number; readonly restartPods?: boolean };

/** Adds `all` to the key's own number, so that raising either one replaces the key. */
export function countRotations(wanted: RotateKeys | undefined, name: KeyName | 'secrets'): number {
  return (wanted?.all ?? 0) + (wanted?.[name] ?? 0);
}

/** A stored `secretsKey` is the manifest's, plus this for each new seed. */
export const KEYS_PER_SEED = 10_000;

export const seedOf = (secretsKey: number): number => Math.floor(secretsKey / KEYS_PER_SEED);
