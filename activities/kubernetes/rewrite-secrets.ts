import { ApiException, PatchStrategy, setHeaderOptions, type CoreV1Api } from '@kubernetes/client-node';
import { defined } from '../../api/defined.ts';

/** Number of Secrets per page. Each may have a mebibyte, and an answer must stay below the limit of bounded-answers.ts. */
const limit = 20;

/**
 * Sends an empty patch for each Secret. The API server stores it again only if it was written with another key, so a retry repeats
 * no write.
 */
export async function rewriteSecrets(core: Pick<CoreV1Api, 'listSecretForAllNamespaces' | 'patchNamespacedSecret'>): Promise<void> {
  const found: { readonly name: string; readonly namespace: string }[] = [];
  let next: string | undefined;
  // Lists all names first, because the token for the next page expires after five minutes.
  do {
    const { items, metadata } = await core.listSecretForAllNamespaces({ limit, ...defined({ _continue: next }) });
    found.push(...items.map(({ metadata: { name = '', namespace = '' } = {} }) => ({ name, namespace })));
    ({ _continue: next } = metadata ?? {});
  } while (next !== undefined && next !== '');
  for (const secret of found) {
    try {
      await core.patchNamespacedSecret({ ...secret, body: {} }, setHeaderOptions('Content-Type', PatchStrategy.MergePatch));
    } catch (error) {
      if (!(error instanceof ApiException)) throw error;
      if (error.code === 404) continue;
      // The error has no cause, because an admission webhook's answer may quote the Secret.
      // oxlint-disable-next-line preserve-caught-error
      throw new Error(`Secret ${secret.namespace}/${secret.name} keeps its old key: the API server answered ${error.code}`);
    }
  }
}
