import type { Host, HostEntry } from '../../domain/hosts/host.ts';
import type { HostRefusal } from '../../domain/hosts/match-host.ts';
import { describeAddress } from '../../domain/network/reach.ts';
import { parsePinnedHostKey } from '../ssh/host-key.ts';
import type { Inventory } from './inventory.ts';
import { readHostKey, type FoundHostKey } from './read-host-key.ts';
import { hasHadKey } from '../../domain/hosts/ssh-fingerprint.ts';

const onHost = 'ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub';
const keyTimeoutMs = 3_000;

type Expectation = {
  /** Address of the host for messages, "192.0.2.10:22". */
  readonly where: string;
  readonly known: Host | undefined;
  /** The host key that the user expects: a fingerprint or a public key line. */
  readonly given: string | undefined;
  readonly trustOnFirstUse: boolean;
  /** True if a cluster uses the known host at this address. */
  readonly isInUse?: boolean;
  /** The flag that gives the fingerprint. Defaults to --fingerprint. */
  readonly flag?: string;
};

/**
 * Verifies a host's SSH key against the pinned key, or else against the key or fingerprint that the user gave. If there is neither, the
 * user must pass --trust-on-first-use.
 */
export function checkHostKey(
  { fingerprint }: FoundHostKey,
  { where, known, given, trustOnFirstUse, isInUse = false, flag = '--fingerprint' }: Expectation,
): HostRefusal | undefined {
  const pinned = known === undefined ? undefined : parsePinnedHostKey(known.hostKey).fingerprint;
  if (known !== undefined && pinned !== fingerprint) {
    // A host in use cannot be removed and added again, so the fingerprint of its new system confirms the change.
    if (isInUse && given === fingerprint) return undefined;
    const reinstalled = isInUse ? `repeat the command with ${flag} ${fingerprint}` : `slipway host remove ${known.name}, then add it again`;
    return {
      kind: 'unfit',
      what: `${where} shows a different host key than host ${known.name} had when it was added: expected ${pinned}, got ${fingerprint}. Another machine may be impersonating it`,
      next: [`compare on the host itself: ${onHost}`, `if it was reinstalled: ${reinstalled}`],
    };
  }
  if (known !== undefined && given !== undefined && hasHadKey(known, given)) return undefined;
  const expected = given === undefined || given.startsWith('SHA256:') ? given : parsePinnedHostKey(given).fingerprint;
  if (expected !== undefined && expected !== fingerprint) {
    return {
      kind: 'unfit',
      what: `${where} shows a different host key than the one that you gave: expected ${expected}, got ${fingerprint}. Another machine may be impersonating it`,
      next: [`compare on the host itself: ${onHost}`],
    };
  }
  if (known !== undefined || expected !== undefined || trustOnFirstUse) return undefined;
  return {
    kind: 'unknown',
    what: `${where} is not known yet, and shows the host key ${fingerprint}`,
    next: [
      `compare on the host itself: ${onHost}`,
      `if it is the same, repeat the command with ${flag} ${fingerprint}`,
      'in a network that you trust, repeat the command with --trust-on-first-use',
    ],
  };
}

/**
 * Finds a host of the inventory that has moved to a new address, by its SSH host key. Returns undefined if the old address still presents
 * that key, because the new machine is then a clone.
 */
export async function findMoved(inventory: Inventory, entries: readonly HostEntry[], presented: FoundHostKey): Promise<Host | undefined> {
  const same = entries.find(({ host }) => host.hostKey === presented.publicLine)?.host;
  return same === undefined || (await showsKey(inventory, same, presented)) ? undefined : same;
}

/**
 * Refuses to change the address of a host in use while it still answers at the old address, because the new address must then belong to a
 * clone.
 */
export async function refuseCopy(
  inventory: Inventory,
  host: Host,
  { claim, host: before }: HostEntry,
  presented: FoundHostKey,
): Promise<HostRefusal | undefined> {
  if (claim === undefined || !(await showsKey(inventory, before, presented))) return undefined;
  const [old, other] = [before, host].map(({ address, port }) => describeAddress({ host: address, port }));
  return {
    kind: 'conflict',
    what: `host ${host.name} still answers at ${old}, where cluster ${claim.cluster.name} reaches it, and ${other} shows the same host key`,
    next: [
      'if the second host is a clone of the first, give the clone new host keys: sudo rm /etc/ssh/ssh_host_*; sudo ssh-keygen -A; sudo systemctl restart ssh || sudo systemctl restart sshd',
    ],
  };
}

async function showsKey(inventory: Inventory, host: Host, { publicLine }: FoundHostKey): Promise<boolean> {
  return readHostKey({ host: host.address, port: host.port, timeoutMs: keyTimeoutMs, jump: await inventory.findJump(host) }).then(
    (found) => found.publicLine === publicLine,
    () => false,
  );
}
