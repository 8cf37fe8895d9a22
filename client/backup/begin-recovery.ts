import type { RecoverManagedInput, RecoveryBegun } from '../../workflows/contracts/backup-contracts.ts';
import { controlTaskQueue, workflowTypes } from '../../workflows/contracts/contracts.ts';
import { clusterWorkflowId } from '../../workflows/contracts/messages.ts';
import { translateFailure } from '../temporal/failures.ts';
import { requestMetadata } from '../temporal/run-workflow.ts';
import { withDeadline, type TemporalSession } from '../temporal/session.ts';

/**
 * Hands a confirmed recovery to the worker, and waits without a deadline until its operation has begun. Replaces an earlier request
 * that has not got that far, so that two never stop and start the same control planes.
 */
export async function beginRecovery(session: TemporalSession, input: RecoverManagedInput): Promise<RecoveryBegun> {
  const { name } = input.cluster;
  const workflowId = `${clusterWorkflowId(name)}/recover`;
  try {
    const handle = await withDeadline(session, () =>
      session.client.start<(input: RecoverManagedInput) => Promise<RecoveryBegun>>(workflowTypes.recoverManaged, {
        taskQueue: controlTaskQueue,
        workflowId,
        workflowIdConflictPolicy: 'TERMINATE_EXISTING',
        args: [input],
        ...requestMetadata(workflowId),
      }),
    );
    return await handle.result();
  } catch (error) {
    const isMove = input.backup === undefined;
    throw translateFailure(error, {
      session,
      where: `cluster ${name}`,
      unchanged: isMove ? 'this command has restored nothing' : 'the cluster was not touched',
      next: isMove
        ? ['mend the cause, and run the command again', 'the same command with --backup ID   (loses the writes since that backup)']
        : [`slipway describe cluster ${name}`],
    });
  }
}
