/**
 * Cluster annotation that chooses who installs the Pod network: Slipway or the user. By default Slipway does, unless a ClusterResourceSet
 * or a Helm release contains a Pod network (ADR 6).
 */
export const NETWORK_ADDON_ANNOTATION = 'slipway.dev/network-addon';
export const NETWORK_ADDON_VALUES = ['slipway', 'provided'] as const;

/** "enforced" on a Cluster: its own network add-on enforces NetworkPolicies, although Slipway does not know that add-on. */
export const NETWORK_POLICIES_ANNOTATION = 'slipway.dev/network-policies';
