import { z } from 'zod';
import type { ClusterRecord, ClusterRevision } from '../cluster-record.ts';
import { stateFields } from './cluster-state.ts';
import { flag, objectOf } from './parts.ts';
import { desiredCluster } from './specification.ts';

const state = z.strictObject(stateFields);

const own = { version: true, identity: true, desired: true, revision: true, allocation: true, machines: true, createdAt: true } as const;
const settings = { overrides: true, keys: true, rollouts: true, paused: true, backupSchedule: true, patchSchedule: true } as const;
const standing = {
  ...settings,
  published: true,
  remediations: true,
  breakfix: true,
  alerts: true,
  helmReleases: true,
  recovery: true,
  webhooksAside: true,
} as const;

export const userSettings = state.pick(settings);

const recordFields = {
  ...state.pick(own).shape,
  standing: state.pick(standing).exactOptional(),
  work: state.omit({ ...own, ...standing }).exactOptional(),
  fromBackup: flag,
  deletedAt: z.number().exactOptional(),
  isReleased: flag,
};

export const clusterRecord = objectOf<ClusterRecord>()(recordFields);

/** Says for each field of a flat state where it is stored. A record has all others under `work`. */
export const places = { record: Object.keys(recordFields), standing: Object.keys(standing), settings: Object.keys(settings) };

export const clusterRevision = objectOf<ClusterRevision>()({
  revision: z.int().nonnegative(),
  desired: desiredCluster,
  actor: z.string(),
  reason: z.string(),
  at: z.number(),
});
