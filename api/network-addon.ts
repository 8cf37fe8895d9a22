/**
 * Cluster annotation that chooses who installs the Pod network: Slipway or the user. By default Slipway does, unless a ClusterResourceSet
 * or a Helm release contains a Pod network (ADR 6).
 */
export const NETWORK_ADDON_ANNOTATION = 'slipway.dev/network-addon';
export const NETWORK_ADDON_VALUES = ['slipway', 'provided'] as const;
