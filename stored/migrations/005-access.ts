import type { Json, Migration } from './migration.ts';

type State = {
  readonly desired: { readonly firewall?: Json; readonly controlPlane: { readonly infrastructure: { readonly ssh?: Json } } };
  readonly published?: { readonly firewall?: string };
  readonly createdAt?: number;
  readonly appliedAt?: number;
};

/** Records that a cluster has declined the firewall, and adds optional fields, which releases of an earlier version must refuse. */
export const access: Migration = {
  version: 5,
  generation: 30,
  // Earlier releases left the rules that a pool's parameters had lost, so each cluster is prepared again.
  poolUse: (use) => (use['prepared'] === undefined ? use : { ...use, preparedFor: '' }),
  cluster: (state: State) => (hasDeclinedFirewall(state) ? { ...state, desired: { ...state.desired, firewall: { isOff: true } } } : state),
};

/**
 * 0.4.0 did not store `firewall: false`. It shows in a cluster that has had the firewall, and in one that 0.4.0 has created without it.
 * Only that release sets `appliedAt`, and the next apply overwrites it.
 */
function hasDeclinedFirewall({ desired, published, createdAt = 0, appliedAt = Infinity }: State): boolean {
  if (desired.firewall !== undefined || desired.controlPlane.infrastructure.ssh === undefined) return false;
  return published?.firewall !== undefined || appliedAt <= createdAt;
}
