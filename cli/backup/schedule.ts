import { describeTime, type BackupRetention } from '../../api/backup-schedule.ts';
import { defined } from '../../api/defined.ts';
import { describeDateTime } from '../../api/validation/dates.ts';
import { currentActor, currentCaller } from '../../client/actor.ts';
import { askBackups } from '../../client/backup/request.ts';
import { sendCommand } from '../../client/change/send-command.ts';
import { UsageError } from '../../client/errors.ts';
import type { BackupScheduleView, ScheduleQuestion, ScheduleRequest } from '../../domain/backup/backup-view.ts';
import { describeTimeLeft } from '../../domain/state/time-left.ts';
import { isoTime } from '../../domain/status/cluster-view.ts';
import { readCronFlags } from '../arguments/cron-flags.ts';
import { writeValue, type OutputFormat } from '../output.ts';
import { formatAge } from '../render/age.ts';
import { renderNext } from '../render/next.ts';
import { renderFields } from '../render/table.ts';
import { writeData, writeStory } from '../terminal.ts';
import { withTemporal } from '../with-temporal.ts';

export type ScheduleFlags = {
  readonly cron?: string;
  readonly timeZone?: string;
  readonly keep?: BackupRetention;
  readonly maxAge?: number;
  readonly catchupWindow?: number;
  readonly pause?: true;
  readonly resume?: true;
  readonly trigger?: true;
  readonly remove?: true;
  readonly output: OutputFormat;
};

const MINUTE_MS = 60_000;

type ScheduleChange = ScheduleRequest | { readonly kind: 'show' } | { readonly kind: 'trigger' };

/**
 * Changes a cluster's backup schedule if the flags ask for it, and prints the schedule. The cluster workflow stores the settings and
 * updates the Temporal Schedule.
 */
export async function changeSchedule(cluster: string, flags: ScheduleFlags): Promise<void> {
  const change = readChange(flags);
  const { schedule, message } = await withTemporal(async (session) => {
    if (change.kind === 'show') return { schedule: await askBackups(session, 'showBackupSchedule', { cluster }), message: undefined };
    const ask = (question: ScheduleQuestion) =>
      askBackups(session, 'changeBackupSchedule', { cluster, change: question, actor: currentActor() });
    if (change.kind === 'trigger') return { schedule: await ask(change), message: undefined };
    const answer = await sendCommand(session, { cluster, command: 'schedule', request: { change, ...currentCaller() } });
    // A schedule from the manifest may not be in the cluster's state. Pausing or removing it then changes the Temporal Schedule directly.
    const isStored = change.kind === 'set' || answer.result === 'changed';
    return { schedule: await ask(isStored ? { kind: 'show', settled: true } : change), message: answer.message };
  });
  if (flags.output === 'json' || flags.output === 'yaml') return writeValue(schedule === undefined ? null : view(schedule), flags.output);
  if (change.kind === 'trigger') writeStory('a backup starts now, unless one is already running');
  if (schedule !== undefined) return writeData(describe(schedule));
  if (message !== undefined) return writeStory(message);
  writeStory(`cluster ${cluster} has no backup schedule`);
  writeStory(renderNext([`slipway backup schedule cluster/${cluster} --cron "*/10 * * * *"`]));
}

/**
 * Converts the flags of `slipway backup schedule` to a change of the schedule.
 * @throws UsageError if flags contradict each other or a value is invalid
 */
export function readChange({ cron, timeZone, keep, maxAge, catchupWindow, ...flags }: ScheduleFlags): ScheduleChange {
  const isSet = [cron, timeZone, keep, maxAge, catchupWindow].some((value) => value !== undefined);
  const asked = [isSet, flags.pause, flags.resume, flags.trigger, flags.remove].filter((value) => value === true).length;
  if (asked > 1) {
    throw new UsageError({
      what: 'give only one of --pause, --resume, --trigger, --remove and a new schedule',
      unchanged: 'nothing was sent',
    });
  }
  if (flags.pause === true || flags.resume === true) return { kind: 'pause', paused: flags.pause === true };
  if (flags.trigger === true) return { kind: 'trigger' };
  if (flags.remove === true) return { kind: 'remove' };
  if (!isSet) return { kind: 'show' };
  const time = readCronFlags(defined({ cron, timeZone }));
  for (const [flag, value] of Object.entries({ '--max-age': maxAge, '--catchup-window': catchupWindow })) {
    if (value !== undefined && value < MINUTE_MS) {
      throw new UsageError({ what: `${flag} must be at least a minute`, unchanged: 'nothing was sent' });
    }
  }
  return { kind: 'set', schedule: { ...time, ...defined({ keep, maxAgeMs: maxAge, catchupWindowMs: catchupWindow }) } };
}

function describe({ keep, maxAgeMs, catchupWindowMs, source, scheduleId, pausedNow, note, next, ...schedule }: BackupScheduleView): string {
  const [soonest] = next;
  return renderFields({
    Schedule: `${describeTime(schedule)}${pausedNow ? ', paused' : ''}`,
    Next: pausedNow || soonest === undefined ? '-' : `${describeTimeLeft(soonest, Date.now())} (${describeDateTime(soonest)})`,
    Keeps: `the newest ${keep.last}, ${keep.hourly} hourly, ${keep.daily} daily`,
    Limit: `unhealthy if the newest backup is older than ${formatAge(maxAgeMs)}`,
    'Catch-up': `a backup that is more than ${formatAge(catchupWindowMs)} late is skipped; never two at once`,
    ...(schedule.drillEveryMs !== undefined && { Drill: `every ${formatAge(schedule.drillEveryMs)}` }),
    From: { manifest: 'the manifest', command: 'slipway backup schedule', default: 'the default for hosts and clouds' }[source],
    'In Temporal': scheduleId,
    Note: note,
  });
}

function view({ createdAt, next, ...schedule }: BackupScheduleView): object {
  return { kind: 'BackupSchedule', ...schedule, createdAt: isoTime(createdAt), next: next.map(isoTime) };
}
