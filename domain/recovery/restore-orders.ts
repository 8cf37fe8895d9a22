import type { BackupOrder } from '../backup/backup-manifest.ts';
import type { HostClaim } from '../hosts/host.ts';
import { findSpec, isBastion, type PoolState } from '../hosts/order.ts';
import type { Machine } from '../state/machine.ts';

/**
 * What the recovery of a lost cluster does with a machine that a provisioner made for it:
 *   keep    the machine keeps its claim
 *   check   the machine keeps its claim, unless it no longer runs the Machine that the backup names
 *   clean   the machine is cleaned, and a new Machine can claim it
 *   delete  the provisioner removes the machine, or what is left of it
 */
export type RestoredOrderAction = 'keep' | 'check' | 'clean' | 'delete';

/** Decides the fate of an order from a backup. `isListed` is true if the provisioner still lists its machine. */
export function decideRestoredOrder(
  { order, entry }: BackupOrder,
  isListed: boolean,
): { readonly action: RestoredOrderAction; readonly reasons: readonly string[] } {
  if (order.phase !== 'ready' || entry === undefined) return fate('delete', 'it was not a host when the backup was taken');
  const { claim } = entry;
  if (claim !== undefined && claim.cluster.uid !== order.cluster.uid) return fate('delete', 'its removal had begun');
  // Keeps even a deleted host of the load balancer, which the health watch replaces after the recovery.
  if (claim !== undefined && claim.machine === undefined) return fate('keep', 'it is part of the load balancer');
  if (!isListed) return fate('delete', 'it was deleted after the backup');
  if (isBastion(order)) return fate('keep', 'it is the bastion');
  if (claim?.made === undefined) return fate('clean', 'a Machine may have used it after the backup');
  return fate('check', 'a rollout may have given it to another Machine');
}

function fate(action: RestoredOrderAction, reason: string) {
  return { action, reasons: [reason] };
}

/**
 * Returns the order with the hash that its Machine would request today, so that the Machine's replacement gets the same host. The stored
 * hash is outdated if the pool's parameters have changed since the order, and such a change replaces no machine.
 */
export function withCurrentHash(saved: BackupOrder, machines: readonly Machine[], pools: readonly PoolState[]): BackupOrder {
  const { order, entry } = saved;
  const machine = machines.find(({ name }) => name === entry?.claim?.machine);
  if (entry?.host.ordered === undefined || machine?.infrastructure.ssh === undefined) return saved;
  const hash = findSpec({ ...machine, requirements: machine.infrastructure.ssh }, order.cluster, pools)?.spec.hash ?? order.spec.hash;
  const host = { ...entry.host, ordered: { ...entry.host.ordered, spec: hash } };
  return { order: { ...order, spec: { ...order.spec, hash } }, entry: { ...entry, host } };
}

/** Prints "node=NAME" for the Node that a host runs, "node=" if the host runs none, and nothing if the name is unknown. */
export const nodeNameScript = `flags=/var/lib/kubelet/kubeadm-flags.env
[ -e $flags ] || [ -e /etc/kubernetes/kubelet.conf ] || { echo node=; exit; }
sed -n 's/.*--hostname-override=\\([^ "]*\\).*/node=\\1/p' $flags`;

/**
 * True if the Node name from `nodeNameScript` proves that the host no longer runs the Machine of its claim. An empty host keeps a control
 * plane, because a recovery restores that at its address.
 */
export function hasLostMachine(node: string | undefined, claim: HostClaim | undefined): boolean {
  return node !== undefined && node !== claim?.machine && (node !== '' || claim?.made?.role !== 'control-plane');
}
