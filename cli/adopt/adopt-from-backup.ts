import { describeDateTime } from '../../api/validation/dates.ts';
import { currentCaller } from '../../client/actor.ts';
import { runWorkflow } from '../../client/temporal/run-workflow.ts';
import { clusterWorkflowId } from '../../workflows/contracts/messages.ts';
import { readKeyFile, sealKey } from '../backup/key-file.ts';
import { settleAfterwards } from '../change/settle-installation.ts';
import { CHECK_TIMEOUT_MS } from '../recover/recover-cluster.ts';
import { renderNext } from '../render/next.ts';
import { counted } from '../render/text.ts';
import { writeStory, writeSuccess } from '../terminal.ts';
import { withTemporal } from '../with-temporal.ts';

export async function adoptFromBackup(name: string, keyFile: string, leavesUnknown: boolean): Promise<void> {
  const key = await readKeyFile(keyFile);
  const { backup, passedOver, machines, changes } = await withTemporal(async (session) =>
    runWorkflow(session, {
      type: 'adoptFromBackup',
      idPrefix: `${clusterWorkflowId(name)}/adopt`,
      input: { name, key: await sealKey(session, key), leavesUnknown, ...currentCaller() },
      timeoutMs: CHECK_TIMEOUT_MS,
      where: `cluster ${name}`,
      unchanged: 'the cluster runs as before',
    }),
  );
  writeSuccess(`cluster ${name} is adopted from backup ${backup.id} with ${counted(machines, 'Machine')}; nothing was restarted`);
  if (passedOver.length > 0) {
    writeStory(`  it is the newest backup that the key opens; newer ones need another key or are damaged: ${passedOver.join(', ')}`);
  }
  for (const change of changes) writeStory(`  ${change}`);
  await withTemporal(settleAfterwards);
  writeStory(`It is paused, because Slipway has its manifest of ${describeDateTime(backup.createdAt)} and could take later changes back.`);
  writeStory(
    renderNext([
      'slipway apply -f FILE --detach   (if the manifest has changed since)',
      `slipway resume cluster ${name}`,
      `slipway backup create ${name}`,
    ]),
  );
}
