import { Argument, type Command } from 'commander';
import { breakfixEnds, type BreakfixEnd } from '../../domain/commands/breakfix.ts';
import { currentActor } from '../actor.ts';
import { requireName } from '../arguments/resources.ts';
import { carryOut } from '../change/send-command.ts';
import { NotFoundError } from '../errors.ts';
import { addFollowFlags, reasonArgument, type FollowFlags } from '../flags.ts';
import { findClusters } from '../temporal/clusters.ts';
import { withTemporal } from '../temporal/session.ts';

type BreakfixFlags = FollowFlags & { readonly reason: string; readonly cluster?: string };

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
    .option('--cluster <name>', 'the cluster of the machine')
    .action(async (how: BreakfixEnd, name: string, { reason, cluster: of, ...flags }: BreakfixFlags) => {
      const machine = requireName(name.replace(/^machine\//, ''));
      await withTemporal(async (session) => {
        const cluster =
          of ?? (await findClusters(session, ({ breakfix = [] }) => breakfix.some((ticket) => ticket.name === machine)))[0]?.cluster.name;
        if (cluster === undefined) {
          throw new NotFoundError({ what: `there is no Machine "${machine}" in breakfix`, next: ['slipway get breakfix'] });
        }
        await carryOut(session, { cluster, command: 'breakfix', request: { machine, how, reason, actor: currentActor() } }, flags);
      });
    });
}
