import { describeTime, inTimeZone } from '../../api/backup-schedule.ts';
import { defined } from '../../api/defined.ts';
import { describeDateTime } from '../../api/validation/dates.ts';
import { describeTimeLeft } from '../../domain/state/time-left.ts';
import { currentCaller } from '../actor.ts';
import { readCronFlags } from '../arguments/cron-flags.ts';
import { changeAfterPlan, type ChangeFlags } from '../change/change-after-plan.ts';
import { sendCommand } from '../change/send-command.ts';
import { UsageError } from '../errors.ts';
import { renderNext } from '../render/next.ts';
import { renderFields } from '../render/table.ts';
import { fetchCluster } from '../temporal/clusters.ts';
import { withTemporal } from '../temporal/session.ts';
import { writeData, writeStory } from '../terminal.ts';

export type PatchFlags = ChangeFlags & { readonly machine?: readonly string[] };

export async function patchHosts(cluster: string, flags: PatchFlags): Promise<void> {
  const request = { ...defined({ machines: flags.machine }), ...currentCaller() };
  await withTemporal((session) => changeAfterPlan(session, { cluster, command: 'patch', request, what: 'a patch' }, flags));
}

export type PatchScheduleFlags = { readonly cron?: string; readonly timeZone?: string; readonly remove?: true };

/** Sets or removes the schedule of a cluster's patches, if the flags ask for it, and prints it. */
export async function changePatchSchedule(cluster: string, flags: PatchScheduleFlags): Promise<void> {
  const { cron, timeZone } = readCronFlags(flags);
  if (cron === undefined && timeZone !== undefined) {
    throw new UsageError({ what: '--time-zone needs --cron', unchanged: 'nothing was sent' });
  }
  const { patchSchedule } = await withTemporal(async (session) => {
    if (cron !== undefined || flags.remove === true) {
      const schedule = cron === undefined ? undefined : { cron, ...inTimeZone(timeZone) };
      await sendCommand(session, { cluster, command: 'schedulePatches', request: { ...currentCaller(), ...defined({ schedule }) } });
    }
    return fetchCluster(session, cluster);
  });
  if (patchSchedule === undefined) {
    writeStory(`cluster ${cluster} has no schedule for patches`);
    if (flags.remove !== true) writeStory(renderNext([`slipway host patch-schedule cluster/${cluster} --cron "0 3 * * sat"`]));
    return;
  }
  const { nextAt, actor } = patchSchedule;
  const next = `${describeTimeLeft(nextAt, Date.now())} (${describeDateTime(nextAt)})`;
  writeData(renderFields({ Schedule: describeTime(patchSchedule), Next: next, 'Set by': actor }));
}
