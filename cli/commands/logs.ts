import type { Command } from 'commander';
import { UsageError } from '../../client/errors.ts';
import { askSealed } from '../../client/temporal/sealed-answers.ts';
import { parseNameOf } from '../arguments/resources.ts';
import { countArgument } from '../flags.ts';
import { accessTo } from '../kubeconfig/get-kubeconfig.ts';
import { machineReference, findMachineCluster } from '../machine/machine-reference.ts';
import { writeData } from '../terminal.ts';
import { withTemporal } from '../with-temporal.ts';
import { printable } from '../../domain/printable.ts';

type LogsFlags = { readonly unit: string; readonly lines: number; readonly cluster?: string };

export function register(command: Command): void {
  command
    .description("Prints the end of a systemd unit's journal on a machine, or of the log of a control plane's static Pod.")
    .argument('<machine...>', 'MACHINE, machine MACHINE or machine/MACHINE')
    .option('--unit <unit>', 'systemd unit, or kube-apiserver, kube-controller-manager, kube-scheduler or etcd', 'kubelet')
    .option('--lines <count>', 'number of lines to print', countArgument(1), 200)
    .option('--cluster <name>', 'the cluster of the machine')
    .action(async (args: readonly string[], flags: LogsFlags) => {
      const name = parseNameOf('machine', args);
      const { unit, lines } = flags;
      if (!/^[A-Za-z0-9][A-Za-z0-9:_.@-]{0,119}$/.test(unit)) {
        throw new UsageError({ what: `--unit: "${unit}" is not the name of a systemd unit` });
      }
      const text = await withTemporal(async (session) => {
        const state = await findMachineCluster(session, { machine: name, cluster: flags.cluster });
        const cluster = accessTo(state);
        const machine = machineReference(state, name);
        return askSealed(session, {
          type: 'readMachineLogs',
          idPrefix: `cluster/${state.identity.name}/machine/${name}/logs`,
          context: 'logs',
          input: (recipient) => ({ cluster, machine, unit, lines, recipient }),
        });
      });
      if (text !== '') writeData(printable(text));
    });
}
