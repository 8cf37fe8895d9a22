import { CliError, onlyFor } from '../../client/errors.ts';
import { runWorkflow } from '../../client/temporal/run-workflow.ts';
import type { TemporalSession } from '../../client/temporal/session.ts';
import type { CheckedBackup } from '../../domain/recovery/checked-backup.ts';
import { clusterWorkflowId } from '../../workflows/contracts/messages.ts';
import { writeStory } from '../terminal.ts';

/** Points to `adopt` if the API of a cluster that this installation does not manage still answers, or if that check fails. */
export async function adviseAdoption(session: TemporalSession, { id, cluster: { name } }: CheckedBackup): Promise<void> {
  const input = { name, from: name, id };
  const source = await runWorkflow(session, { type: 'checkSource', idPrefix: `${clusterWorkflowId(name)}/check-source`, input }).catch(
    onlyFor(CliError, () => undefined),
  );
  if (source?.answers === false) return;
  const lead = source === undefined ? `If cluster ${name}` : `The API of cluster ${name} answers. If the cluster`;
  writeStory(`${lead} is healthy, take it back without any loss instead:\n  slipway adopt cluster/${name} --key FILE`);
}
