import type { Command } from 'commander';
import { askSealed } from '../../client/temporal/sealed-answers.ts';
import { requireName } from '../arguments/resources.ts';
import { reasonFlag } from '../flags.ts';
import { accessTo } from '../kubeconfig/get-kubeconfig.ts';
import { machineWithShell, findMachineCluster } from '../machine/machine-reference.ts';
import { parseMachineAccess, runSsh } from '../machine/ssh-session.ts';
import { withTemporal } from '../with-temporal.ts';

export function register(command: Command): void {
  command
    .description(
      'Logs in to a machine with a key that lasts two minutes, or runs one command on it: slipway ssh MACHINE -- systemctl status kubelet\n' +
        "Exits as ssh does: with the command's exit code, or 255 if the connection failed.",
    )
    .argument('<machine>', 'MACHINE or machine/MACHINE')
    .argument('[command...]', 'command to run on the machine; write it after --')
    .option('--cluster <name>', 'the cluster of the machine')
    .option(...reasonFlag)
    .action(async (argument: string, remote: readonly string[], flags: { readonly cluster?: string }) => {
      const name = requireName(argument.replace(/^machines?\//, ''));
      const access = await withTemporal(async (session) => {
        const state = await findMachineCluster(session, { machine: name, cluster: flags.cluster });
        const cluster = accessTo(state);
        const machine = machineWithShell(state, name);
        const answer = await askSealed(session, {
          type: 'issueMachineAccess',
          idPrefix: `cluster/${state.identity.name}/machine/${name}/access`,
          context: 'machine-access',
          input: (recipient) => ({ cluster, machine, recipient }),
        });
        return parseMachineAccess(answer);
      });
      process.exitCode = await runSsh(access, remote);
    });
}
