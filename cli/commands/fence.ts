import type { Command } from 'commander';
import { currentCaller } from '../../client/actor.ts';
import { parseNameOf } from '../arguments/resources.ts';
import { carryOut } from '../change/carry-out.ts';
import { reasonFlag } from '../flags.ts';
import { findMachineCluster } from '../machine/machine-reference.ts';
import { withTemporal } from '../with-temporal.ts';

export function register(command: Command): void {
  command
    .description(
      'Lets the Pods of a silent machine start elsewhere, if Slipway cannot prove that its host has stopped them.\n' +
        'Switch the host off first. If it still runs, a database can run twice and destroy its data.',
    )
    .argument('<machine...>', 'machine NAME or machine/NAME')
    .requiredOption('--host-is-off', 'vouch that the host is off')
    .option(...reasonFlag)
    .option('--cluster <name>', 'the cluster of the machine')
    .action(async (args: readonly string[], { cluster }: { readonly cluster?: string }) => {
      const machine = parseNameOf('machine', args);
      await withTemporal(async (session) => {
        const { identity } = await findMachineCluster(session, { machine, cluster, inBreakfix: true });
        const request = { machine, ...currentCaller() };
        await carryOut(session, { cluster: identity.name, command: 'vouch', request }, {});
      });
    });
}
