import { defineQuery, defineSignal, defineUpdate } from '@temporalio/workflow';
import type { UpdateDefinition } from '@temporalio/common';
import type { FleetCommand, FleetRequests } from '../../domain/fleet/fleet-commands.ts';
import type { FleetView } from '../../domain/fleet/view-fleet.ts';
import type { AlertReport } from '../../domain/state/alert.ts';
import type { AutoscalerRequest } from '../../domain/commands/autoscale.ts';
import type { PatchRun } from '../../domain/commands/patch.ts';
import type { BackupStale } from '../../domain/state/backup-stale.ts';
import type { BackupProgress } from '../../domain/backup/backup-view.ts';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import type { HealthReport } from '../../domain/state/control-plane-health.ts';
import type { CloudProblem, DeliveryReport } from '../../domain/state/notice.ts';
import type { CommandAccepted } from '../../domain/commands/command.ts';
import type { CommandName, Requests } from '../../domain/commands/commands.ts';
import type { StepReport, StepView } from '../../domain/state/step.ts';
import type { LookReport } from '../../domain/backup/look.ts';
import type { FenceReport } from '../../domain/state/fence.ts';

/**
 * Messages between the CLI and the workflows, and between workflows. Their names must not change, because they are part
 * of recorded histories.
 */

/** Returns the definition of the update that sends a command to a cluster workflow. */
export function commandUpdate<Name extends CommandName>(name: Name): UpdateDefinition<CommandAccepted, [Requests[Name]]> {
  return defineUpdate(name);
}

/**
 * Carries a step's progress to the cluster workflow: that its Machine has joined or, after a continue-as-new, its result. It is addressed
 * by workflow ID, so that it reaches the current run.
 */
export const stepReportSignal = defineSignal<[StepReport]>('stepReport');

/** Sent by `tellPeople` to the cluster workflow with the result of the delivery. */
export const deliverySignal = defineSignal<[DeliveryReport]>('delivery');

/**
 * Asks a running step to send its result by signal. The cluster workflow needs this after a continue-as-new, because a child's result goes
 * only to the run that started it.
 */
export const followSignal = defineSignal('follow');

/**
 * Sent by the worker to a workflow when one of its activities is retried. Only the displayed number of attempts depends
 * on it, so a lost signal does no harm.
 */
export const retriedSignal = defineSignal<[{ readonly attempt: number; readonly activityId?: string }]>('retried');

/** Sent by the cluster workflow to a step when a person skips one of its phases. */
export const skipSignal = defineSignal<[{ readonly phase: string }]>('skip');

export const clusterQuery = defineQuery<ClusterState>('cluster');
/** Sent by a scheduled backup to the cluster workflow. It has an argument only if the newest backup is too old. */
export const backupStaleSignal = defineSignal<[BackupStale | undefined]>('backupStale');

/** Sent by a pool's activities to the cluster workflow when the problems in its clouds have changed. Replaces the previous list. */
export const cloudProblemsSignal = defineSignal<[readonly CloudProblem[]]>('cloudProblems');

/** Sent by `startScheduledPatch` to the cluster workflow at each time of its patch schedule. */
export const scheduledPatchSignal = defineSignal<[PatchRun]>('scheduledPatch');

/** Sent by the worker's health check to a cluster workflow when the cluster's health has changed. Each report replaces the previous one. */
export const healthSignal = defineSignal<[HealthReport]>('health');

/** Sent by the worker to a cluster workflow when a fence waits, is done or has ended. */
export const fenceSignal = defineSignal<[FenceReport]>('fence');

/** Sent by the autoscaler to a cluster workflow to resize node groups. Users' changes, remediations and rollouts take precedence. */
export const autoscaleSignal = defineSignal<[AutoscalerRequest]>('autoscale');
/** Sent by the worker to a cluster workflow when alerts about its Machines have begun or ended. */
export const alertsSignal = defineSignal<[AlertReport]>('alerts');

/** Returns the progress of a running backup. */
export const backupQuery = defineQuery<BackupProgress>('backup');
export const stepQuery = defineQuery<StepView>('step');

export function clusterWorkflowId(name: string): string {
  return `cluster/${name}`;
}

/**
 * Answer to an update, kept for the case that the CLI sends the update again. `update`: ID of the update, chosen by the
 * CLI.
 */
export type AnsweredUpdate = { readonly update: string; readonly answer: CommandAccepted };

export function fleetWorkflowId(name: string): string {
  return `fleet/${name}`;
}

/** Answer to a command of a fleet. `event` is the number of the newest event in its history. */
export type FleetAnswer = { readonly message: string; readonly event: number };

export function fleetUpdate<Name extends FleetCommand>(name: Name): UpdateDefinition<FleetAnswer, [FleetRequests[Name]]> {
  return defineUpdate(name);
}

/** Returns a fleet with the events after the given number. Null: the workflow has not read the store yet. */
export const fleetQuery = defineQuery<FleetView | null, [after: number]>('fleet');

/** A page of the answer about a backup's objects, from the activity that reads them. */
export const pageSignal = defineSignal<[index: number, page: string]>('page');
/** Returns a page if it has arrived, and the report once no more will. */
export const pageQuery = defineQuery<{ readonly page?: string; readonly report?: LookReport }, [index: number]>('page');
/** Closes a backup: its reader has all pages, or wants no more. */
export const closeSignal = defineSignal('close');
