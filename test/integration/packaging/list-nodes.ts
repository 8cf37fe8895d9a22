import { createApiClients } from '../../../activities/kubernetes/api-client.ts';
import { createCredentials } from '../../../activities/pki/cluster-credentials.ts';
import type { ClusterPki } from '../../../activities/pki/cluster-pki.ts';

/** Lists Nodes as the worker does: signs a certificate, and calls the API server with it. */
export async function listNodes(server: string, pki: ClusterPki) {
  const own = createCredentials({ secrets: { loadPki: async () => pki }, now: Date.now });
  const credentials: typeof own = {
    ...own,
    adminKubeconfig: (uid, access) => own.adminKubeconfig(uid, { ...access, tlsServerName: 'kubernetes' }),
  };
  const clients = await createApiClients({ credentials, now: Date.now })({ clusterUid: 'uid', server });
  return (await clients.core(new AbortController().signal).listNode()).items;
}
