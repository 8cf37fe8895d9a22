/**
 * Annotation of a Cluster that says whether Slipway or the user installs the Pod network. Without it, Slipway installs one unless a
 * ClusterResourceSet delivers one. docs/adr/0006 has the reasons.
 */
export const NETWORK_ADDON_ANNOTATION = 'slipway.dev/network-addon';
export const NETWORK_ADDON_VALUES = ['slipway', 'provided'] as const;
