import { defined } from '../../api/defined.ts';
import type { RefusalType } from '../../domain/commands/command.ts';
import type { CommandName } from '../../domain/commands/commands.ts';
import type { ClusterPlan } from '../../domain/plan/cluster-plan.ts';
import { clusterWorkflowId } from '../../workflows/contracts/messages.ts';
import type { PlanInput } from '../../workflows/contracts/request-contracts.ts';
import { currentCaller } from '../actor.ts';
import { confirmOrRefuse } from '../confirm.ts';
import { ConflictError, InvalidManifestError, NotFoundError, NotSupportedError } from '../errors.ts';
import type { FollowFlags } from '../flags.ts';
import { renderPlan } from '../render/plan.ts';
import { findMachineCluster } from '../temporal/clusters.ts';
import { runWorkflow } from '../temporal/run-workflow.ts';
import { withTemporal, type TemporalSession } from '../temporal/session.ts';
import { colorsFor, writeData, writeStory } from '../terminal.ts';
import { carryOut, type SentCommand } from './send-command.ts';

export type ChangeFlags = FollowFlags & {
  readonly cluster?: string;
  readonly dryRun?: true;
  readonly yes?: true;
};

/**
 * Shows what a command would do, asks before it removes Machines or patches hosts, carries it out and follows the work.
 * @throws UsageError without a terminal and without --yes; CliError by kind of refusal
 */
export async function changeAfterPlan<Name extends Exclude<CommandName, 'apply'>>(
  session: TemporalSession,
  change: SentCommand<Name> & {
    /** Name of the requested change in the confirmation about removing Machines, for example "scaling down". */
    readonly what: string;
    /** True if the operation must stop when its steps differ from the plan that the user saw. */
    readonly holdsToPlan?: true;
  },
  flags: ChangeFlags,
): Promise<void> {
  const { cluster, command, request, what, holdsToPlan } = change;
  const plan = await requestPlan(session, { cluster, command, request });
  const text = renderPlan(plan, colorsFor(flags.dryRun === true ? process.stdout : process.stderr));
  if (flags.dryRun === true) return writeData(text);
  writeStory(text);
  const asked =
    command === 'patch'
      ? { question: `Patch the hosts of cluster ${cluster}?`, what: `${what} drains Nodes and may reboot their hosts` }
      : { question: `Remove Machines of cluster ${cluster}?`, what: `${what} removes Machines` };
  const disrupts = command === 'patch' || plan.steps.some(({ kind }) => kind === 'RemoveMachine');
  const agreed = !disrupts || (await confirmOrRefuse({ yes: flags.yes, ...asked }));
  if (!agreed) return writeStory(`cluster ${cluster} was not changed`);
  const seen = defined({ seenRevision: plan.revision, plan: holdsToPlan === true ? plan.order : undefined });
  await carryOut(session, { cluster, command, request: { ...request, ...seen } }, flags);
}

/**
 * Asks the worker what a command would do, and prints warnings about the cluster.
 * @throws CliError by kind of refusal, with all reasons
 */
export async function requestPlan(session: TemporalSession, input: PlanInput): Promise<ClusterPlan> {
  const plan = await runWorkflow(session, {
    type: 'planCluster',
    idPrefix: `${clusterWorkflowId(input.cluster)}/plan`,
    input,
    where: `cluster ${input.cluster}`,
    unchanged: 'nothing was changed',
  });
  const colors = colorsFor(process.stderr);
  for (const warning of plan.warnings ?? []) writeStory(`${colors.yellow('Warning')}: ${warning}`);
  if (plan.action !== 'refuse') return plan;
  throw new errorOf[plan.refusal ?? 'Conflict']({
    what: plan.reasons.join('\n'),
    where: `cluster ${plan.cluster}`,
    unchanged: 'nothing was changed',
    next: [`slipway describe cluster ${plan.cluster}`],
  });
}

const errorOf = {
  Conflict: ConflictError,
  ChangeNotSupported: NotSupportedError,
  NotFound: NotFoundError,
  Invalid: InvalidManifestError,
} as const satisfies Record<RefusalType, unknown>;

/**
 * Removes a Machine after confirmation; its KubeadmControlPlane or MachineDeployment then creates another one.
 * @param first runs after the user has confirmed and before the Machine is removed
 * @returns whether the user has confirmed
 */
export async function replaceMachine(
  machine: string,
  flags: FollowFlags & { readonly yes?: true; readonly cluster?: string },
  first?: (session: TemporalSession) => Promise<void>,
): Promise<boolean> {
  return withTemporal(async (session) => {
    const state = await findMachineCluster(session, { machine, cluster: flags.cluster });
    const cluster = state.identity.name;
    const replacement = { cluster, command: 'replace', request: { machine, ...currentCaller() } } as const;
    // The printed plan may contain more than this Machine's replacement, because it also finishes the work of a cancelled operation.
    writeStory(renderPlan(await requestPlan(session, replacement), colorsFor(process.stderr)));
    const question = `Delete Machine ${machine} of cluster ${cluster}? A new Machine replaces it.`;
    if (!(await confirmOrRefuse({ yes: flags.yes, question, what: `deleting Machine ${machine} evicts its Pods` }))) {
      writeStory(`Machine ${machine} was not deleted`);
      return false;
    }
    await first?.(session);
    await carryOut(session, replacement, flags);
    return true;
  });
}
