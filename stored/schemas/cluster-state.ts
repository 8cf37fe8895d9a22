import { z } from 'zod';
import type { WorkloadReference } from '../../domain/addons/workloads.ts';
import type { HeardAlert } from '../../domain/state/alert.ts';
import type { BackupStale } from '../../domain/state/backup-stale.ts';
import type { ClusterState, FieldOverride } from '../../domain/state/cluster-state.ts';
import type { ControlPlaneHealth, Drift } from '../../domain/state/control-plane-health.ts';
import type { CertificateEnd } from '../../domain/state/expiring.ts';
import type { Failure } from '../../domain/state/failure.ts';
import type { InstalledRelease } from '../../domain/state/installed-release.ts';
import type { KeyRotation, KeyState } from '../../domain/state/key-rotation.ts';
import type { NoticeKind, ToldNotice } from '../../domain/state/notice.ts';
import type { Owner } from '../../domain/state/owner.ts';
import type { Published } from '../../domain/state/published-hashes.ts';
import type { Recovery, RecoverySource } from '../../domain/state/recovery.ts';
import type { Remediation, RemediationAttempt } from '../../domain/state/remediation.ts';
import type { RolloutApproval, RolloutControl, RolloutPause, RolloutRequest } from '../../domain/state/rollout-control.ts';
import type { CommandedSchedule, PatchSchedule } from '../../domain/state/schedules.ts';
import { clusterIdentity, machineRole } from './common.ts';
import { breakfixTicket, clusterAllocation, machine } from './machines.ts';
import { approvalGate, datedWait, evidence, operation, operationVerb, skippedPhase, step, windowWait } from './operations.ts';
import { backupSchedule, desiredCluster, helmOptions, resourceSet, rotations } from './specification.ts';
import { exactly, flag, lines, objectOf } from './parts.ts';
import type { Outage } from '../../domain/state/outage.ts';

const fieldOverride = objectOf<FieldOverride>()({
  field: z.string(),
  actor: z.string(),
  operation: z.string(),
  at: z.number(),
  instead: z.number().exactOptional(),
});

const commandedSchedule = objectOf<CommandedSchedule>()({
  schedule: backupSchedule,
  actor: z.string(),
  at: z.number(),
  isRemoved: flag,
  isFromManifest: flag,
});

const published = objectOf<Published>()({
  config: z.string(),
  addons: z.string(),
  nodes: z.string(),
  detector: z.string().exactOptional(),
  egress: z.string().exactOptional(),
  firewall: z.string().exactOptional(),
  login: z.string().exactOptional(),
  secretsKey: z.string().exactOptional(),
});

const keyRotation = objectOf<KeyRotation>()({
  to: rotations,
  phase: z.enum(['renew', 'trust', 'use', 'review', 'distrust', 'clean']),
  isBack: flag,
  isFinal: flag,
  renewedAt: z.number().exactOptional(),
  review: z.strictObject({ dependents: lines, restartedPods: z.boolean() }).exactOptional(),
});

const keyState = objectOf<KeyState>()({ rotated: rotations, rotation: keyRotation.exactOptional() });

const workloadReference = objectOf<WorkloadReference>()({
  kind: z.enum(['Deployment', 'DaemonSet', 'StatefulSet']),
  namespace: z.string(),
  name: z.string(),
});

const installedRelease = objectOf<InstalledRelease>()({
  releaseName: z.string(),
  namespace: z.string(),
  options: helmOptions,
  reconcileStrategy: z.literal('InstallOnce').exactOptional(),
  hash: z.string().exactOptional(),
  workloads: z.array(workloadReference).exactOptional(),
});

const recoverySource = objectOf<RecoverySource>()({
  cluster: z.strictObject({ name: z.string(), uid: z.string() }),
  endpoint: z.string(),
  keys: z.enum(['kept', 'own']),
});

const recovery = objectOf<Recovery>()({
  backup: z.strictObject({
    id: z.string(),
    createdAt: z.number(),
    kubernetesVersion: z.string(),
    etcdRevision: z.number().exactOptional(),
  }),
  from: recoverySource.exactOptional(),
  acceptedAt: z.number(),
  lost: lines,
  reused: z.record(z.string(), z.strictObject({ isNewNode: z.boolean() })).exactOptional(),
  fewerReplicas: z.record(z.string(), z.number()).exactOptional(),
  stopped: flag,
  restored: flag,
  cleaned: flag,
});

