import type { Command } from 'commander';
import { defined } from '../../api/defined.ts';
import { currentCaller } from '../../client/actor.ts';
import { sendCommand } from '../../client/change/send-command.ts';
import { UsageError, adviseOnConflict } from '../../client/errors.ts';
import type { TemporalSession } from '../../client/temporal/session.ts';
import type { ResumeHow } from '../../domain/commands/resume.ts';
import { parseOneResource, clusterOfOperation } from '../arguments/resources.ts';
import { carryOut } from '../change/carry-out.ts';
import { changeAfterPlan, type ChangeFlags } from '../change/change-after-plan.ts';
import { findWaits } from '../describe/find-waits.ts';
import { addFollowFlags, reasonFlag, dataLossFlag, outsideWindowFlag, refuseFlags, type WindowFlags } from '../flags.ts';
import { planOutputOption } from '../output.ts';
import { writeStory } from '../terminal.ts';
import { withTemporal } from '../with-temporal.ts';

type ResumeFlags = ChangeFlags &
  WindowFlags & { readonly retry?: true; readonly skip?: true; readonly abort?: true; readonly machine?: string };

export function register(command: Command): void {
  addFollowFlags(command)
    .description(
      'Resumes a paused cluster. With a flag, decides about a Blocked operation: retry the failed phase, skip it, or abort the operation.\n' +
        "Only waits, checks, drains and add-ons can be skipped, never changes of etcd's membership or of infrastructure.\n" +
        '--skip also ends the drain or the wait for volumes of a running removal, including a remediation beside a Blocked operation.\n' +
        'A fleet goes on after a pause, a cancel or a failure, and retries the operations that have stopped it.',
    )
    .argument('<cluster...>', 'cluster NAME, or operation ID if several operations are Blocked; fleet NAME')
    .option('--retry', 'retry the phase that failed')
    .option('--skip', 'skip the phase that failed or is waiting')
    .option('--machine <name>', 'with --skip: skip only for this machine')
    .option('--abort', "restore the cluster's specification from before the operation")
    .option('--dry-run', 'with --abort: show the steps, and do nothing')
    .option('-y, --yes', 'with --abort: do not ask before Machines are removed')
    .addOption(planOutputOption())
    .option(...dataLossFlag)
    .option(...outsideWindowFlag)
    .option(...reasonFlag)
    .action(async (args: readonly string[], flags: ResumeFlags) => {
      const asked = parseOneResource(args, ['cluster', 'operation', 'fleet']);
      if (asked.kind === 'fleet') {
        refuseFlags(flags, ['skip', 'abort', 'machine', 'dryRun', 'allowDataLoss', 'outsideWindow'], 'applies only to a cluster');
        return (await import('../fleet/steer-fleet.ts')).steerFleet(
          { name: asked.name, command: 'resume', request: currentCaller() },
          flags,
        );
      }
      const operation = asked.kind === 'operation' ? { operationId: asked.name } : {};
      const name = asked.kind === 'operation' ? clusterOfOperation(asked.name) : asked.name;
      const how = parseHow(flags);
      if (flags.machine !== undefined && how !== 'skip') throw new UsageError({ what: '--machine needs --skip' });
      if (flags.dryRun === true && how !== 'abort') {
        throw new UsageError({ what: '--dry-run needs --abort', unchanged: 'nothing was changed' });
      }
      await withTemporal(async (session) => {
        const { outsideWindow } = flags;
        if (how === undefined && outsideWindow !== undefined) {
          const request = { outsideWindow, ...operation, ...currentCaller() };
          return carryOut(session, { cluster: name, command: 'resumeOutsideWindow', request }, flags);
        }
        if (how === undefined) return unpause(session, name);
        const request = { how, ...operation, ...defined({ outsideWindow }), ...currentCaller() };
        // An abort removes the Machines that the operation has created, so it needs a plan and a confirmation like any removal.
        if (how === 'abort') {
          return changeAfterPlan(session, { cluster: name, command: 'resume', request, what: 'aborting the operation' }, flags);
        }
        const running = how === 'skip' ? await findWaits(session, { cluster: name, ...operation, machine: flags.machine }) : [];
        await carryOut(session, { cluster: name, command: 'resume', request: { ...request, running } }, flags);
      });
    });
}

async function unpause(session: TemporalSession, cluster: string): Promise<void> {
  const request = { paused: false, ...currentCaller() };
  const advise = adviseOnConflict('for a Blocked operation, add --retry, --skip or --abort', `slipway describe cluster ${cluster}`);
  const { message } = await sendCommand(session, { cluster, command: 'pause', request }).catch(advise);
  writeStory(message);
}

/** Returns which of --retry, --skip and --abort the user chose for a Blocked operation. undefined means "resume a paused cluster". */
function parseHow(flags: ResumeFlags): ResumeHow | undefined {
  const [how, ...others] = (['retry', 'skip', 'abort'] as const).filter((flag) => flags[flag] === true);
  if (others.length === 0) return how;
  throw new UsageError({ what: 'give only one of --retry, --skip and --abort', unchanged: 'the operation stays Blocked' });
}
