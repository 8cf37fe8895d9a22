import type { SnapshotFacts } from '../../domain/backup/backup-manifest.ts';
import type { MemberState } from '../../domain/backup/survivor.ts';
import type { SshTarget } from './command-runner.ts';

export type SnapshotRequest = {
  /** ID of the backup for which the snapshot is taken. */
  readonly id: string;
  /** Attempt of the calling activity, from 1. A new attempt repeats a snapshot that failed in an earlier one. */
  readonly attempt: number;
  /** Absolute paths of files and folders to archive together with the snapshot. Missing paths are skipped. */
  readonly files: readonly string[];
  /** Reads the member's files, because it serves no client. */
  readonly fromFiles?: true;
};

export type TakenSnapshot = {
  readonly etcd: SnapshotFacts;
  /** True if the snapshot is a member's database alone, because its log could not be applied. */
  readonly withoutLog?: true;
  /** Size and hexadecimal SHA-256 of the tar archive with the requested files. */
  readonly files: { readonly bytes: number; readonly sha256: string };
};

export type SnapshotPart = 'etcd-snapshot.db' | 'control-plane-files.tar';

/**
 * Takes consistent snapshots of one etcd member, with the control plane's files. Both stay on the Machine until
 * `discard`.
 */
export interface EtcdSnapshots {
  /** Returns the state of the etcd member on the Machine `via`. Rejects if the Machine does not answer within `reachWithinMs`. */
  inspect(via: SshTarget, options: { readonly signal: AbortSignal; readonly reachWithinMs: number }): Promise<MemberState>;
  /** Takes a snapshot. A repeated call for the same backup returns the first snapshot. */
  take(
    via: SshTarget,
    request: SnapshotRequest,
    options: { readonly signal: AbortSignal; readonly onOutput: (line: string) => void },
  ): Promise<TakenSnapshot>;
  /** Streams a file of a snapshot from the Machine to `onChunk`, and awaits each call. Can be repeated from the start. */
  read(
    via: SshTarget,
    request: { readonly id: string; readonly part: SnapshotPart },
    options: { readonly signal: AbortSignal; readonly onChunk: (chunk: Uint8Array) => Promise<void> },
  ): Promise<void>;
  /**
   * Copies a snapshot to a Machine where etcd is to be restored; it appears there only when complete. If the Machine
   * has it already, `content` is not read.
   * @throws SnapshotFailedError if size or checksum differ from `bytes` and `sha256`
   */
  deliver(
    to: SshTarget,
    snapshot: {
      readonly id: string;
      readonly bytes: number;
      /** Checksum of the snapshot, in hexadecimal. */ readonly sha256: string;
      readonly content: () => AsyncIterable<Uint8Array>;
    },
    signal: AbortSignal,
  ): Promise<void>;
  /** Deletes the snapshot from the Machine. Succeeds if there is none. */
  discard(via: SshTarget, request: { readonly id: string }, signal: AbortSignal): Promise<void>;
}
