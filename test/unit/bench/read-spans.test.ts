import { describe, expect, test } from 'vitest';
import { activitiesOf, spansOf } from '../../../bench/read-spans.ts';
import type { Step } from '../../../domain/state/step.ts';

const at = (seconds: number) => ({ seconds, nanos: 500_000_000 });

const events = [
  { eventId: 5, eventTime: at(10), activityTaskScheduledEventAttributes: { activityId: '1', activityType: { name: 'ensureNetwork' } } },
  {
    eventId: 6,
    eventTime: at(10),
    activityTaskScheduledEventAttributes: { activityId: '2', activityType: { name: 'ensureClusterSecrets' } },
  },
  { eventId: 7, eventTime: at(11), activityTaskStartedEventAttributes: {} },
  { eventId: 8, eventTime: at(12), activityTaskCompletedEventAttributes: { scheduledEventId: 6, startedEventId: 7 } },
  { eventId: 9, eventTime: at(13), activityTaskStartedEventAttributes: {} },
  { eventId: 10, eventTime: at(15), activityTaskFailedEventAttributes: { scheduledEventId: 5, startedEventId: 9 } },
  { eventId: 11, eventTime: at(16), activityTaskScheduledEventAttributes: { activityType: { name: 'still running' } } },
];

const step: Step = {
  id: 'cluster/c/infrastructure',
  kind: 'EnsureInfrastructure',
  operation: 'c-create-1',
  generation: 1,
  reasons: [],
  state: 'Done',
  startedAt: 10,
  phases: [
    { name: 'load balancer', startedAt: 10 },
    { name: 'secrets', startedAt: 10 },
  ],
};

describe('activities in a workflow history', () => {
  test("the benchmark lists a history's finished activities in the order in which they were scheduled", () => {
    expect(activitiesOf(events)).toEqual([
      { id: '1', type: 'ensureNetwork', scheduledAt: 10_500, startedAt: 13_500, endedAt: 15_500 },
      { id: '2', type: 'ensureClusterSecrets', scheduledAt: 10_500, startedAt: 11_500, endedAt: 12_500 },
    ]);
  });

  test('the benchmark assigns each activity to one phase of its step', () => {
    expect(spansOf(step, activitiesOf(events)).map(({ phase, endedAt }) => [phase, endedAt])).toEqual([
      ['load balancer', 15_500],
      ['secrets', 12_500],
    ]);
  });

  test('the benchmark fails if an activity spans two phases, because its time could not be assigned', () => {
    expect(() => spansOf(step, activitiesOf(events).slice(1))).toThrow('cluster/c/infrastructure: 1 activities in 2 phases');
  });
});
