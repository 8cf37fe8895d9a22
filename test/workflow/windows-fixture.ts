import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { WEEKDAYS } from '../../api/maintenance-schedule.ts';
import type { ClusterState } from '../../domain/state/cluster-state.ts';

const minute = 60_000;
export const waitsForWindow = ({ holdUps = [] }: ClusterState) => holdUps.some(({ cause }) => cause?.type === 'window');

const inTokyo = (later: number) => new Date(Date.now() + (9 * 60 + later) * minute).toISOString().slice(11, 16);

/** Gives the cluster a daily window of two hours that opens in about this many minutes, in a time zone without summer time. */
export function openingIn(minutes: number, desired: DesiredCluster): DesiredCluster {
  const windows = [{ days: WEEKDAYS, start: inTokyo(minutes), end: inTokyo(minutes + 120) }];
  return { ...desired, maintenanceSchedule: { timeZone: 'Asia/Tokyo', windows } };
}
