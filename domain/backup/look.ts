import { describeDateTime } from '../../api/validation/dates.ts';
import type { Span } from './changes/coverage.ts';
import type { ReadReport } from './objects/api-resource.ts';
import type { ObjectSelection } from './objects/select-objects.ts';

/** What a person wants of a backup's objects. */
export type BackupLook =
  | { readonly verb: 'open'; readonly ttlMs: number }
  | { readonly verb: 'export' | 'diff'; readonly selection: ObjectSelection }
  | { readonly verb: 'changes'; readonly selection: ObjectSelection; readonly span: Span };

export type BackupLookRequest = {
  readonly cluster: string;
  /** With `at`, only a name for the moment. */
  readonly id: string;
  /** The moment to go back to, in epoch milliseconds. */
  readonly at?: number;
  /** An exported key file, sealed by the CLI. Undefined: the store's keys. */
  readonly key?: string;
  readonly look: BackupLook;
  /** Public key to which the answer is sealed. */
  readonly recipient: string;
  readonly actor: string;
  readonly reason?: string;
};

/** An API server that serves a backup at 127.0.0.1 of `host`. `until` is in epoch milliseconds. */
export type OpenBackup = Pick<LookReport, 'reached' | 'notes'> & {
  readonly kubeconfig: string;
  readonly host: string;
  readonly port: number;
  readonly until: number;
};

/** A moment in epoch milliseconds, with etcd's revision then, and the ID of the snapshot that it was made of. */
export type Reached = { readonly at: number; readonly revision: number; readonly backup: string };

export type LookReport = ReadReport & { readonly reached?: Reached };

export const describeReached = ({ at, revision, backup }: Reached): string =>
  `reached ${describeDateTime(at)}: revision ${revision}, from backup ${backup}`;

export const longestOpenHours = 8;
