import { currentCaller } from '../../client/actor.ts';
import type { TemporalSession } from '../../client/temporal/session.ts';
import { confirmOrRefuse } from '../confirm.ts';
import type { FollowFlags } from '../flags.ts';
import { findMachineCluster } from '../machine/machine-reference.ts';
import { renderPlan, type ShownPlanFlags } from '../render/plan.ts';
import { colorsFor, writeStory } from '../terminal.ts';
import { withTemporal } from '../with-temporal.ts';
import { carryOut } from './carry-out.ts';
import { requestPlan, agreeToLose } from './change-after-plan.ts';

/**
 * Removes a Machine after confirmation; its KubeadmControlPlane or MachineDeployment then creates another one.
 * @param first runs after the user has confirmed and before the Machine is removed
 * @returns whether the user has confirmed
 */
export async function replaceMachine(
  machine: string,
  flags: FollowFlags & ShownPlanFlags & { readonly yes?: true; readonly cluster?: string },
  first?: (session: TemporalSession) => Promise<void>,
): Promise<boolean> {
  return withTemporal(async (session) => {
    const state = await findMachineCluster(session, { machine, cluster: flags.cluster });
    const cluster = state.identity.name;
    const replacement = { cluster, command: 'replace', request: { machine, ...currentCaller() } } as const;
    // Prints the whole plan, because replacing a Machine may also resume work that a cancelled operation left unfinished.
    const whole = await requestPlan(session, replacement, flags);
    // The user has named one Machine, so --allow-data-loss gives up only its data.
    const plan = flags.allowDataLoss === true ? { ...whole, data: (whole.data ?? []).filter((held) => held.machine === machine) } : whole;
    writeStory(renderPlan(plan, colorsFor(process.stderr), flags));
    const question = `Delete Machine ${machine} of cluster ${cluster}? A new Machine replaces it.`;
    if (!(await confirmOrRefuse({ yes: flags.yes, question, what: `deleting Machine ${machine} evicts its Pods` }))) {
      writeStory(`Machine ${machine} was not deleted`);
      return false;
    }
    await first?.(session);
    await carryOut(session, { ...replacement, request: { ...replacement.request, ...agreeToLose(plan, flags) } }, flags);
    return true;
  });
}
