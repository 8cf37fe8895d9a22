import { ApplicationFailure } from '@temporalio/workflow';
import type { StepReport } from '../../domain/state/step.ts';
import type { StepInput } from '../../domain/steps/step-input.ts';
import { backupCluster } from '../backup/backup-cluster.ts';
import { runStep } from './step-run.ts';
import { rehearseOn } from '../backup/rehearse.ts';

/**
 * Takes a backup before the first control-plane Machine is replaced or upgraded, because an upgrade can pass a point
 * after which only a backup helps. Rehearses a minor upgrade on it.
 */
export async function takeBackup(input: StepInput<'TakeBackup'>): Promise<StepReport> {
  return runStep(input, async (run) => {
    const { name: cluster, uid } = input.identity;
    const reason = 'before control-plane Machines are replaced or upgraded';
    const taken = await run.skippable('backup', () => backupCluster({ cluster, uid, origin: 'manual', actor: 'slipway', reason }));
    if (taken === undefined) return {};
    const [backup, { rehearse: version, desired, host }] = [taken.backup.id, input];
    if (version === undefined) return { backup };
    const unread = await run.skippable('rehearsal', async () => {
      const rehearsal = await rehearseOn(host, { backup, version, desired });
      if ('unread' in rehearsal) return rehearsal.unread;
      throw ApplicationFailure.nonRetryable(
        `the upgrade cannot be rehearsed, because ${rehearsal.notPossible}`,
        'RehearsalNotPossibleError',
      );
    });
    run.warn(unread ?? []);
    return { backup };
  });
}
