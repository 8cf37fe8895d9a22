import type { StepReport } from '../../domain/state/step.ts';
import type { StepInput } from '../../domain/steps/step-input.ts';
import { backupCluster } from '../backup/backup-cluster.ts';
import { runStep } from './step-run.ts';

/**
 * Takes a backup before the first control-plane Machine is replaced or upgraded, because an upgrade can pass a point
 * after which only a backup helps.
 */
export async function takeBackup(input: StepInput<'TakeBackup'>): Promise<StepReport> {
  return runStep(input, async (run) => {
    const { name: cluster, uid } = input.identity;
    let backup: string | undefined;
    await run.skippable('backup', async () => {
      const taken = await backupCluster({
        cluster,
        uid,
        origin: 'manual',
        actor: 'slipway',
        reason: 'before control-plane Machines are replaced or upgraded',
      });
      backup = taken.backup.id;
    });
    return backup === undefined ? {} : { backup };
  });
}
