import { DEFAULT_HOST } from '../../api/defaults.ts';
import { defined } from '../../api/defined.ts';
import { nameHost } from '../../api/host-pool.ts';
import { checkObjectName } from '../../api/validation/names.ts';
import type { Host, HostClaim, HostEntry } from './host.ts';
import type { ListedHost } from './import/listed-host.ts';
import { isCovered, isNetwork } from './node-address.ts';

/** Why a host was not added to the inventory. Nothing was changed. */
export type HostRefusal = {
  /**
   * Why the host was refused:
   * - conflict: another host has this name or address
   * - unknown: the user has not confirmed the host key yet
   * - unfit: the host key is not the expected one, or Slipway cannot log in
   */
  readonly kind: 'conflict' | 'unknown' | 'unfit';
  readonly what: string;
  /** Advice as sentences and commands, in the order in which to try them. */
  readonly next: readonly string[];
};

/**
 * A host's settings as the user gave them. `isWhole` is set if they come from a manifest: then an omitted failure domain, power commands,
 * reinstall, node address, jump host or package repository is cleared instead of kept.
 */
export type DescribedHost = Omit<ListedHost, 'keyFile' | 'jumpKeyFile'> & Pick<Host, 'user' | 'ownKey'> & { readonly isWhole?: true };

/**
 * Looks up a host in the inventory by name, else by address and port, and merges the user's settings over the stored ones. Returns the host
 * to store, which may be new, or a refusal if it conflicts with another host or with the cluster that uses it. The host keeps
 * its stored jump host only if the user describes none; `pinJumpHost` returns a described one.
 */
export function matchHost(
  described: DescribedHost,
  entries: readonly HostEntry[],
): { readonly host: Omit<Host, 'hostKey'>; readonly known?: HostEntry } | { readonly refused: HostRefusal } {
  const { address, user, name, pool, labels, failureDomain, power, reinstall } = described;
  const named = entries.find(({ host }) => host.name === name);
  const port = described.port ?? (named?.host.address === address ? named.host.port : DEFAULT_HOST.port);
  const there = entries.find(({ host }) => host.address === address && host.port === port);
  if (name !== undefined && there !== undefined && there.host.name !== name) {
    return refuse(`${address} port ${port} is already in the inventory as host ${there.host.name}`, [
      `slipway host remove ${there.host.name}   (then add it by its new name)`,
    ]);
  }
  const known = named ?? there;
  const own = name ?? known?.host.name ?? nameHost({ address });
  const other = known === undefined ? entries.find(({ host }) => host.name === own) : undefined;
  if (other !== undefined || checkObjectName(own) !== undefined) {
    return refuse(
      other === undefined
        ? `no host name can be derived from ${address}`
        : `the name ${own} is taken by the host at ${other.host.address} port ${other.host.port}`,
      ['the same command with --name'],
    );
  }
  const before = known?.host;
  const {
    packageRepository: _repository,
    reuseForControlPlane: _reuse,
    nodeAddress: _named,
    jumpHost: stored,
    ...former
  }: Partial<Host> = before ?? {};
  const { failureDomain: _domain, power: _power, reinstall: _reinstall, ...lasting } = former;
  const jumpHost = described.isWhole === true || described.jumpHost !== undefined ? undefined : stored;
  if (known?.claim !== undefined && before?.user !== user) {
    return refuse(
      `host ${own} is in use by cluster ${known.claim.cluster.name}, which logs in as ${before?.user}: that cannot be changed now`,
      [howToFree(own, known.claim)],
    );
  }
  const nodeAddress = chooseNodeAddress(described, before, entries);
  // A host that moves to another SSH address may change its Node's address too.
  const refusal = known && before?.address === address ? refuseNewNodeAddress(known, nodeAddress) : undefined;
  if (refusal !== undefined) return refusal;
  // A host that a command adds inherits the pool's settings from another host of the pool.
  const neighbours = entries.flatMap(({ host }) =>
    described.isWhole !== true && host.pool === (pool ?? before?.pool ?? 'default') ? host : [],
  );
  const ofPool = [described, ...neighbours];
  return {
    host: {
      labels: {},
      pool: 'default',
      ...(described.isWhole === true ? lasting : former),
      name: own,
      address,
      port,
      user,
      ...defined({
        ownKey: described.ownKey,
        pool,
        labels,
        failureDomain,
        power,
        reinstall,
        jumpHost,
        nodeAddress,
        packageRepository: ofPool.find((each) => each.packageRepository)?.packageRepository,
        reuseForControlPlane: ofPool.find((each) => each.reuseForControlPlane === false)?.reuseForControlPlane,
      }),
    },
    ...defined({ known }),
  };
}

/**
 * Returns advice on how to free a host that is in use. For a control-plane host, adds that it cannot be drained if its address is the
 * cluster's endpoint.
 */
export function howToFree(host: string, { cluster, machine, made }: HostClaim): string {
  if (machine === undefined) return `It is free again when cluster ${cluster.name} is deleted`;
  const unless = made?.role === 'control-plane' ? ", unless its address is the cluster's endpoint" : '';
  return `Take it out of use first${unless}: slipway host drain ${host}`;
}

/** Returns the address or network for a host's Node. A host that a command brings into a pool inherits the network of that pool's hosts. */
function chooseNodeAddress(described: DescribedHost, before: Host | undefined, entries: readonly HostEntry[]): string | undefined {
  const { nodeAddress: own, isWhole, pool = before?.pool ?? 'default' } = described;
  if (own !== undefined || isWhole === true) return own === 'none' ? undefined : own;
  const kept = before?.nodeAddress;
  if (before?.pool === pool || (kept !== undefined && !isNetwork(kept))) return kept;
  return entries.flatMap(({ host }) => (host.pool === pool ? (host.nodeAddress ?? []) : [])).find(isNetwork) ?? kept;
}

/** Refuses a setting that may change the Node's address on a host in use, because etcd, certificates and flannel have that address. */
function refuseNewNodeAddress({ host, claim }: HostEntry, named: string | undefined): { readonly refused: HostRefusal } | undefined {
  const used = host.facts?.nodeAddress;
  if (claim === undefined || used === undefined || named === host.nodeAddress || isCovered(named ?? host.address, used)) return undefined;
  const change = named === undefined ? 'removed' : `changed to ${named}`;
  return refuse(`host ${host.name} is in use by cluster ${claim.cluster.name} at ${used}, so its node address cannot be ${change} now`, [
    `To keep it, name ${used} as the host's node address`,
    howToFree(host.name, claim),
  ]);
}

function refuse(what: string, next: readonly string[]): { readonly refused: HostRefusal } {
  return { refused: { kind: 'conflict', what, next } };
}
