import type { Command } from 'commander';
import { currentCaller } from '../../client/actor.ts';
import { carryOut } from '../change/carry-out.ts';
import { addFollowFlags, clusterArgument, reasonFlag, type FollowFlags } from '../flags.ts';
import { withTemporal } from '../with-temporal.ts';

export function register(command: Command): void {
  command.description("Maintains a cluster's etcd.");
  addFollowFlags(command.command('defrag'))
    .summary('compact and defragment etcd, and disarm its alarm NOSPACE')
    .description(
      'Discards old revisions and defragments one member at a time, the leader last. Then disarms the alarm NOSPACE. A single member does\n' +
        'not answer meanwhile. Slipway does this by itself when the database nears its quota.',
    )
    .argument(...clusterArgument)
    .option(...reasonFlag)
    .action(async (cluster: string, flags: FollowFlags) => {
      await withTemporal((session) => carryOut(session, { cluster, command: 'defragmentEtcd', request: currentCaller() }, flags));
    });
}
