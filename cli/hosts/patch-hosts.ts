import { describeTime, inTimeZone } from '../../api/backup-schedule.ts';
import { defined } from '../../api/defined.ts';
import { describeDateTime } from '../../api/validation/dates.ts';
import { currentCaller } from '../../client/actor.ts';
import { sendCommand } from '../../client/change/send-command.ts';
import { UsageError } from '../../client/errors.ts';
import { fetchCluster } from '../../client/temporal/clusters.ts';
import { runWorkflow, type ResultOf } from '../../client/temporal/run-workflow.ts';
import { describeTimeLeft } from '../../domain/state/time-left.ts';
import { clusterWorkflowId } from '../../workflows/contracts/messages.ts';
import { readCronFlags } from '../arguments/cron-flags.ts';
import { changeAfterPlan, type ChangeFlags } from '../change/change-after-plan.ts';
import type { WindowFlags } from '../flags.ts';
import { renderNext } from '../render/next.ts';
import { renderFields } from '../render/table.ts';
import { writeData, writeStory } from '../terminal.ts';
import { withTemporal } from '../with-temporal.ts';

export type PatchFlags = ChangeFlags & WindowFlags & { readonly machine?: readonly string[] };

export async function patchHosts(cluster: string, flags: PatchFlags): Promise<void> {
  const request = { ...defined({ machines: flags.machine, outsideWindow: flags.outsideWindow }), ...currentCaller() };
  const alwaysAsks = { question: `Patch the hosts of cluster ${cluster}?`, harm: 'drains Nodes and may reboot their hosts' };
  await withTemporal((session) => changeAfterPlan(session, { cluster, command: 'patch', request, what: 'a patch', alwaysAsks }, flags));
}

export type PatchScheduleFlags = { readonly cron?: string; readonly timeZone?: string; readonly remove?: true };

/** Applies the flags that set or remove a cluster's host patching schedule, and prints the resulting schedule. */
export async function changePatchSchedule(cluster: string, flags: PatchScheduleFlags): Promise<void> {
  const { cron, timeZone } = readCronFlags(flags);
  if (cron === undefined && timeZone !== undefined) {
    throw new UsageError({ what: '--time-zone needs --cron', unchanged: 'nothing was sent' });
  }
  const { patchSchedule, answer, runs } = await withTemporal(async (session) => {
    const request = { ...currentCaller(), ...(cron === undefined ? {} : { schedule: { cron, ...inTimeZone(timeZone) } }) };
    const isChange = cron !== undefined || flags.remove === true;
    const sent = isChange ? await sendCommand(session, { cluster, command: 'schedulePatches', request }) : undefined;
    const { patchSchedule: stored } = await fetchCluster(session, cluster);
    const idPrefix = `${clusterWorkflowId(cluster)}/patch-schedule`;
    const unchanged = isChange ? 'the cluster has accepted the schedule' : 'nothing was changed';
    const found = stored && (await runWorkflow(session, { type: 'showPatchSchedule', idPrefix, input: { cluster }, unchanged }));
    return { answer: sent, patchSchedule: stored, runs: found };
  });
  if (patchSchedule === undefined) {
    if (answer !== undefined) return writeStory(answer.message);
    writeStory(`cluster ${cluster} has no schedule for patches`);
    return writeStory(renderNext([`slipway host patch-schedule cluster/${cluster} --cron "0 3 * * sat"`]));
  }
  writeData(renderFields({ Schedule: describeTime(patchSchedule), Next: describeNext(cluster, runs), 'Set by': patchSchedule.actor }));
}

function describeNext(cluster: string, runs: ResultOf<'showPatchSchedule'>): string {
  const [soonest] = runs?.next ?? [];
  if (runs?.paused === true) return "none: the schedule is paused in Temporal's Web UI";
  if (soonest === undefined) return `unknown: Temporal does not have the schedule yet. See: slipway describe cluster ${cluster}`;
  return `${describeTimeLeft(soonest, Date.now())} (${describeDateTime(soonest)})`;
}
