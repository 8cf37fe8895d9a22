import { Argument, type Command } from 'commander';
import { currentActor } from '../../client/actor.ts';
import { NotFoundError, ConflictError } from '../../client/errors.ts';
import { findClusters } from '../../client/temporal/clusters.ts';
import { breakfixEnds, type BreakfixEnd } from '../../domain/commands/breakfix.ts';
import { describeClaims } from '../../domain/state/machine-data.ts';
import { requireName } from '../arguments/resources.ts';
import { carryOut } from '../change/carry-out.ts';
import { requestPlan, agreeToLose } from '../change/change-after-plan.ts';
import { addFollowFlags, reasonArgument, type FollowFlags, type DataLossFlags, dataLossFlag } from '../flags.ts';
import { withTemporal } from '../with-temporal.ts';

type BreakfixFlags = FollowFlags & DataLossFlags & { readonly reason: string; readonly cluster?: string };

export function register(command: Command): void {
  addFollowFlags(command)
    .description(
      'Decides what happens to a machine that was taken out of service for inspection (slipway get breakfix):\n' +
        '  resolve   you have fixed it: its container or host is cleaned, and becomes free for a new machine\n' +
        '  return    it is healthy: it returns to service (workers only)\n' +
        '  retire    it is not worth fixing: it is removed completely',
    )
    .addArgument(new Argument('<how>', 'what to do with the machine').choices(breakfixEnds))
    .argument('<machine>', 'name of the machine')
    .requiredOption('--reason <text>', 'what you found; it is recorded in the history', reasonArgument)
    .option(...dataLossFlag)
    .option('--cluster <name>', 'the cluster of the machine')
    .action(async (how: BreakfixEnd, name: string, { reason, cluster: of, ...flags }: BreakfixFlags) => {
      const machine = requireName(name.replace(/^machine\//, ''));
      await withTemporal(async (session) => {
        const cluster =
          of ?? (await findClusters(session, ({ breakfix = [] }) => breakfix.some((ticket) => ticket.name === machine)))[0]?.cluster.name;
        if (cluster === undefined) {
          throw new NotFoundError({ what: `there is no Machine "${machine}" in breakfix`, next: ['slipway get breakfix'] });
        }
        const sent = { cluster, command: 'breakfix', request: { machine, how, reason, actor: currentActor() } } as const;
        const data = how === 'return' ? [] : ((await requestPlan(session, sent)).data ?? []).filter((held) => held.machine === machine);
        const wanted = data.find(({ gone }) => gone !== true);
        if (wanted !== undefined && flags.allowDataLoss !== true) throw holdsData(wanted, how);
        await carryOut(session, { ...sent, request: { ...sent.request, ...agreeToLose({ data }, flags) } }, flags);
      });
    });
}

/** Refuses instead of waiting for the claims to go, because a Machine whose removal has begun can no longer return to service. */
function holdsData({ machine, claims }: { readonly machine: string; readonly claims: readonly string[] }, how: BreakfixEnd): ConflictError {
  return new ConflictError({
    what: `Machine ${machine} holds the data of ${describeClaims(claims)}`,
    unchanged: 'it stays in breakfix',
    next: [`slipway breakfix ${how} ${machine} --reason TEXT --allow-data-loss   (deletes it with its data)`],
  });
}
