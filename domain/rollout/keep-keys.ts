import { defined } from '../../api/defined.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { countRotations, KEYS_PER_SEED, seedOf } from '../../api/rotate-keys.ts';

/** What a specification says about keys. */
export type KeyNumbers = Pick<DesiredCluster, 'rotateKeys' | 'secretsSeed'> & {
  readonly controlPlane: Pick<DesiredCluster['controlPlane'], 'secretsKey'>;
};

/** Returns the number of the newest seed that the cluster's keys for Secrets have had. */
export function newestSeed({ controlPlane: { secretsKey = 0 }, secretsSeed = 0 }: KeyNumbers): number {
  return Math.max(seedOf(secretsKey), secretsSeed);
}

/**
 * Returns the specification that a manifest asks for, with a key for Secrets that only goes forward. Another `secretsKey`, even a former
 * one, or a higher `rotateKeys.secrets` takes a new seed, which no earlier backup has.
 */
export function advanceSecretsKey(wanted: DesiredCluster, current: KeyNumbers): DesiredCluster {
  const { secretsKey } = wanted.controlPlane;
  const count = countRotations(wanted.rotateKeys, 'secrets');
  const number = (secretsKey ?? 0) % KEYS_PER_SEED;
  const isSame = number === (current.controlPlane.secretsKey ?? 0) % KEYS_PER_SEED;
  const isNew = number > 0 && (!isSame || count > countRotations(current.rotateKeys, 'secrets'));
  return withSecretsKey(wanted, number, Math.max(newestSeed(current) + Number(isNew), count));
}

/** Returns an earlier specification with the present keys. Secrets that are encrypted stay so, unless its API servers cannot read them. */
export function keepKeys({ rotateKeys: _earlier, ...earlier }: DesiredCluster, current: KeyNumbers): DesiredCluster {
  const { secretsKey = 0 } = current.controlPlane;
  const staysEncrypted = secretsKey > 0 && earlier.controlPlane.secretsKey !== undefined;
  const controlPlane = staysEncrypted ? { ...earlier.controlPlane, secretsKey } : earlier.controlPlane;
  return advanceSecretsKey({ ...earlier, ...defined({ rotateKeys: current.rotateKeys }), controlPlane }, current);
}

function withSecretsKey({ secretsSeed: _before, ...desired }: DesiredCluster, number: number, seed: number): DesiredCluster {
  if (number === 0 || desired.controlPlane.secretsKey === undefined) return { ...desired, ...(seed > 0 && { secretsSeed: seed }) };
  return { ...desired, controlPlane: { ...desired.controlPlane, secretsKey: number + seed * KEYS_PER_SEED } };
}

/** Returns `published.secretsKey` of a restored cluster. Once a key has been replaced, any snapshot may have Secrets under it. */
export function secretsKeyAfterRestore({ controlPlane: { secretsKey } }: KeyNumbers, backup: KeyNumbers): string | undefined {
  if (secretsKey === undefined) return undefined;
  return secretsKey <= 1 && secretsKey === backup.controlPlane.secretsKey ? String(secretsKey) : 'changing';
}
