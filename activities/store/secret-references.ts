import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { collectSecrets } from '../../api/secrets/map-secrets.ts';
import { PlainSecretError } from './errors.ts';

/**
 * Checks that a specification contains references instead of secrets. Records are not encrypted, because users read and
 * copy them.
 * @throws PlainSecretError with the field's name, never its value
 */
export function assertReferencesOnly(desired: DesiredCluster): void {
  const unreferenced = collectSecrets(desired).filter(({ value }) => !('ref' in value));
  if (unreferenced.length === 0) return;
  throw new PlainSecretError(
    `the record of cluster ${desired.name} was not stored: it contains a secret instead of a reference to it (${unreferenced.map(({ path }) => path).join('; ')}). Store the secrets first, then the record.`,
  );
}
