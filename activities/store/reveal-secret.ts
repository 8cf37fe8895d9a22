import { readSealedText } from '../../api/secrets/sealed-text.ts';
import type { SecretValue } from '../../api/secrets/secret-value.ts';
import type { ClusterSecrets } from './cluster-secrets.ts';
import type { SecretBox } from './secret-box.ts';
import { AdmissionRefusedError } from '../runtime/request-errors.ts';

type Deps = { readonly secrets: Pick<ClusterSecrets, 'resolveSecret'>; readonly box: Pick<SecretBox, 'unseal'> };

/** Returns the text of a manifest's secret, whether it is sealed or already in the store. */
export async function revealSecret({ secrets, box }: Deps, value: SecretValue): Promise<string> {
  if ('plain' in value) throw new AdmissionRefusedError('a secret of the manifest was sent in plain text; nothing was changed');
  return 'ref' in value ? secrets.resolveSecret(value.ref) : readSealedText(box.unseal(value.sealed, 'manifest'));
}
