import type { HostRefusal } from '../../domain/hosts/match-host.ts';
import { parsePinnedHostKey } from '../ssh/host-key.ts';
import type { FoundHostKey } from './read-host-key.ts';

const onHost = 'ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub';

/**
 * Checks that the answering host is the expected one: by its pinned key, else by the key or fingerprint that the user
 * gave. Without either, the user has to accept the presented key with --trust-on-first-use.
 */
export function checkHostKey({
  where,
  presented,
  known,
  given,
  trustOnFirstUse,
}: {
  /** Address of the host for messages, "192.0.2.10:22". */
  readonly where: string;
  readonly presented: FoundHostKey;
  readonly known?: { readonly name: string; readonly hostKey: string };
  /** The host key that the user expects: a fingerprint or a public key line. */
  readonly given?: string;
  readonly trustOnFirstUse: boolean;
}): HostRefusal | undefined {
  const { fingerprint } = presented;
  const pinned = known === undefined ? undefined : parsePinnedHostKey(known.hostKey).fingerprint;
  if (known !== undefined && pinned !== fingerprint) {
    return {
      kind: 'unfit',
      what: `${where} shows a different host key than host ${known.name} had when it was added: expected ${pinned}, got ${fingerprint}. Another machine may be impersonating it`,
      next: [`compare on the host itself: ${onHost}`, `if it was reinstalled: slipway host remove ${known.name}, then add it again`],
    };
  }
  const expected = given === undefined || given.startsWith('SHA256:') ? given : parsePinnedHostKey(given).fingerprint;
  if (expected !== undefined && expected !== fingerprint) {
    return {
      kind: 'unfit',
      what: `${where} shows a different host key than the one that you gave: expected ${expected}, got ${fingerprint}. Another machine may be impersonating it`,
      next: [`compare on the host itself: ${onHost}`],
    };
  }
  if (known !== undefined || expected !== undefined) return undefined;
  if (trustOnFirstUse) return undefined;
  return {
    kind: 'unknown',
    what: `${where} is not known yet, and shows the host key ${fingerprint}`,
    next: [
      `compare on the host itself: ${onHost}`,
      `if it is the same: the command again with --fingerprint ${fingerprint}`,
      'in a network that you trust: with --trust-on-first-use',
    ],
  };
}
