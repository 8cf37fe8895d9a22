import { expect } from 'vitest';
import { z } from 'zod';
import { deleteAlone } from './delete-alone.ts';
import { expectSound } from './expect-sound.ts';
import { activityTypes, dumpHistories, listOpenWorkflows, type WorkflowDump } from './histories.ts';
import { countUnitStarts } from './inside-machine.ts';
import type { Installation } from './installation.ts';
import type { Interruption } from './interruptions.ts';
import { writeManifest } from './manifest.ts';
import { countClaims } from './store.ts';
import { walkKills } from './walk-kills.ts';

export type Size = { readonly controlPlanes: number; readonly workers: number };

/**
 * Creates a cluster while the Temporal worker is killed repeatedly, and then deletes it. Checks that the workflow histories show every
 * kill, and that nothing was created twice.
 * @returns the activity types that the create ran
 */
export async function createUnderKills(installation: Installation, size: Size, kills: readonly Interruption[]): Promise<readonly string[]> {
  const cluster = installation.clusterName('kw');
  const manifest = await writeManifest(installation, { cluster, ...size });
  const reached = await walkKills(installation, kills, () =>
    installation.succeed(['apply', '--yes', '-f', manifest, '--on-failure', 'block']),
  );
  expect(reached.map(({ type }) => type).toSorted()).toEqual(kills.map(({ type }) => type).toSorted());
  const client = await installation.temporal();
  const histories = await dumpHistories(client, `cluster/${cluster}`);
  const lost = typesOfLostAttempts(histories);
  expect(kills.filter(({ type }) => !lost.has(type))).toEqual([]);
  expect(await listOpenWorkflows(client)).toEqual([`cluster/${cluster}`]);

  const { machines } = await expectSound(installation, cluster);
  expect(machines).toHaveLength(size.controlPlanes + size.workers);
  const starts = await Promise.all(machines.map(({ name }) => countUnitStarts(name, 'slipway-kubeadm-')));
  // Expected number of kubeadm runs on each Machine: three for a joining control plane, one for the first control plane or a worker.
  const commands = machines.map(({ role }, index) => (role === 'control-plane' && index > 0 ? 3 : 1));
  expect(starts.toSorted((a, b) => a - b)).toEqual(commands.toSorted((a, b) => a - b));
  // The cluster claims one SSH port for each Machine, one port for the API, and one subnet.
  expect(await countClaims(installation)).toEqual({ ports: machines.length + 1, subnets: 1 });
  await deleteAlone(installation, cluster);
  return activityTypes(histories);
}

const scheduled = z.object({
  eventId: z.coerce.string(),
  activityTaskScheduledEventAttributes: z.object({ activityType: z.object({ name: z.string() }) }),
});

const started = z.object({
  activityTaskStartedEventAttributes: z.object({
    scheduledEventId: z.coerce.string(),
    attempt: z.number(),
    lastFailure: z.object({ timeoutFailureInfo: z.object({ timeoutType: z.string() }) }),
  }),
});

const timedOut = z.object({
  activityTaskTimedOutEventAttributes: z.object({
    scheduledEventId: z.coerce.string(),
    failure: z.object({ timeoutFailureInfo: z.object({ timeoutType: z.string() }) }),
  }),
});

/** Temporal retries the cluster workflow's activities after a timeout, but reports the timeout to a step's workflow. */
const afterTimeout = z.union([
  started.transform(({ activityTaskStartedEventAttributes: { scheduledEventId, lastFailure } }) => ({
    scheduledEventId,
    failure: lastFailure,
  })),
  timedOut.transform((event) => event.activityTaskTimedOutEventAttributes),
]);

/** Returns the activity types whose Temporal worker died, as shown by a heartbeat timeout in the workflow histories. */
function typesOfLostAttempts(dumps: readonly WorkflowDump[]): ReadonlySet<string> {
  const lost = new Set<string>();
  for (const { history } of dumps) {
    const names = new Map<string, string>();
    for (const event of history.events) {
      const schedule = scheduled.safeParse(event);
      if (schedule.success) names.set(schedule.data.eventId, schedule.data.activityTaskScheduledEventAttributes.activityType.name);
      const timeout = afterTimeout.safeParse(event);
      if (!timeout.success) continue;
      const { scheduledEventId, failure } = timeout.data;
      const name = names.get(scheduledEventId);
      if (name !== undefined && failure.timeoutFailureInfo.timeoutType.endsWith('HEARTBEAT')) lost.add(name);
    }
  }
  return lost;
}