const certificateEnd = objectOf<CertificateEnd>()({ kind: z.enum(['machine', 'authority']), name: z.string(), endsAt: z.number() });

const drift = objectOf<Drift>()({
  part: z.enum(['endpoint', 'kubeadm configuration', 'network add-on', 'nodes', 'kept objects']),
  reason: z.string(),
});

const controlPlaneHealth = objectOf<ControlPlaneHealth>()({
  lost: z.array(z.strictObject({ name: z.string(), state: z.enum(['stopped', 'absent']), since: z.number() })),
  quorumLost: z.strictObject({ message: z.string(), since: z.number() }).exactOptional(),
  expiring: z.strictObject({ certificates: z.array(certificateEnd), since: z.number() }).exactOptional(),
  etcdSpace: z.strictObject({ dbBytes: z.number(), quotaBytes: z.number(), alarm: flag, since: z.number() }).exactOptional(),
  drift: z.array(drift).exactOptional(),
  nodes: z
    .array(
      z.strictObject({
        machine: z.string(),
        signal: z.string(),
        message: z.string(),
        probe: z.string().exactOptional(),
        since: z.number(),
      }),
    )
    .exactOptional(),
  unseen: z.string().exactOptional(),
  apiSilentSince: z.number().exactOptional(),
  returning: z.strictObject({ machines: lines, since: z.number() }).exactOptional(),
  common: z.string().exactOptional(),
});

const machineAlert = objectOf<HeardAlert>()({
  machine: z.string(),
  signal: z.string(),
  id: z.string(),
  message: z.string(),
  since: z.number(),
  heardAt: z.number(),
  group: z.string().exactOptional(),
});

const owner = objectOf<Owner>()({ role: machineRole, name: z.string() });

const remediationAttempt = objectOf<RemediationAttempt>()({
  action: z.enum(['restart', 'reprovision', 'breakfix']),
  at: z.number(),
  endedAt: z.number().exactOptional(),
  notHelped: z.string().exactOptional(),
});

const remediation = objectOf<Remediation>()({
  machine: z.string(),
  owner,
  phase: z.enum(['Restarting', 'Waiting', 'Replacing', 'Recovered', 'Replaced', 'Removed', 'SetAside', 'CalledOff']),
  operation: z.string(),
  signal: z.string(),
  message: z.string(),
  since: z.number(),
  attempt: z.number(),
  tried: z.array(remediationAttempt),
  asked: flag,
  waitsFor: lines.exactOptional(),
  endedAt: z.number().exactOptional(),
});

const backupStale = objectOf<BackupStale>()({ since: z.number(), reasons: lines });

const patchSchedule = objectOf<PatchSchedule>()({
  cron: z.string(),
  timeZone: z.string().exactOptional(),
  actor: z.string(),
});

const rolloutPause = objectOf<RolloutPause>()({
  owner: z.string(),
  role: machineRole,
  actor: z.string(),
  at: z.number(),
  reason: z.string().exactOptional(),
});

const rolloutApproval = objectOf<RolloutApproval>()({
  gate: approvalGate,
  rollout: z.string(),
  actor: z.string(),
  at: z.number(),
  reason: z.string(),
});

const rolloutRequest = objectOf<RolloutRequest>()({
  id: z.string(),
  operation: z.string(),
  at: z.number(),
  actor: z.string(),
  subject: z.string(),
  action: z.string(),
  reason: z.string().exactOptional(),
});

const rolloutControl = objectOf<RolloutControl>()({
  paused: z.array(rolloutPause).exactOptional(),
  approvals: z.array(rolloutApproval).exactOptional(),
  ways: z.strictObject({ rollout: z.string(), inPlace: lines, preferred: lines.exactOptional() }).exactOptional(),
  handOvers: lines.exactOptional(),
  said: z.strictObject({ count: z.number(), unsaved: z.array(rolloutRequest) }).exactOptional(),
});

const noticeKind = exactly<NoticeKind>()(
  z.enum([
    'Blocked',
    'QuorumLost',
    'APISilent',
    'MachineLost',
    'DataLost',
    'Breakfix',
    'BackupStale',
    'DrillFailed',
    'CertificatesExpire',
    'EtcdFull',
    'RepairHeld',
    'HeldUp',
    'Draining',
    'NotFenced',
    'CloudProblem',
    'FleetStopped',
    'MovedOn',
    'NotManaged',
  ]),
);

