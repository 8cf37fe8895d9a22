import type { ProvisionedPool } from '../../api/host-pool.ts';
import type { ParsedManifest } from '../../api/read/parse-manifest.ts';
import { listDemands } from '../../domain/plan/coming-pool.ts';
import type { PoolPlan } from '../../domain/plan/pool-plan.ts';
import { canonicalHash } from '../../domain/rollout/canonical-hash.ts';
import { maskParameters } from '../../domain/secrets/given-secrets.ts';
import type { TemporalSession } from '../temporal/session.ts';
import { askInventory } from './ask-inventory.ts';

/**
 * Returns the hash for `apply --plan`. It covers the clusters' plan, and their provisioners' pools as they are stored and as the manifests
 * have them. Undefined: nothing would change.
 * @param hash of the clusters' plan; undefined if no cluster would change
 */
export async function hashWithPools(
  session: TemporalSession,
  manifests: readonly Pick<ParsedManifest, 'cluster' | 'pools'>[],
  { hash, pools: plans }: { readonly hash: string | undefined; readonly pools: readonly PoolPlan[] },
): Promise<string | undefined> {
  if (hash === undefined && plans.length === 0) return undefined;
  const wanted = manifests.flatMap(({ pools = [] }) => pools);
  const used = manifests.flatMap(({ cluster }) => [...listDemands(cluster).map(({ pool }) => pool), cluster.endpoint?.ordered?.pool ?? []]);
  const names = new Set([...wanted.map(({ name }) => name), ...used.flat()]);
  const stored = (names.size === 0 ? [] : await askInventory(session, 'listPools', {})).filter(({ name }) => names.has(name));
  if (stored.length + wanted.length === 0) return hash;
  return canonicalHash({
    hash: hash ?? null,
    stored: Object.fromEntries(stored.map(({ name, savedAt }) => [name, savedAt])),
    wanted: Object.fromEntries(wanted.map((pool) => [pool.name, withoutSecrets(pool)])),
    changed: Object.fromEntries(plans.map(({ pool, changes }) => [pool, changes.map(({ field }) => field)])),
  });
}

/** Leaves out what may hold a password, because the printed hash would confirm a guess of it. */
function withoutSecrets({ jumpHost, provisioner: { args: _args, env, parameters, ...provisioner }, ...pool }: ProvisionedPool) {
  return {
    ...pool,
    ...provisioner,
    jumpHost: jumpHost === undefined ? null : { ...jumpHost, privateKey: '' },
    env: env.map(({ name, value, isSecret }) => [name, isSecret === true ? '' : value]),
    parameters: maskParameters(parameters),
  };
}
