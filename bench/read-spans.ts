import type { Client } from '@temporalio/client';
import type { ClusterState } from '../domain/state/cluster-state.ts';
import type { Step } from '../domain/state/step.ts';
import type { Span } from './critical-path.ts';

/** A 64-bit integer in a Temporal history event: a Long object or a plain number. */
type Whole = { toString(): string } | null;
type End = { readonly scheduledEventId?: Whole; readonly startedEventId?: Whole } | null;
type Event = {
  readonly eventId?: Whole;
  readonly eventTime?: { readonly seconds?: Whole; readonly nanos?: number | null } | null;
  readonly activityTaskScheduledEventAttributes?: {
    readonly activityId?: string | null;
    readonly activityType?: { readonly name?: string | null } | null;
  } | null;
  readonly activityTaskCompletedEventAttributes?: End;
  readonly activityTaskFailedEventAttributes?: End;
  readonly activityTaskTimedOutEventAttributes?: End;
  readonly timerFiredEventAttributes?: { readonly startedEventId?: Whole } | null;
};
type Activity = Omit<Span, 'step' | 'machine' | 'phase'> & { readonly id: string; readonly type: string };

/** Reads from the workflow histories every activity that ran to create a cluster, each with its phase. */
export async function readSpans(client: Client, state: ClusterState): Promise<readonly Span[]> {
  const own = await readActivities(client, `cluster/${state.identity.name}`);
  // Some steps run inside the cluster workflow instead of a child workflow. Their activities are found in its history by the step's ID.
  const steps = await Promise.all(
    state.steps.map(async (step) =>
      spansOf(step, step.runsIn === 'cluster' ? own.filter(({ id }) => id === step.id) : await readActivities(client, step.id)),
    ),
  );
  const others = own.filter((activity) => !state.steps.some(({ id }) => id === activity.id));
  return [...others.map(({ id: _id, type, ...times }) => ({ ...times, step: 'cluster' as const, phase: type })), ...steps.flat()];
}

/** @throws if a step does not have one activity for each phase, because then its times could not be assigned */
export function spansOf(step: Step, activities: readonly Activity[]): readonly Span[] {
  if (activities.length !== step.phases.length) {
    throw new Error(`${step.id}: ${activities.length} activities in ${step.phases.length} phases`);
  }
  const byStart = step.phases.toSorted((a, b) => a.startedAt - b.startedAt);
  return activities.map(({ id: _id, type: _type, ...times }, index) => ({
    ...times,
    step: step.kind,
    phase: byStart[index]?.name ?? '',
    ...(step.machine === undefined ? {} : { machine: step.machine }),
  }));
}

/** Returns the activities that have ended, in the order of their scheduling. */
async function readActivities(client: Client, workflowId: string): Promise<readonly Activity[]> {
  const { events } = await client.workflow.getHandle(workflowId).fetchHistory();
  return activitiesOf(events ?? []);
}

export function activitiesOf(events: readonly Event[]): readonly Activity[] {
  const times = new Map(events.map((event) => [numberOf(event.eventId), timeOf(event)]));
  const ends = new Map(
    events.flatMap((event) => {
      const end =
        event.activityTaskCompletedEventAttributes ?? event.activityTaskFailedEventAttributes ?? event.activityTaskTimedOutEventAttributes;
      return end == null
        ? []
        : [[numberOf(end.scheduledEventId), { startedAt: times.get(numberOf(end.startedEventId)), endedAt: timeOf(event) }] as const];
    }),
  );
  return events.flatMap((event) => {
    const { activityId, activityType } = event.activityTaskScheduledEventAttributes ?? {};
    const type = activityType?.name;
    const end = ends.get(numberOf(event.eventId));
    if (type == null || end === undefined) return [];
    const scheduledAt = timeOf(event);
    return [{ id: activityId ?? '', type, scheduledAt, startedAt: end.startedAt ?? scheduledAt, endedAt: end.endedAt }];
  });
}

/** Returns the period of each timer that has fired, without cancelled ones. */
export function timersOf(events: readonly Event[]): readonly { readonly startedAt: number; readonly endedAt: number }[] {
  const times = new Map(events.map((event) => [numberOf(event.eventId), timeOf(event)]));
  return events.flatMap((event) => {
    const startedAt = times.get(numberOf(event.timerFiredEventAttributes?.startedEventId));
    return startedAt === undefined ? [] : [{ startedAt, endedAt: timeOf(event) }];
  });
}

function timeOf({ eventTime }: Event): number {
  return numberOf(eventTime?.seconds) * 1000 + (eventTime?.nanos ?? 0) / 1e6;
}

function numberOf(whole: Whole | undefined): number {
  return Number(String(whole ?? 0));
}
