import type { Reached } from '../backup/look.ts';
import type { Restorable } from './restorable.ts';

/** Metadata and cluster specification of a backup that was read completely and found intact. */
export type CheckedBackup = Restorable & {
  readonly cluster: { readonly name: string; readonly uid: string };
  /** Names of the provisioners' pools in the backup; undefined if it has none. */
  readonly pools?: readonly string[];
  readonly etcdRevision: number;
  /** Size of the etcd snapshot in bytes. */
  readonly bytes: number;
  /** IDs of newer backups that were skipped, because they are damaged or, for an adoption, need another key. */
  readonly passedOver?: readonly string[];
  /** Lines on the access that the backup has, and that stays ended because a newer manifest lacks it. */
  readonly endedAccess?: readonly string[];
  /** Set if recorded changes were applied to a snapshot. */
  readonly reached?: Reached;
  /** Lines on recorded changes that could not be used. */
  readonly unusedChanges?: readonly string[];
};

export function toRestorable(checked: CheckedBackup) {
  const { bytes: _bytes, passedOver: _passed, endedAccess: _ended, reached: _reached, unusedChanges: _unused, ...backup } = checked;
  return backup;
}

/** A verified backup and the status of the cluster it came from. Used to decide whether a new cluster may be created from it. */
export type CheckedSource = {
  readonly backup: CheckedBackup;
  /** The cluster that the backup was taken from: its addresses and its identity. */
  readonly source: {
    /** Address of the API of the cluster in the backup, for example "https://172.30.4.2:6443". */
    readonly endpoint: string;
    /** Address at which the provider host reached the backed-up cluster's API, for example "127.0.0.1:22000". */
    readonly hostAddress: string;
    /** PEM certificate of the authority that signed the backed-up cluster's API server certificate. */
    readonly caCertificate: string;
    /** State of the backed-up cluster's workflow in this installation; 'unknown' if there is no such workflow. */
    readonly standing: 'unknown' | 'managed' | 'recovering';
    /** Set if its control planes announce the endpoint themselves, as with kube-vip. `address` is undefined if no file or command has it. */
    readonly announced?: { readonly address?: string };
    /** Name of the pool that makes its load balancer, if the pool's parameters fix the address. */
    readonly poolWithEndpoint?: string;
  };
  /** Provider host for the new cluster. */
  readonly host: string;
  /** Why the name of the new cluster is not available. Undefined: the name is free. */
  readonly taken?: string;
  /** Why the inventory has too few hosts for the new cluster. Empty or undefined: it has enough. */
  readonly lackingHosts?: readonly string[];
};
