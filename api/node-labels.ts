/** Label domains that Cluster API copies from a Machine to its Node, although a kubelet may not set most of them. */
const SYNCED_DOMAINS = /^node-role\.kubernetes\.io$|(^|\.)(node-restriction\.kubernetes\.io|node\.cluster\.x-k8s\.io)$/;
/** Domains whose other labels belong to the kubelet, a cloud, Cluster API or Slipway. */
const RESERVED_DOMAINS = /(^|\.)(kubernetes\.io|k8s\.io|x-k8s\.io|slipway\.dev)$/;
const ANNOTATION_DOMAIN = 'node.cluster.x-k8s.io';

/** Returns the labels of a Machine template that Slipway keeps on its Nodes. Unlike in Cluster API, ordinary ones are among them. */
export const selectNodeLabels = (machineLabels: Readonly<Record<string, string>>): Readonly<Record<string, string>> =>
  Object.fromEntries(
    Object.entries(machineLabels).filter(([key]) => {
      const domain = key.includes('/') ? (key.split('/')[0] ?? '') : '';
      return SYNCED_DOMAINS.test(domain) || !RESERVED_DOMAINS.test(domain);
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
