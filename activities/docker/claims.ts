import type { ClusterIdentity } from '../../domain/state/identity.ts';
import type { Document } from '../../stored/documents.ts';
import type { Store } from '../seams/store.ts';
import { ifDamaged } from '../store/errors.ts';
import { encodeDocument, listIntact, readDocument } from '../store/documents.ts';
import { AllocationError } from './errors.ts';

/** Selects the store's claims of either subnets or ports on one provider host. A damaged claim is left out, and its value stays taken. */
export type ClaimScope = { readonly store: Store; readonly kind: 'subnets' | 'ports'; readonly host: string };

type Claim = Document<'addressClaim'>;

/** Lists the claims of all clusters, of one kind and on one provider host. */
export async function listClaims(scope: ClaimScope): Promise<readonly Claim[]> {
  return listIntact(scope.store, 'addressClaim', `${folder(scope)}/`);
}

/** Lists the provider hosts on which any cluster of the store has claimed a subnet. */
export async function listClaimedHosts(store: Pick<Store, 'list'>): Promise<readonly string[]> {
  const keys = await store.list('claims/subnets/');
  return [...new Set(keys.flatMap((key) => key.split('/')[2] ?? []))];
}

/** Returns the number of claimed subnets on a provider host. Each Docker cluster has one. */
export async function countSubnets(store: Store, host: string): Promise<number> {
  return (await store.list(`${folder({ store, kind: 'subnets', host })}/`)).length;
}

/**
 * Claims a subnet or port for a cluster. `name` identifies the claim within the cluster. Also returns true if the same claim exists
 * already, so that retries and parallel attempts get the same answer.
 */
export async function claimValue(
  scope: ClaimScope,
  request: { readonly cluster: ClusterIdentity; readonly name: string; readonly value: string },
): Promise<boolean> {
  const { cluster, name, value } = request;
  const claim: Claim = { value, clusterUid: cluster.uid, cluster: cluster.name, name };
  const key = claimKey(scope, value);
  if (await scope.store.createIfAbsent(key, encodeDocument('addressClaim', claim))) return true;
  const existing = await readDocument(scope.store, 'addressClaim', key).catch(ifDamaged(undefined));
  return existing?.clusterUid === cluster.uid && existing.name === name;
}

/**
 * Restores an existing cluster's claim of a subnet or port after the store lost that claim.
 * @throws AllocationError if another cluster has claimed the subnet or port
 */
export async function claimAgain(scope: ClaimScope, { cluster, name, value }: Parameters<typeof claimValue>[1]): Promise<void> {
  if (await claimValue(scope, { cluster, name, value })) return;
  const holder = (await listClaims(scope)).find((other) => other.value === value);
  throw new AllocationError(
    `cluster ${cluster.name}: its former ${scope.kind.slice(0, -1)} ${value} now belongs to cluster ${holder?.cluster} (${holder?.name}). Nothing was created. Delete that cluster, or recover on another host.`,
  );
}

/** Releases a cluster's subnet or port claims that match the filter. Returns descriptions such as "claim port 22000". */
export async function releaseClaims(
  scope: ClaimScope,
  clusterUid: string,
  which: (claim: Claim) => boolean = () => true,
): Promise<readonly string[]> {
  const own = (await listClaims(scope)).filter((claim) => claim.clusterUid === clusterUid && which(claim));
  await Promise.all(own.map((claim) => scope.store.delete(claimKey(scope, claim.value))));
  return own.map((claim) => `claim ${scope.kind.slice(0, -1)} ${claim.value}`);
}

function claimKey(scope: ClaimScope, value: string): string {
  // Replaces the slash of a CIDR, because slashes separate the parts of a store key.
  return `${folder(scope)}/${value.replace('/', '-')}`;
}

function folder(scope: ClaimScope): string {
  return `claims/${scope.kind}/${scope.host}`;
}
