/**
 * Hashes of what Slipway last wrote into the cluster: kubeadm's ConfigMaps, the add-ons, labels and taints of Nodes,
 * and the settings of node-problem-detector (undefined: it is not installed).
 */
export type Published = {
  readonly config: string;
  readonly addons: string;
  readonly nodes: string;
  readonly detector?: string;
  /** Hash of the ClusterEgress. Undefined: the cluster never had one. */
  readonly egress?: string;
  /** Hash of the firewall's settings. Undefined: the cluster never had one. */
  readonly firewall?: string;
  /** Hash of what API servers use of the ClusterLogin. Undefined: the cluster never had one. */
  readonly login?: string;
  /** Number of the encryption key that all Secrets were last written with. Undefined: they were never encrypted. */
  readonly secretsKey?: string;
};
