/** Slipway for programs. It finds Temporal as the command line does: by TEMPORAL_ADDRESS, or else in SLIPWAY_HOME. */
export function connect(): Promise<Slipway>;

/** Methods reject with a `SlipwayError`. They ask nobody for confirmation. */
export type Slipway = {
  /**
   * Applies the manifest of one cluster, given as YAML or JSON. Resolves when the cluster has accepted it. A new cluster on hosts or in a
   * cloud writes the backup key to ~/slipway-backup-keys, unless it was exported before.
   */
  apply(manifest: string, options?: ApplyOptions): Promise<Accepted>;
  /** Sets the replicas of a KubeadmControlPlane or MachineDeployment. Resolves when the cluster has accepted that. */
  scale(target: ScaleTarget, replicas: number, options?: Options): Promise<Accepted>;
  /** Resolves when the operation has ended or is Blocked, so check its phase. Waits through a restart of the worker. */
  follow(accepted: Pick<Accepted, 'cluster' | 'operationId'>, options?: FollowOptions): Promise<Operation>;
  /** Resolves to undefined if there is no such cluster. */
  get(name: string): Promise<Cluster | undefined>;
  close(): Promise<void>;
};

/** `reason` is recorded in the cluster's history. */
export type Options = { readonly reason?: string };

export type ApplyOptions = Options & {
  /** Overrides values that `scale` or another command has set since the last apply. */
  readonly force?: boolean;
  /** Whether the apply continues an operation that is Blocked or that a person has cancelled. Default: false. */
  readonly resume?: boolean;
  /** Like --allow-data-loss: deletes the data of the Machines and Helm releases that this apply removes. Default: false. */
  readonly allowDataLoss?: boolean;
  /**
   * Values for `${NAME}` in the manifest's secrets; pass `process.env` if you trust the manifest. Default: this process's HCLOUD_TOKEN,
   * PROXMOX_TOKEN, OS_APPLICATION_CREDENTIAL_ID and OS_APPLICATION_CREDENTIAL_SECRET.
   */
  readonly variables?: Readonly<Record<string, string | undefined>>;
  /** Lets the manifest read any of this user's files with `${file:PATH}`; relative paths begin here. Default: it reads none. */
  readonly folder?: string;
  readonly onWarning?: (warning: string) => void;
};

export type ScaleTarget = { readonly cluster: string } & ({ readonly controlPlane: string } | { readonly machineDeployment: string });

export type FollowOptions = {
  /** Ends the wait, but not the operation. */
  readonly signal?: AbortSignal;
  /** Called about once a second. */
  readonly onProgress?: (cluster: Cluster) => void;
};

export type Accepted = {
  readonly cluster: string;
  readonly operationId: string;
  readonly result: 'started' | 'changed' | 'unchanged' | 'attached' | 'resumed';
  readonly message: string;
  /** What an apply has changed in pools and hosts, with each change's effect. `result` is only about the cluster. */
  readonly inventoryChanges?: readonly string[];
};

export type Operation = {
  readonly id: string;
  readonly verb: string;
  readonly phase: string;
  readonly actor: string;
  readonly startedAt: string;
  readonly endedAt: string | null;
  /** Why the operation has stopped. */
  readonly evidence: { readonly at: string; readonly error: string; readonly message: string } | null;
};

export type Replicas = {
  readonly name: string;
  /** The wanted version. */
  readonly version: string;
  readonly runningVersions: readonly string[];
  readonly replicas: number;
  readonly running: number;
  /** null: Slipway cannot see the Machines. */
  readonly available: number | null;
};

/** A cluster as `slipway get cluster NAME -o json` prints it, which has more keys. */
export type Cluster = {
  readonly name: string;
  readonly uid: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly phase: string;
  /** Whether its API serves. null: Slipway cannot tell. */
  readonly available: boolean | null;
  /** Why it is not available, such as "QuorumLost". */
  readonly reason: string | null;
  /** Kubernetes versions of its Nodes, oldest first. */
  readonly runningVersions: readonly string[];
  readonly revision: number;
  readonly controlPlane: Replicas;
  readonly machineDeployments: readonly Replicas[];
  /** A Blocked operation if there is one, else the newest. */
  readonly operation: Operation | null;
};

/** `kind` names one of the command line's exit codes, such as "invalidManifest", "conflict" or "noWorker". */
export type SlipwayError = Error & { readonly kind: string };
