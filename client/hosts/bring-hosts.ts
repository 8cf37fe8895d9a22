import { isDeepStrictEqual } from 'node:util';
import { defined } from '../../api/defined.ts';
import type { WantedHost } from '../../api/host-pool.ts';
import type { HostEntry } from '../../domain/hosts/host.ts';
import { pinKnownJumpHost } from '../../domain/hosts/jump-host.ts';
import { matchHost, type DescribedHost } from '../../domain/hosts/match-host.ts';
import { hasHadKey } from '../../domain/hosts/ssh-fingerprint.ts';
import { HostUnfitError } from '../errors.ts';
import { shellWord } from '../shell-word.ts';
import type { TemporalSession } from '../temporal/session.ts';
import { askInventory } from './ask-inventory.ts';
import type { PlacedProblem, HostDialog } from './host-dialog.ts';
import { describeWanted, unlockHosts, type HostWithKey } from './host-with-key.ts';
import { sendHosts } from './send-hosts.ts';

export type HostsOfFile = { readonly hosts: readonly WantedHost[]; /** Name of the manifest in messages. */ readonly source: string };

/**
 * Returns the manifest's SSH hosts that are new or differ from the inventory. Does not connect to them, because some may be powered off.
 * @throws HostUnfitError, after reporting all problems, if a host conflicts with the inventory or lacks an SSH key or host key
 */
export async function findNewHosts(
  session: TemporalSession,
  { hosts, source }: HostsOfFile,
  dialog: HostDialog,
): Promise<readonly HostWithKey[]> {
  const entries = await askInventory(session, 'listHosts', {});
  const byHand = `slipway host import -f ${source === 'stdin' ? 'FILE' : shellWord(source)}`;
  const problems: PlacedProblem[] = [];
  const coming = hosts.flatMap((host): readonly HostWithKey[] => {
    const { described, key, jumpKey } = describeWanted(host);
    const matched = matchHost(described, entries);
    const place = `${source}, host ${host.name}`;
    const refuse = (message: string, expected: string): readonly HostWithKey[] => (problems.push({ place, message, expected }), []);
    if ('refused' in matched) return refuse(matched.refused.what, matched.refused.next.join('; '));
    const jumpHost = pinKnownJumpHost(described, matched.known?.host, entries);
    const isPinned = host.jumpHost === undefined || jumpHost !== undefined;
    const wanted = { ...matched.host, ...defined({ jumpHost }) };
    if (matched.known !== undefined && isPinned && isSame(described, { host: wanted, known: matched.known })) return [];
    if (!isPinned && described.jumpHostKey === undefined) {
      return refuse(
        'its jump host is new, and the manifest has no host key for it',
        'write the hostKey or hostKeyFingerprint of the jumpHost',
      );
    }
    if (key === undefined) {
      return refuse('the file has no SSH key for logging in', `name a Secret with sshKeySecretRef, or: ${byHand} --key-file FILE`);
    }
    if (matched.known !== undefined || described.hostKey !== undefined) return [{ described, key, ...defined({ jumpKey }), place }];
    return refuse(
      'is a new host, and the manifest has no host key for it',
      `write its hostKey or hostKeyFingerprint into the file, or in a network that you trust: ${byHand} --trust-on-first-use`,
    );
  });
  if (problems.length === 0) return coming;
  dialog.invalid(problems);
  throw new HostUnfitError({
    what: `${problems.length} of ${hosts.length} hosts cannot be added to the inventory`,
    where: source,
    unchanged: 'nothing was changed',
    next: ['fix the problems listed above, then run the command again'],
  });
}

/**
 * Adds hosts to the inventory before their cluster is changed.
 * @throws HostUnfitError if a host is refused; the cluster is then not changed
 */
export async function bringHosts(
  session: TemporalSession,
  { coming, source }: { readonly coming: readonly HostWithKey[]; readonly source: string },
  dialog: HostDialog,
): Promise<void> {
  const { refusals } = await sendHosts(session, await unlockHosts(coming, dialog.askPassphrase), { trustOnFirstUse: false, dialog });
  if (refusals.length === 0) return;
  throw new HostUnfitError({
    what: `${refusals.length} of ${coming.length} hosts ${refusals.length === 1 ? 'was' : 'were'} not added`,
    where: source,
    unchanged: 'the cluster is unchanged; hosts that are not listed above are in the inventory',
    next: ['fix the problems listed above, then run the command again'],
  });
}

/**
 * Returns whether a host has the same settings in the inventory as in the manifest. SSH keys and commands are not compared, because
 * the worker never returns them.
 */
function isSame(
  { hostKey }: DescribedHost,
  {
    host: { power: _power, reinstall: _reinstall, ...host },
    known,
  }: { readonly host: Omit<HostEntry['host'], 'hostKey'>; readonly known: HostEntry },
): boolean {
  const pinned = known.host.hostKey;
  return isDeepStrictEqual({ ...host, hostKey: pinned }, known.host) && (hostKey === undefined || hasHadKey(known.host, hostKey));
}