const toldNotice = objectOf<ToldNotice>()({
  kind: noticeKind,
  subject: z.string(),
  operation: z.strictObject({ id: z.string(), verb: operationVerb, actor: z.string() }).exactOptional(),
  since: z.number(),
  reasons: lines,
  next: lines,
  delivery: z.enum(['underWay', 'delivered', 'off', 'failed']),
  problem: z.string().exactOptional(),
});

const failure = objectOf<Failure>()({
  chore: z.enum(['plan', 'find steps', 'keep the backup schedule', 'keep the patch schedule', 'put webhooks back']),
  since: z.number(),
  evidence,
});

const outage = objectOf<Outage>()({
  reason: z.enum(['QuorumLost', 'APIServerDown', 'Recovering']),
  message: z.string(),
  since: z.number(),
  endedAt: z.number().exactOptional(),
});

export const stateFields = {
  identity: clusterIdentity,
  host: z.string(),
  createdAt: z.number(),
  revision: z.number(),
  desired: desiredCluster,
  overrides: z.array(fieldOverride).exactOptional(),
  appliedAt: z.number().exactOptional(),
  previous: desiredCluster.exactOptional(),
  previousSettings: z
    .strictObject({ overrides: z.array(fieldOverride).exactOptional(), backupSchedule: commandedSchedule.exactOptional() })
    .exactOptional(),
  published: published.exactOptional(),
  keys: keyState.exactOptional(),
  helmReleases: z.array(installedRelease).exactOptional(),
  recovery: recovery.exactOptional(),
  webhooksAside: flag,
  health: controlPlaneHealth.exactOptional(),
  outage: outage.exactOptional(),
  watchedSince: z.number().exactOptional(),
  defragmentedBytes: z.number().exactOptional(),
  alerts: z.array(machineAlert).exactOptional(),
  remediations: z.array(remediation).exactOptional(),
  storms: z.array(z.strictObject({ owner, endedAt: z.number() })).exactOptional(),
  fences: z
    .array(
      z.strictObject({
        machine: z.string(),
        renewedAt: z.string(),
        reasons: z.array(z.string()),
        person: z.literal(true).exactOptional(),
        since: z.number(),
        vouchedBy: z.string().exactOptional(),
      }),
    )
    .exactOptional(),
  unguarded: z.strictObject({ machines: z.array(z.string()), since: z.number() }).exactOptional(),
  breakfix: z.array(breakfixTicket).exactOptional(),
  backupStale: backupStale.exactOptional(),
  cloudProblems: z.array(z.strictObject({ subject: z.string(), since: z.number(), reasons: lines, next: lines })).exactOptional(),
  backupSchedule: commandedSchedule.exactOptional(),
  patchSchedule: patchSchedule.exactOptional(),
  claimsUnsure: flag,
  rollouts: rolloutControl.exactOptional(),
  holdUps: z.array(datedWait).exactOptional(),
  windows: z.strictObject({ waits: z.array(windowWait), waitEndedAt: z.number().exactOptional() }).exactOptional(),
  durations: z.record(z.string(), z.array(z.number())).exactOptional(),
  notices: z.array(toldNotice).exactOptional(),
  failures: z.array(failure).exactOptional(),
  paused: z.strictObject({ actor: z.string(), at: z.number(), reason: z.string().exactOptional() }).exactOptional(),
  movedOn: z.strictObject({ reasons: lines, since: z.number() }).exactOptional(),
  skipped: z.array(skippedPhase).exactOptional(),
  phase: z.enum(['Pending', 'Provisioning', 'Provisioned', 'Deleting', 'Failed']),
  allocation: clusterAllocation.exactOptional(),
  infrastructureReady: z.boolean(),
  addonsReady: z.boolean(),
  earlierSets: z.array(z.array(resourceSet)).exactOptional(),
  awaitsSets: flag,
  machines: z.array(machine),
  operations: z.array(operation),
  operationCount: z.number(),
  steps: z.array(step),
  version: z.number(),
};

export const clusterState = objectOf<ClusterState>()(stateFields);
