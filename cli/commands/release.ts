import { existsSync } from 'node:fs';
import type { Command } from 'commander';
import { currentCaller } from '../../client/actor.ts';
import { sendCommand } from '../../client/change/send-command.ts';
import { ConflictError, NotSupportedError } from '../../client/errors.ts';
import { fetchCluster } from '../../client/temporal/clusters.ts';
import { runWorkflow } from '../../client/temporal/run-workflow.ts';
import type { TemporalSession } from '../../client/temporal/session.ts';
import { releaseCluster } from '../../domain/commands/release.ts';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import { clusterWorkflowId } from '../../workflows/contracts/messages.ts';
import { parseNameOf } from '../arguments/resources.ts';
import { followAnswer } from '../change/carry-out.ts';
import { confirmOrRefuse } from '../confirm.ts';
import { addFollowFlags, reasonFlag, type FollowFlags } from '../flags.ts';
import { fetchGrantedKubeconfig } from '../kubeconfig/get-kubeconfig.ts';
import { keepOutOfGit } from '../keep-out-of-git.ts';
import { refuseOverwrite, writePrivateFile } from '../kubeconfig/private-file.ts';
import { entryName } from '../kubeconfig/remove.ts';
import { isKubeconfigOf, releasedNote } from '../kubeconfig/renewable.ts';
import { outputOption, writeValue, type OutputFlags } from '../output.ts';
import { renderPlanNotes } from '../render/plan.ts';
import { colorsFor, writeData, writeStory } from '../terminal.ts';
import { withTemporal } from '../with-temporal.ts';

type ReleaseFlags = FollowFlags & OutputFlags & { readonly filename?: string; readonly yes?: true; readonly dryRun?: true };

const unchanged = 'nothing was changed';

export function register(command: Command): void {
  addFollowFlags(command)
    .description(
      "Ends Slipway's management of a cluster on hosts, and leaves it running as a plain kubeadm cluster. Lists what you have to do\n" +
        "from then on, and writes an administrator's kubeconfig. Slipway forgets the cluster's keys and hosts, and keeps its backups.",
    )
    .argument('<cluster...>', 'cluster NAME or cluster/NAME')
    .option('-f, --filename <file>', 'write the kubeconfig to this file (default: NAME.kubeconfig)')
    .option('-y, --yes', 'do not ask for confirmation')
    .option('--dry-run', 'only show the plan')
    .addOption(outputOption())
    .option(...reasonFlag)
    .action(async (args: readonly string[], flags: ReleaseFlags) => {
      const name = parseNameOf('cluster', args);
      await withTemporal((session) => release(session, name, flags));
    });
}

async function release(session: TemporalSession, cluster: string, flags: ReleaseFlags): Promise<void> {
  const state = await fetchCluster(session, cluster);
  const request = { ...currentCaller(), seenRevision: state.revision };
  const decision = releaseCluster(state, request, Date.now());
  if (decision.action === 'refuse') {
    const facts = { what: decision.reasons.join('\n'), unchanged };
    throw decision.refusal === 'ChangeNotSupported' ? new NotSupportedError(facts) : new ConflictError(facts);
  }
  // A release that has begun may have forgotten the keys. The command that began it has written the kubeconfig.
  const kubeconfig = decision.answer.result === 'started' ? (flags.filename ?? `${cluster}.kubeconfig`) : undefined;
  // An interrupted command may have written the file already.
  const isOwn = (text: string): boolean =>
    isKubeconfigOf((entry) => entry === entryName(cluster))(text.includes(state.identity.uid) ? text.replace(releasedNote, '') : text);
  if (kubeconfig !== undefined) refuseOverwrite(kubeconfig, isOwn);
  await showPlan(session, state, kubeconfig, flags);
  if (flags.dryRun === true) return;
  if (kubeconfig !== undefined) {
    const [question, what] = [`Release cluster ${cluster}?`, `releasing cluster ${cluster} makes Slipway forget its keys`];
    if (!(await confirmOrRefuse({ yes: flags.yes, question, what }))) return writeStory(`cluster ${cluster} was not released`);
    await keepOutOfGit(kubeconfig);
    writePrivateFile(kubeconfig, releasedNote + (await fetchGrantedKubeconfig(session, state)));
    writeStory(`wrote ${kubeconfig} (mode 0600)`);
  }
  const answer = await sendCommand(session, { cluster, command: 'release', request });
  writeStory(answer.message);
  await followAnswer(session, { cluster, answer }, flags);
}

async function showPlan(
  session: TemporalSession,
  { identity }: ClusterState,
  file: string | undefined,
  flags: ReleaseFlags,
): Promise<void> {
  const { name } = identity;
  const idPrefix = `${clusterWorkflowId(name)}/plan`;
  const plan = await runWorkflow(session, { type: 'planClusterRelease', idPrefix, input: { cluster: identity }, unchanged });
  if (flags.output !== 'table') {
    return writeValue({ kind: 'ClusterRelease', cluster: name, kubeconfig: file ?? null, ...plan }, flags.output);
  }
  const hosts = plan.hosts.map((host) => (host.name === host.address ? host.name : `${host.name} (${host.address})`));
  const lines = [
    `Cluster ${name} keeps running, and nothing restarts. Slipway removes the cluster's SSH key from its hosts, and forgets its keys.`,
    ...(hosts.length === 0 ? [] : [`These hosts leave the inventory: ${hosts.join(', ')}.`]),
    ...(file === undefined ? [] : [`An administrator's kubeconfig ${existsSync(file) ? 'replaces' : 'is written to'} ${file}.`]),
    'From then on, this is yours to do:',
  ];
  const notes = [...lines.map((text) => ({ lead: '', text })), ...plan.duties.map(({ text }) => ({ lead: '  - ', text }))];
  writeData(renderPlanNotes(notes, colorsFor(process.stdout), flags));
}
