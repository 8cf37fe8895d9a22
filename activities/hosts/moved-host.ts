import { matchHost, type DescribedHost, type HostRefusal } from '../../domain/hosts/match-host.ts';
import type { Host, HostEntry } from '../../domain/hosts/host.ts';
import { describeAddress } from '../../domain/network/reach.ts';
import { readHostKey, type FoundHostKey } from './read-host-key.ts';

const keyTimeoutMs = 3_000;

type Matched = Exclude<ReturnType<typeof matchHost>, { readonly refused: HostRefusal }>;

/**
 * Finds out whether a host that is added without a name is a known host with a new address. That is so if both have the
 * same host key and the old address no longer shows it. If it still does, the new host is a copy of the old one.
 */
export async function findMoved({
  described,
  first,
  entries,
  presented,
}: {
  readonly described: DescribedHost;
  /** The inventory's host that already has the address of the host being added, if there is one. */
  readonly first: Matched;
  readonly entries: readonly HostEntry[];
  readonly presented: FoundHostKey;
}): Promise<ReturnType<typeof matchHost>> {
  if (first.known !== undefined || described.name !== undefined) return first;
  const same = entries.find(({ host }) => host.hostKey === presented.publicLine);
  if (same === undefined || (await showsKey(same.host, presented))) return first;
  return matchHost({ ...described, name: same.host.name }, entries);
}

/**
 * Refuses a new address for a host in use that still answers at its old one, because the cluster would then connect to
 * a copy of that host.
 */
export async function refuseCopy(
  host: Host,
  { claim, host: before }: HostEntry,
  presented: FoundHostKey,
): Promise<HostRefusal | undefined> {
  if (claim === undefined || !(await showsKey(before, presented))) return undefined;
  const [old, other] = [before, host].map(({ address, port }) => describeAddress({ host: address, port }));
  return {
    kind: 'conflict',
    what: `host ${host.name} still answers at ${old}, where cluster ${claim.cluster.name} reaches it, and ${other} shows the same host key`,
    next: ['if that is a copy of it: on the copy, sudo rm /etc/ssh/ssh_host_*; sudo ssh-keygen -A; sudo systemctl restart ssh'],
  };
}

async function showsKey({ address, port }: Host, { publicLine }: FoundHostKey): Promise<boolean> {
  return readHostKey({ host: address, port, timeoutMs: keyTimeoutMs }).then(
    (found) => found.publicLine === publicLine,
    () => false,
  );
}
