import { setTimeout as sleep } from 'node:timers/promises';
import { newestRelease, releaseBefore } from '../../api/kubernetes-releases.mjs';
import { providerOf } from '../../api/provider-name.ts';
import { SetupError } from '../../client/errors.ts';
import { localHome } from '../../client/local/home.ts';
import { switchOff } from '../../client/local/simulator.ts';
import { fetchCluster, findCluster } from '../../client/temporal/clusters.ts';
import type { TemporalSession } from '../../client/temporal/session.ts';
import { applyAfterPlan } from '../change/apply-cluster.ts';
import { deleteCluster } from '../change/delete-cluster.ts';
import { parseOrExplain, readManifests } from '../change/manifest-input.ts';
import type { ApplyFlags } from '../flags.ts';
import { runFollowed } from '../follow/run-followed.ts';
import { colorsFor, writeStory } from '../terminal.ts';
import { withTemporal } from '../with-temporal.ts';

export const simulatedCluster = 'demo-simulated';

/** How long the demo waits for the remediation to begin. Two health checks, 20 s apart, confirm that a Machine has stopped. */
const noticedWithinMs = 120_000;

/** Creates the cluster of a manifest of simulated Machines, switches a worker off, follows its remediation, and upgrades the cluster. */
export async function runSimulatedDemo(manifest: string, flags: ApplyFlags): Promise<void> {
  const files = await readManifests({ paths: [manifest] });
  const applyVersion = async (version: string) => {
    const edited = files.map((file) => ({
      ...file,
      text: file.text.replaceAll('in-memory', simulatedCluster).replaceAll(newestRelease, version),
    }));
    return applyAfterPlan((await parseOrExplain(edited)).manifests[0], { ...flags, yes: true }, manifest);
  };
  await withTemporal(async (session) => {
    await deleteEarlierCluster(session);
    writeHeading(`1/3 Creating a simulated cluster of Kubernetes ${releaseBefore}`);
    await applyVersion(releaseBefore);
    writeHeading('2/3 A worker loses its power');
    await runFollowed(session, { cluster: simulatedCluster, operationId: await stopWorker(session), timeoutMs: flags.timeout });
    writeHeading(`3/3 Upgrading to Kubernetes ${newestRelease}`);
    await applyVersion(newestRelease);
  });
}

async function deleteEarlierCluster(session: TemporalSession): Promise<void> {
  const earlier = await findCluster(session, simulatedCluster);
  if (earlier === undefined || providerOf(earlier.desired.controlPlane.infrastructure) !== 'simulator') return;
  writeHeading('Deleting the simulated cluster of the last demo');
  await deleteCluster(session, earlier, { yes: true, skipBackup: true, allowDataLoss: true });
}

/** Switches a worker off, and returns the ID of the operation that remediates it. */
async function stopWorker(session: TemporalSession): Promise<string> {
  const { identity, machines } = await fetchCluster(session, simulatedCluster);
  const machine = machines.find(({ role }) => role === 'worker')?.name ?? '';
  await switchOff(localHome(), { cluster: identity.uid, machine });
  writeStory(`${machine} is off.\nSlipway has not been told, and finds out by its own health checks, within 40 s.`);
  for (const deadline = performance.now() + noticedWithinMs; performance.now() < deadline; await sleep(500)) {
    const [remediation] = (await fetchCluster(session, simulatedCluster)).remediations ?? [];
    if (remediation?.operation === undefined) continue;
    writeStory(`${remediation.signal}: ${remediation.message}`);
    return remediation.operation;
  }
  throw new SetupError({
    what: `no remediation of ${machine} has begun within ${noticedWithinMs / 1000} s`,
    next: ['slipway status', `slipway describe cluster ${simulatedCluster}`],
  });
}

function writeHeading(text: string): void {
  writeStory(`\n${colorsFor(process.stderr).bold(text)}`);
}
