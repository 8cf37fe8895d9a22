import { defined } from '../../api/defined.ts';
import type { ClusterState } from './cluster-state.ts';

/**
 * The fields of the cluster state that belong to no operation, such as pauses, schedules, received alerts and remediations. The store keeps
 * them with the Machines, so that they survive the loss of Temporal's database.
 */
export type Standing = Pick<
  ClusterState,
  | 'overrides'
  | 'published'
  | 'keys'
  | 'rollouts'
  | 'paused'
  | 'backupSchedule'
  | 'patchSchedule'
  | 'remediations'
  | 'breakfix'
  | 'alerts'
  | 'helmReleases'
  | 'recovery'
  | 'webhooksAside'
>;

/**
 * Users' settings, such as pauses and schedules, that are restored when a cluster is recovered into an empty store. Alerts and remediations
 * are left out, because unhealthy Machines are detected again.
 */
export type UserSettings = Pick<Standing, 'overrides' | 'keys' | 'rollouts' | 'paused' | 'backupSchedule' | 'patchSchedule'>;

export function userSettingsOf({ overrides, keys, rollouts, paused, backupSchedule, patchSchedule }: Standing): UserSettings {
  return defined({ overrides, keys, rollouts, paused, backupSchedule, patchSchedule });
}

export function standingOf(state: ClusterState): Standing {
  const { published, remediations, breakfix, alerts, helmReleases, recovery, webhooksAside } = state;
  return { ...userSettingsOf(state), ...defined({ published, remediations, breakfix, alerts, helmReleases, recovery, webhooksAside }) };
}
