import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { clusterWorkflowId } from '../../workflows/contracts/messages.ts';
import { colorsFor, writeStory, writeWarning } from '../terminal.ts';
import { currentActor } from '../../client/actor.ts';
import { runWorkflow } from '../../client/temporal/run-workflow.ts';
import { sealSecrets } from '../../client/change/seal-secrets.ts';
import { withTemporal } from '../with-temporal.ts';
import { exitCodeOf } from '../exit-codes.ts';

/** Rehearses a manifest on its cluster's data. Writes to stderr, because the plan on stdout may be JSON. */
export async function rehearse(desired: DesiredCluster): Promise<void> {
  const facts = { where: `cluster ${desired.name}`, unchanged: 'the cluster was not touched' };
  writeStory(`rehearsing on a backup of cluster ${desired.name}`);
  const rehearsal = await withTemporal(async (session) => {
    const input = { desired: await sealSecrets(session, desired), actor: currentActor() };
    const idPrefix = `${clusterWorkflowId(desired.name)}/rehearsal`;
    return runWorkflow(session, { type: 'rehearseManifest', idPrefix, input, timeoutMs: 12 * 3_600_000, ...facts });
  });
  if ('notPossible' in rehearsal) {
    // The other clusters of a fleet are still rehearsed.
    process.exitCode = exitCodeOf('partial');
    return writeWarning(`cluster ${desired.name} is not rehearsed, because ${rehearsal.notPossible}`);
  }
  for (const line of rehearsal.unread) writeWarning(line);
  writeStory(
    `${colorsFor(process.stderr).green('✓')} etcd and the API server of ${rehearsal.version} start, and read ${rehearsal.objects} objects`,
  );
  writeStory('  This proves nothing about controllers, kubelets, webhooks, logins, add-ons or workloads.');
}
