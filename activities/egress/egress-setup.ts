import type { ClusterEgress } from '../../api/cluster-egress.ts';
import { parseLogin } from '../../api/read/repository-login.ts';
import type { SecretValue } from '../../api/secrets/secret-value.ts';
import { renderForRuntime, renderForSystem } from '../../domain/hosts/render-egress.ts';
import { canonicalHash } from '../../domain/rollout/canonical-hash.ts';
import type { EgressSetup } from '../seams/bootstrapper.ts';
import type { Services } from '../services/services.ts';

/**
 * Returns the files of a ClusterEgress, with its secrets in them.
 * @param own what is reached without the proxy
 * @param movedTo the endpoint's host, if the cluster has had another
 */
export async function prepareEgress(
  secrets: Services['secrets'],
  egress: ClusterEgress,
  { own, hasRuntime, movedTo }: { readonly own: readonly string[]; readonly hasRuntime: boolean; readonly movedTo?: string | undefined },
): Promise<EgressSetup> {
  const values = [
    egress.caCertificates,
    egress.proxy?.credentials,
    ...egress.registries.flatMap((one) => [one.credentials, one.caCertificates]),
  ];
  const texts = new Map<SecretValue, string>();
  for (const value of values) if (value !== undefined && 'ref' in value) texts.set(value, await secrets.resolveSecret(value.ref));
  const text = (value: SecretValue): string => {
    const found = texts.get(value);
    if (found === undefined) throw new Error('a ClusterEgress was not stored when its manifest was accepted');
    return found;
  };
  const revealed = { text, login: (value: SecretValue) => parseLogin(text(value)) };
  const files = [...renderForSystem(egress, revealed, own), ...(hasRuntime ? renderForRuntime(egress, revealed) : [])];
  // Leaves `own` out, so that a new Machine restarts no containerd.
  return { files, hasRuntime, mark: canonicalHash([egress, hasRuntime, ...(movedTo === undefined ? [] : [movedTo])]) };
}
