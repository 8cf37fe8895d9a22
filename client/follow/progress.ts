import type { WorkflowExecutionDescription } from '@temporalio/client';
import { decodeFromPayloadsAtIndex } from '@temporalio/common/internal/internal-non-workflow';
import { defined } from '../../api/defined.ts';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import type { Condition } from '../../domain/state/conditions.ts';
import type { ClusterObservation } from '../../domain/state/observation.ts';
import { anyHost, servingHost } from '../../domain/state/serving-host.ts';
import type { PhaseRecord, Step } from '../../domain/state/step.ts';
import { hostTaskQueue } from '../../workflows/contracts/contracts.ts';
import { clusterWorkflowId, stepQuery } from '../../workflows/contracts/messages.ts';
import { fetchCluster } from '../temporal/clusters.ts';
import { hasWorker } from '../temporal/run-workflow.ts';
import { withDeadline, type TemporalSession } from '../temporal/session.ts';

const STEP_CALL_MS = 3_000;
/** Milliseconds between two queries of a running step. Steps are queried less often than the cluster, to reduce the worker's load. */
const STEP_REST_MS = 1_400;

/** Milliseconds between two checks that a Temporal worker is running on the cluster's Docker host. */
const HOST_REST_MS = 5_000;

/** Payload of an activity's heartbeat: its current phase and what it waits for. */
export type HeartbeatDetails = {
  readonly phase: string;
  readonly waitingFor?: string;
  readonly detail?: string;
  readonly lastLine?: string;
  /** True while a PodDisruptionBudget refuses an eviction of the drain. */
  readonly evictionRefused?: boolean;
};

export type ActivityProgress = {
  readonly name: string;
  readonly attempt: number;
  /** Error of the activity's previous attempt. */
  readonly lastFailure?: string;
  readonly heartbeat?: HeartbeatDetails;
};

/** An activity that has not completed. `id` is the step's ID if the activity belongs to a step that runs inside the cluster workflow. */
type PendingActivity = ActivityProgress & { readonly id: string };

export type StepProgress = {
  readonly phases: readonly PhaseRecord[];
  readonly activities: readonly ActivityProgress[];
  /** Highest number of attempts of any activity in the step. */
  readonly attempts?: number;
  /** When the step was queried, in epoch milliseconds of this host's clock. */
  readonly askedAt?: number;
  /** Run ID and history length of the step's workflow when `phases` and `attempts` were fetched. */
  readonly position?: string;
};

/** State of a cluster and progress of its running steps. A step that does not answer has its last known progress. */
export type Progress = {
  readonly state: ClusterState;
  /** ID of the operation to show. Default: the newest unfinished operation. */
  readonly operation?: string;
  readonly steps: Readonly<Record<string, StepProgress>>;
  /** Time of the poll, in epoch milliseconds of this host's clock. */
  readonly at: number;
  /**
   * Observed state of the Machines' infrastructure. Only `describe` fetches it, because it would slow down following an
   * operation.
   */
  readonly infrastructure?: ClusterObservation['machines'];
  /** Condition BackupsHealthy; undefined if it was not fetched. */
  readonly backups?: Condition;
  /** Name of the cluster's Docker host, set only if no Temporal worker is running there. Infrastructure work then stalls. */
  readonly awayHost?: string;
};

/**
 * Fetches a cluster's state and the progress of its running steps. If the query of a step times out, reuses that step's progress from the
 * previous poll (`before`).
 * @throws NotFoundError if no such cluster is managed; ClusterUnreadableError if its workflow fails
 */
export async function fetchProgress(session: TemporalSession, name: string, before?: Progress): Promise<Progress> {
  const state = await fetchCluster(session, name);
  const running = state.steps.filter((step) => step.state === 'Running');
  // Steps without a child workflow run their activities in the cluster workflow, so one request fetches the activities of all of them.
  const pending = running.some(isOfCluster)
    ? describeWorkflow(session, clusterWorkflowId(name)).then((found) => readActivities(session, found))
    : undefined;
  const host = servingHost(state);
  const isAsked = before === undefined || before.awayHost !== undefined || Math.floor(Date.now() / HOST_REST_MS) > before.at / HOST_REST_MS;
  const isServed = host !== anyHost && isAsked ? hasWorker(session, undefined, hostTaskQueue(host)).catch(() => true) : true;
  const answers = await Promise.all(
    running.map(async (step) => {
      const earlier = before?.steps[step.id];
      return [step.id, isOfCluster(step) ? progressOf(step, await pending, earlier) : await fetchStep(session, step, earlier)] as const;
    }),
  );
  return { state, steps: Object.fromEntries(answers), at: Date.now(), ...((await isServed) ? {} : { awayHost: host }) };
}

