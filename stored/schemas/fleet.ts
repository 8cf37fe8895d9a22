import { z } from 'zod';
import type { FleetEvent, FleetOptions, FleetState, FleetWave, Member, MemberChange } from '../../domain/fleet/fleet-state.ts';
import { clusterIdentity } from './common.ts';
import { onFailure, plannedHosts } from './operations.ts';
import { desiredCluster } from './specification.ts';
import { flag, lines, objectOf } from './parts.ts';

const fleetOptions = objectOf<FleetOptions>()({
  reason: z.string().exactOptional(),
  actor: z.string(),
  onFailure,
  outsideWindow: z.string().exactOptional(),
  force: flag,
  askedAt: z.number().exactOptional(),
});

const memberChange = objectOf<MemberChange>()({
  hosts: plannedHosts.exactOptional(),
  mayLose: lines.exactOptional(),
  seenSpecification: z.string().exactOptional(),
  desired: z.union([desiredCluster, z.strictObject({ id: z.string(), replicas: z.record(z.string(), z.number()) })]),
  hash: z.string(),
  isIdle: flag,
});

const member = objectOf<Member>()({
  phase: z.enum(['Pending', 'Failed', 'Changing', 'Checking', 'Healthy', 'Done']),
  since: z.number(),
  reasons: lines,
  deadline: z.number().exactOptional(),
  identity: clusterIdentity,
  change: memberChange.exactOptional(),
  manifest: z.string(),
  specification: z.string().exactOptional(),
  isOvertaken: flag,
  isDropped: flag,
  needsApply: flag,
  isApproved: flag,
  goesFirst: flag,
  operation: z.string().exactOptional(),
  hasStopped: flag,
  mayResume: flag,
  isSending: flag,
});

const fleetWave = objectOf<FleetWave>()({
  name: z.string(),
  maxConcurrency: z.number(),
  soakMs: z.number(),
  approval: z.boolean(),
  members: z.array(member),
});

const fleetEvent = objectOf<FleetEvent>()({
  reason: z.string().exactOptional(),
  actor: z.string().exactOptional(),
  number: z.number(),
  at: z.number(),
  message: z.string(),
});

export const fleetState = objectOf<FleetState>()({
  name: z.string(),
  options: fleetOptions,
  waves: z.array(fleetWave),
  since: z.number(),
  watchedSince: z.number().exactOptional(),
  hold: z
    .strictObject({ reason: z.string().exactOptional(), actor: z.string(), phase: z.enum(['Cancelled', 'Paused']), at: z.number() })
    .exactOptional(),
  told: z.string().exactOptional(),
  history: z.array(fleetEvent),
  version: z.number(),
});
