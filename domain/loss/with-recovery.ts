import { claimsOf, dataOn, unreadVolumes } from '../state/machine-data.ts';
import type { HeldData } from '../state/observation.ts';
import type { Loss } from './loss.ts';

/** A recovery, which deletes or wipes the Machines named in `removed`. */
export type RecoveryRemovals = {
  readonly survey: { readonly kubelets?: Readonly<Record<string, string>>; readonly data?: readonly HeldData[] };
  readonly removed: readonly string[];
  /** True if these include all control planes that run, so that no backup of the present state can follow. */
  readonly takesEtcd?: boolean;
};

/** Returns nothing if the API does not answer, because only the backup can say then where data is. */
export function lostInRecovery({ survey: { kubelets, data }, removed, takesEtcd = false }: RecoveryRemovals): readonly Loss[] {
  if (kubelets === undefined || removed.length === 0) return [];
  const held = removed.flatMap((name) => dataOn(data ?? [], name, (other) => removed.includes(other)));
  const scratch = claimsOf(held.filter((each) => each.scratch === true));
  const names = [...(data === undefined ? [unreadVolumes] : claimsOf(held)), ...(takesEtcd ? ["etcd's present data"] : [])];
  return names.map((name) => ({ kind: 'data', name, ...(scratch.includes(name) && { givenUp: true }) }));
}