/**
 * Sets the operation that a progress report shows. Ignores an unknown operation ID, which can occur if the cluster was deleted and
 * recreated under the same name.
 */
export function focusProgress(progress: Progress, operation: string): Progress {
  const { state } = progress;
  return state.operations.some(({ id }) => id === operation) ? { ...progress, operation } : progress;
}

function isOfCluster({ runsIn }: Step): boolean {
  return runsIn === 'cluster';
}

/** Returns the progress of a step that has no child workflow, using the cluster workflow's state and pending activities. */
function progressOf(
  { id, phases, attempts }: Step,
  pending: readonly PendingActivity[] | undefined,
  before: StepProgress | undefined,
): StepProgress {
  const activities = pending?.filter((activity) => activity.id === id) ?? before?.activities ?? [];
  return { phases, activities, ...defined({ attempts }) };
}

/**
 * Fetches the progress of a step that runs as a child workflow. Its phases and highest attempt count come from a workflow query, which a
 * busy worker answers late. Its pending activities come from the Temporal server, which knows of their retries first.
 */
async function fetchStep(session: TemporalSession, step: Step, before: StepProgress | undefined): Promise<StepProgress> {
  if (before?.askedAt !== undefined && Date.now() - before.askedAt < STEP_REST_MS) return before;
  const description = await describeWorkflow(session, step.id);
  const activities = (await readActivities(session, description)) ?? before?.activities ?? [];
  const known = { phases: step.phases, ...defined({ attempts: step.attempts }), ...before, activities, askedAt: Date.now() };
  // Skips `stepQuery`, which costs the worker time, while the history has not grown: its answer would be the same.
  const position = description && `${description.runId}/${description.historyLength}`;
  if (position === undefined || position === before?.position) return known;
  // Queries only an open run of the step's workflow, because a deleted cluster with the same name may have left a closed run with the same
  // workflow ID.
  return withDeadline(session, () => session.openClient.getHandle(step.id).query(stepQuery), STEP_CALL_MS).then(
    ({ phases, attempts }) => ({ phases, activities, position, askedAt: Date.now(), ...defined({ attempts }) }),
    () => known,
  );
}

/** Returns undefined on any error, because a step's workflow may not have started yet. The next poll tries again. */
function describeWorkflow(session: TemporalSession, workflowId: string): Promise<WorkflowExecutionDescription | undefined> {
  return withDeadline(session, () => session.client.getHandle(workflowId).describe(), STEP_CALL_MS).catch(() => undefined);
}

async function readActivities(
  session: TemporalSession,
  description: WorkflowExecutionDescription | undefined,
): Promise<readonly PendingActivity[] | undefined> {
  if (description === undefined) return undefined;
  const converter = session.client.options.loadedDataConverter;
  return Promise.all(
    (description.raw.pendingActivities ?? []).map(async (activity): Promise<PendingActivity> => {
      const details: unknown = await decodeFromPayloadsAtIndex(converter, 0, activity.heartbeatDetails?.payloads).catch(() => undefined);
      const message = activity.lastFailure?.message;
      return {
        id: activity.activityId ?? '',
        name: activity.activityType?.name ?? 'activity',
        attempt: activity.attempt ?? 1,
        ...(message === undefined || message === null ? {} : { lastFailure: message }),
        ...(isHeartbeat(details) ? { heartbeat: details } : {}),
      };
    }),
  );
}

function isHeartbeat(value: unknown): value is HeartbeatDetails {
  if (typeof value !== 'object' || value === null) return false;
  const details: Partial<Record<keyof HeartbeatDetails, unknown>> = value;
  const optional = [details.waitingFor, details.detail, details.lastLine];
  return typeof details.phase === 'string' && optional.every((text) => text === undefined || typeof text === 'string');
}
