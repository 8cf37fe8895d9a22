import type { Connection } from '@temporalio/client';
import { ForeignHostError } from '../activities/provider-hosts/join.ts';
import { PayloadKeyError, type PayloadKeys } from '../api/encrypted-payloads.ts';
import type { OpenStore } from './open-store.ts';

const storeKey = 'slipway-store';
const hostKey = 'slipway-host';
const copyKey = 'slipway-store-copied';
const payloadKey = 'slipway-payload-key';

export class ForeignStoreError extends Error {
  override readonly name = 'ForeignStoreError';
}

/**
 * Binds a Temporal namespace to the store and host of the first worker that uses it. Refuses to start a later worker that has:
 * - another store, because it would not know the clusters' keys
 * - an outdated copy of the store, such as the original after `slipway store copy`
 * - another host (unless the store tracks several), because it would consider the first host's Docker Machines lost
 * - no access to the newest payload encryption key, because it would fail every task
 */
export async function claimNamespace(request: {
  readonly connection: Connection;
  readonly namespace: string;
  readonly store: Pick<OpenStore, 'id' | 'copiedAt'>;
  readonly payloadKeys?: PayloadKeys | undefined;
  readonly host: string;
  /**
   * Provider hosts of the store's clusters. Used if the namespace has no data yet, for example after Temporal's
   * database was lost.
   */
  readonly clusterHosts: readonly string[];
  /** True if the store itself tracks which hosts may run workers. The Temporal namespace is then not restricted to a single host. */
  readonly admitsHosts?: boolean;
}): Promise<void> {
  const { connection, namespace, host, clusterHosts, payloadKeys } = request;
  const { id: storeId, copiedAt = 0 } = request.store;
  const { namespaceInfo } = await connection.workflowService.describeNamespace({ namespace });
  const claimed = namespaceInfo?.data ?? {};
  const store = claimed[storeKey] || storeId;
  if (store !== storeId) {
    throw new ForeignStoreError(
      `Temporal's namespace ${namespace} belongs to store ${store}, and this worker is configured with store ${storeId}. ` +
        'Nothing was started. Set SLIPWAY_STORE to the store that the namespace was made with, or use another namespace.',
    );
  }
  const usedCopy = Number(claimed[copyKey] ?? 0);
  if (copiedAt < usedCopy) {
    throw new ForeignStoreError(
      `this worker's store is outdated: it was copied at ${new Date(usedCopy).toISOString()}, and workers of Temporal's namespace ${namespace} have used the copy since. ` +
        'Nothing was started. Set SLIPWAY_STORE to the copy. To go back to this store and lose what was written since, copy it to a new place with "slipway store copy".',
    );
  }
  const owner = claimed[hostKey] || (clusterHosts.includes(host) ? host : (clusterHosts[0] ?? host));
  if (owner !== host && request.admitsHosts !== true) {
    throw new ForeignHostError(
      `the clusters of Temporal's namespace ${namespace} and of store ${storeId} belong to provider host ${owner}, and this worker is configured for host ${host}. ` +
        `Nothing was started. If their machines run on this host, set SLIPWAY_HOST=${owner}. To add another host, first start a worker of host ${owner} with a store on PostgreSQL.`,
    );
  }
  const usedKey = claimed[payloadKey] ?? '';
  if (usedKey !== '' && payloadKeys?.all.has(usedKey) !== true) {
    throw new PayloadKeyError(
      `the payloads of Temporal's namespace ${namespace} are encrypted with key ${usedKey}, which this worker lacks. ` +
        'Nothing was started. Set SLIPWAY_PAYLOAD_KEYS_FILE to a file with the keys of the other workers.',
    );
  }
  const keyId = payloadKeys?.current ?? usedKey;
  // Updates the namespace only if its data has changed, because that requires Temporal's admin role.
  if (claimed[storeKey] === storeId && claimed[hostKey] === owner && copiedAt === usedCopy && keyId === usedKey) return;
  const data = { [storeKey]: storeId, [hostKey]: owner, [copyKey]: String(copiedAt), [payloadKey]: keyId };
  await connection.workflowService.updateNamespace({ namespace, updateInfo: { data } });
}
