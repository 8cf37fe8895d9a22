import type { ObjectSelection } from './objects/select-objects.ts';

/** What a person wants of a backup's objects. */
export type BackupLook =
  | { readonly verb: 'open'; readonly ttlMs: number }
  | { readonly verb: 'export' | 'diff'; readonly selection: ObjectSelection };

export type BackupLookRequest = {
  readonly cluster: string;
  readonly id: string;
  /** An exported key file, sealed by the CLI. Undefined: the store's keys. */
  readonly key?: string;
  readonly look: BackupLook;
  /** Public key to which the answer is sealed. */
  readonly recipient: string;
  readonly actor: string;
  readonly reason?: string;
};

/** An API server that serves a backup at 127.0.0.1 of `host`. `until` is in epoch milliseconds. */
export type OpenBackup = { readonly kubeconfig: string; readonly host: string; readonly port: number; readonly until: number };

export const longestOpenHours = 8;
