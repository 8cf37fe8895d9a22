/** Label domains that Cluster API copies from a Machine to its Node. */
const ROLE_DOMAIN = 'node-role.kubernetes.io';
const SYNCED_DOMAINS = ['node-restriction.kubernetes.io', 'node.cluster.x-k8s.io'];
const ANNOTATION_DOMAIN = 'node.cluster.x-k8s.io';

/**
 * Returns the Machine labels that Cluster API copies to the Node, such as node-role.kubernetes.io/*. Slipway sets them through the
 * Kubernetes API, because a kubelet is not allowed to set most of them.
 */
export const selectNodeLabels = (machineLabels: Readonly<Record<string, string>>): Readonly<Record<string, string>> =>
  Object.fromEntries(
    Object.entries(machineLabels).filter(([key]) => {
      const domain = key.split('/')[0] ?? '';
      return domain === ROLE_DOMAIN || SYNCED_DOMAINS.some((synced) => domain === synced || domain.endsWith(`.${synced}`));
    }),
  );

/** Returns the annotations of a Machine that are copied to its Node: those of node.cluster.x-k8s.io and its subdomains. */
export const selectNodeAnnotations = (annotations: Readonly<Record<string, string>>): Readonly<Record<string, string>> =>
  Object.fromEntries(
    Object.entries(annotations).filter(([key]) => {
      const domain = key.split('/')[0] ?? '';
      return domain === ANNOTATION_DOMAIN || domain.endsWith(`.${ANNOTATION_DOMAIN}`);
    }),
  );
