import { ApiException, PatchStrategy, setHeaderOptions, type CoreV1Api } from '@kubernetes/client-node';
import { listAll } from './list-all.ts';
import { nameOf } from './object-api.ts';

/** Number of Secrets per page. Each may have a mebibyte, and an answer must stay below the limit of bounded-answers.ts. */
const limit = 20;

/**
 * Sends an empty patch for each Secret. The API server stores it again only if it was written with another key, so a retry repeats
 * no write.
 */
export async function rewriteSecrets(core: Pick<CoreV1Api, 'listSecretForAllNamespaces' | 'patchNamespacedSecret'>): Promise<void> {
  // Lists all names first, because the token for the next page expires after five minutes.
  const found = await listAll(async (page) => {
    const { items, metadata } = await core.listSecretForAllNamespaces({ ...page, limit });
    return { items: items.map((secret) => nameOf(secret.metadata)), metadata };
  });
  for (const secret of found) {
    try {
      await core.patchNamespacedSecret({ ...secret, body: {} }, setHeaderOptions('Content-Type', PatchStrategy.MergePatch));
    } catch (error) {
      if (!(error instanceof ApiException)) throw error;
      if (error.code === 404) continue;
      // Does not attach the API server's error as `cause`, because an admission webhook's answer may quote the Secret.
      // oxlint-disable-next-line preserve-caught-error
      throw new Error(
        `Secret ${secret.namespace}/${secret.name} could not be encrypted with the new key: the API server answered ${error.code}`,
      );
    }
  }
}
