import type { Command } from 'commander';
import { currentCaller } from '../../client/actor.ts';
import { askBackups } from '../../client/backup/request.ts';
import { sendCommand } from '../../client/change/send-command.ts';
import { CliError, UsageError, onlyFor } from '../../client/errors.ts';
import { observeCluster } from '../../client/read/observe-cluster.ts';
import { fetchCluster } from '../../client/temporal/clusters.ts';
import type { TemporalSession } from '../../client/temporal/session.ts';
import { refuseProtected } from '../../domain/commands/delete.ts';
import { existingMachines } from '../../domain/state/breakfix.ts';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import { parseOneResource } from '../arguments/resources.ts';
import { followAnswer } from '../change/carry-out.ts';
import { replaceMachine } from '../change/replace-machine.ts';
import { askToConfirm } from '../confirm.ts';
import { addFollowFlags, reasonFlag, type FollowFlags, type DataLossFlags, dataLossFlag } from '../flags.ts';
import { forgetCluster } from '../kubeconfig/forget-cluster.ts';
import { planOutputOption, type PlanOutputFlags } from '../output.ts';
import { renderDeletion } from '../render/deletion.ts';
import { renderPlanNotes } from '../render/plan.ts';
import { counted } from '../render/text.ts';
import { canAsk, colorsFor, writeStory } from '../terminal.ts';
import { withTemporal } from '../with-temporal.ts';

type DeleteFlags = FollowFlags & DataLossFlags & PlanOutputFlags & { readonly yes?: true; readonly cluster?: string };

export function register(command: Command): void {
  addFollowFlags(command)
    .description(
      'Deletes a cluster with its machines, network, volumes and secrets. Nothing is drained, and it cannot be undone.\n' +
        'Or deletes one machine: it is drained, removed and replaced with a new one.',
    )
    .argument('<cluster...>', 'cluster NAME or cluster/NAME; machine NAME or machine/NAME')
    .option('-y, --yes', 'do not ask for confirmation')
    .addOption(planOutputOption())
    .option(...dataLossFlag)
    .option(...reasonFlag)
    .option('--cluster <name>', 'the cluster of a machine')
    .action(async (args: readonly string[], flags: DeleteFlags) => {
      const { kind, name } = parseOneResource(args, ['cluster', 'machine']);
      if (kind === 'machine') return void (await replaceMachine(name, flags));
      if (flags.yes !== true && !canAsk()) throw mustConfirm(name);
      await withTemporal(async (session) => {
        const state = await fetchCluster(session, name);
        // A protected cluster gets no question, because the cluster workflow refuses its deletion.
        const mustAsk = flags.yes !== true && refuseProtected(state) === undefined;
        if (mustAsk && !(await confirmDeletion(session, state, flags))) return writeStory(`cluster ${name} was not deleted`);
        const answer = await sendCommand(session, { cluster: name, command: 'delete', request: currentCaller() });
        writeStory(answer.message);
        // Removes the cluster from the user's kubeconfig as soon as the deletion is accepted. A deletion cannot be undone, and with
        // --detach the CLI exits before it finishes.
        await forgetCluster(state);
        return followAnswer(session, { cluster: name, answer }, flags);
      });
    });
}

async function confirmDeletion(session: TemporalSession, state: ClusterState, flags: PlanOutputFlags): Promise<boolean> {
  const { name: cluster, uid } = state.identity;
  const [{ data }, backups] = await Promise.all([
    observeCluster(session, state, { data: true }),
    askBackups(session, 'observeBackups', { cluster, uid }).catch(onlyFor(CliError, ({ message }) => ({ problem: message }))),
  ]);
  const text = renderDeletion({ data, backups, now: Date.now() }, flags);
  writeStory(renderPlanNotes([{ lead: '', text }], colorsFor(process.stderr), flags));
  return askToConfirm(`Delete cluster ${cluster} with its ${counted(existingMachines(state).length, 'Machine')}? It cannot be undone.`);
}

function mustConfirm(name: string): UsageError {
  return new UsageError({
    what: `deleting cluster ${name} cannot be undone, and there is no terminal to confirm it`,
    unchanged: 'nothing was deleted',
    next: [`slipway delete cluster ${name} --yes`],
  });
}
