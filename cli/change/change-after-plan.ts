import { defined } from '../../api/defined.ts';
import { fetchPlan } from '../../client/change/fetch-plan.ts';
import type { SentCommand } from '../../client/change/send-command.ts';
import type { TemporalSession } from '../../client/temporal/session.ts';
import type { Caller } from '../../domain/commands/command.ts';
import type { CommandName } from '../../domain/commands/commands.ts';
import { type ClusterPlan, listLosses, uninstallsReleases } from '../../domain/plan/cluster-plan.ts';
import { destroys } from '../../domain/steps/step-kinds.ts';
import type { PlanInput } from '../../workflows/contracts/request-contracts.ts';
import { confirmOrRefuse } from '../confirm.ts';
import type { FollowFlags, DataLossFlags } from '../flags.ts';
import { renderPlan, renderPlanNotes, type ShownPlanFlags } from '../render/plan.ts';
import { colorsFor, writeData, writeStory } from '../terminal.ts';
import { carryOut } from './carry-out.ts';
import { listPlannedHosts } from '../../domain/commands/planned-hosts.ts';

export type ChangeFlags = FollowFlags & ShownPlanFlags & { readonly cluster?: string; readonly dryRun?: true; readonly yes?: true };

/**
 * Prints a command's plan, asks for confirmation if Machines or Helm releases would be removed or `alwaysAsks` is set, sends the command
 * and shows the progress.
 * @throws UsageError if confirmation is needed but there is no terminal and no --yes; CliError if the command is refused
 */
export async function changeAfterPlan<Name extends Exclude<CommandName, 'apply'>>(
  session: TemporalSession,
  change: SentCommand<Name> & {
    /** How the confirmation prompt names the requested change, for example "scaling down". */
    readonly what: string;
    /** Confirmation for a change that disrupts workloads even if it removes no Machine. */
    readonly alwaysAsks?: { readonly question: string; readonly harm: string };
    /** True if the operation must stop when its steps differ from the plan that the user saw. */
    readonly holdsToPlan?: true;
  },
  flags: ChangeFlags,
): Promise<void> {
  const { cluster, command, request, what, alwaysAsks, holdsToPlan } = change;
  const plan = await requestPlan(session, { cluster, command, request }, flags);
  const text = renderPlan(plan, colorsFor(flags.dryRun === true ? process.stdout : process.stderr), flags);
  if (flags.dryRun === true) return writeData(text);
  writeStory(text);
  const agreement = agreeToLose(plan, flags);
  const removes = plan.steps.some((step) => destroys(step, 'Machine')) || (agreement.mayLose !== undefined && plan.data !== undefined);
  const uninstalls = { question: `Uninstall Helm releases of cluster ${cluster}?`, harm: 'uninstalls Helm releases' };
  const deletes = agreement.mayLose && { question: `Delete data of cluster ${cluster}?`, harm: 'deletes data of Helm releases' };
  const asks = alwaysAsks ?? (removes ? undefined : uninstallsReleases(plan) ? uninstalls : deletes);
  const { question = `Remove Machines of cluster ${cluster}?`, harm = 'removes Machines' } = asks ?? {};
  const agreed = (!removes && asks === undefined) || (await confirmOrRefuse({ yes: flags.yes, question, what: `${what} ${harm}` }));
  if (!agreed) return writeStory(`cluster ${cluster} was not changed`);
  const seen = defined({
    seenRevision: plan.revision,
    hosts: listPlannedHosts(plan.steps),
    plan: holdsToPlan === true ? plan.order : undefined,
  });
  await carryOut(session, { cluster, command, request: { ...request, ...seen, ...agreement } }, flags);
}

/** Returns the claims that --allow-data-loss gives up: only those that the user has seen in the plan. */
export function agreeToLose(plan: Pick<ClusterPlan, 'data' | 'releases'>, { allowDataLoss }: DataLossFlags): Pick<Caller, 'mayLose'> {
  const mayLose = listLosses(plan);
  return allowDataLoss === true && mayLose.length > 0 ? { mayLose } : {};
}

/**
 * Asks the worker what a command would do, and prints warnings about the cluster.
 * @throws CliError with all reasons if the command would be refused
 */
export async function requestPlan(session: TemporalSession, input: PlanInput, flags: ShownPlanFlags = {}): Promise<ClusterPlan> {
  const colors = colorsFor(process.stderr);
  return fetchPlan(session, input, (text) => writeStory(renderPlanNotes([{ lead: 'Warning: ', text, style: 'yellow' }], colors, flags)));
}
