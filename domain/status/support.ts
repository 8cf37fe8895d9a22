/** A group of files in a support bundle. Each group is collected separately, so that one failure does not affect the others. */
export type SupportPart =
  /** The cluster's record and journal from the store. */
  | { readonly kind: 'store' }
  /** The state of the cluster workflow, and a worker's current observation of the cluster. */
  | { readonly kind: 'state' }
  | { readonly kind: 'kubernetes' }
  | { readonly kind: 'etcd' }
  | { readonly kind: 'machine'; readonly machine: string }
  /** Temporal histories of the cluster's workflows, newest first, as many as fit into one answer. */
  | { readonly kind: 'histories'; readonly from: number; readonly count: number };

/** A text file of a support bundle. Contains no secrets. */
export type SupportFile = {
  /** Path within the bundle, for example "machines/demo-md-0-x2f9k/kubelet.log". */
  readonly path: string;
  readonly content: string;
};

/** A file that is missing or incomplete in the bundle, with the reason. */
export type MissingFile = { readonly path: string; readonly reason: string };

export type SupportAnswer = {
  readonly uid: string;
  /** Epoch milliseconds when the cluster was deleted. Undefined: it exists. */
  readonly deletedAt?: number;
  /** Names of the Machines in the store. Empty if the cluster was deleted. */
  readonly machines: readonly string[];
  readonly files: readonly SupportFile[];
  readonly missing: readonly MissingFile[];
  /** Offset for requesting the next page of support bundle files. Undefined on the last page. */
  readonly next?: number;
};
