import { isCancellation, workflowInfo } from '@temporalio/workflow';
import type { FenceTask } from '../../activities/entry/fence-activities.ts';
import { onHost } from '../contracts/host-activities.ts';
import { summaryLine } from '../details/markdown.ts';

/**
 * Lets the Pods of a silent Machine start elsewhere once its host is proven to have stopped them, and returns its Node to service when the
 * kubelet is back. It runs beside the cluster workflow, so that no operation delays it. It keeps no state that matters: if it ends too
 * early, the worker starts it again (ADR 60).
 * @returns the proof, or why nothing was freed
 */
export async function fenceMachine({ host, ...task }: FenceTask & { readonly host: string }): Promise<string> {
  const { cluster, machine } = task;
  const step = (what: string) => onHost(host, { summary: summaryLine(`${machine}: ${what}`) });
  const about = { uid: cluster.uid, machine };
  let cut: { readonly cutFailure?: string } | undefined;
  // If the host does not come on, its remediation reports that.
  const undoCut = async (): Promise<void> => cut && step('switch it on again').boot.restorePower(task).catch(unlessCancelled);
  while (!workflowInfo().continueAsNewSuggested) {
    const { action, reasons } = await step('wait for proof').draining.awaitProof({ ...task, ...cut });
    const why = reasons.join('; ');
    if (action === 'none') {
      const wasFenced = await step(why).quick.returnToService(task);
      await step('report').quick.reportFence({ cluster, report: { ...about, event: 'ended', wasFenced } });
      await undoCut();
      return why;
    }
    if (action === 'cut power') {
      cut = await step(`cut the power, because ${why}`).boot.cutPower(task);
      continue;
    }
    const folders = await step('note its folders').quick.findFolders(task);
    const { proof } = await step(`free its Pods, because ${why}`).quick.freePods({ ...task, proof: why });
    if (proof === undefined) continue;
    const whole = cut !== undefined && cut.cutFailure === undefined ? `Slipway has cut its power, and ${proof}` : proof;
    await step('report').quick.reportFence({ cluster, report: { ...about, event: 'fenced', proof: whole, folders } });
    await Promise.all([undoCut(), step('wait for its volumes').wait.awaitRelease(task)]);
    return whole;
  }
  return 'its history is full, so the worker starts it again';
}

function unlessCancelled(error: unknown): void {
  if (isCancellation(error)) throw error;
}
