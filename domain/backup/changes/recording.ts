import { providerOf } from '../../../api/provider-name.ts';
import { type ClusterState, isInitialized } from '../../state/cluster-state.ts';
import { isRecovering } from '../../state/recovery.ts';
import { anyHost, servingHost } from '../../state/serving-host.ts';
import { isBackupExpected, wantedSchedule } from '../wanted-schedule.ts';
import { findRuns, type Snapshot } from './coverage.ts';
import type { Piece } from './piece.ts';
import { isDatedAhead } from '../backup-order.ts';

type Decision = { readonly action: 'record' | 'wait' | 'forget'; readonly reasons: readonly string[] };

const forget = (reason: string): Decision => ({ action: 'forget', reasons: [reason] });

/** Decides whether the workers of a provider host record a cluster's changes. */
export function decideRecording(state: ClusterState | undefined, host: string): Decision {
  if (state === undefined || state.phase === 'Deleting' || state.movedOn !== undefined) return forget('it is not managed here');
  if (![host, anyHost].includes(servingHost(state))) return forget('another provider host serves it');
  if (providerOf(state.desired.controlPlane.infrastructure) === 'simulator') return forget('it has no etcd');
  const { schedule } = wantedSchedule(state) ?? {};
  if (schedule === undefined || schedule.paused === true) return forget('no backups are scheduled');
  if (isRecovering(state)) return { action: 'wait', reasons: ['its data is being replaced'] };
  // A new cluster writes much, and has no snapshot yet.
  if (!isInitialized(state) || (state.phase !== 'Provisioned' && !isBackupExpected(state))) return forget('it is being created');
  return { action: 'record', reasons: [] };
}

type Lack = {
  readonly newest: Snapshot | undefined;
  /** What has been heard since the last piece. Undefined: etcd does not answer. */
  readonly open: Piece | undefined;
  /** Since when no snapshot has led up to the changes, and when one was last requested. */
  readonly since: number;
  readonly requestedAt: number;
};

/** True if it is time to request a snapshot for changes that follow none. While snapshots fail, the requests become rarer. */
export function needsSnapshot({ newest, open, since, requestedAt }: Lack, now: number): boolean {
  if (now - requestedAt < Math.max(20_000, requestedAt - since)) return false;
  if (newest === undefined) return true;
  const isAboutToPass = open !== undefined && newest.etcd.revision > open.to && now - newest.createdAt < 60_000;
  return open !== undefined && !isAboutToPass;
}

/**
 * Returns a message if the latest chain began after the snapshot `newest`, and below a revision that an earlier chain had reached. Then
 * etcd was emptied or restored by hand, because Slipway's recoveries raise the revision. Callers take no scheduled backup in that case,
 * because `recover` would choose it over the good one.
 */
export function findSetback(newest: Snapshot, all: readonly Piece[], now: number): string | undefined {
  const pieces = all.filter(({ until }) => !isDatedAhead({ createdAt: until }, now));
  const { chain } = findRuns([], pieces).at(-1) ?? {};
  const start = pieces.reduce((first, piece) => (piece.chain === chain ? Math.min(first, piece.since) : first), Infinity);
  const reached = pieces.reduce((most, piece) => (piece.chain !== chain && piece.until <= start ? Math.max(most, piece.to) : most), 0);
  if (chain === undefined || chain === newest.etcd.revision || newest.createdAt >= start || reached <= chain) return undefined;
  const cluster = `cluster/${newest.cluster.name}`;
  return `etcd has gone back from revision ${reached} to ${chain}, as if it had lost its data. To get that back: slipway recover ${cluster}. To keep what etcd has now: slipway backup create ${cluster}`;
}
