import { loadavg } from 'node:os';
import type { Client } from '@temporalio/client';
import { releaseBefore } from '../api/kubernetes-releases.mjs';
import { versions } from '../api/versions.mjs';
import { clusterWorkflowId } from '../workflows/contracts/messages.ts';
import { applyGenerated, applyManifest, deleteAtEnd, lastOperation, readState } from './by-slipway.ts';
import { startInstallation, type Installation } from './installation.ts';
import { coveredMs, type Interval } from './intervals.ts';
import { activitiesOf, timersOf } from './read-spans.ts';
import { summarizeRollouts, type Replaced, type RolloutRound, type SimulatedRollout } from './rollout-results.ts';
import { describeRun, inRounds, printTable, readFlags, removeOnSignals, say, writeResults } from './run-bench.ts';
import { simulatedManifest } from './simulated-manifest.ts';
import { parseSize, type Size } from './size.ts';

/**
 * Measures how long it takes to replace Machines on this machine, and how much of that is Slipway's own time. With
 * --rounds 0, only simulated Machines are replaced.
 *
 *   npm run bench:rollout -- --rounds 3 --size 3+2 --port 19350 --ui-port 19351
 */
const flags = readFlags({ rounds: 3, size: '3+2', port: 19_350, 'ui-port': 19_351 });
const size = parseSize(flags.size);
if (size.workers === 0) throw new RangeError(`--size takes at least one worker, not ${flags.size}: there would be none to replace`);

/** Replaces the control-plane Machines and then the worker Machines without changing their version or image. */
async function restartAll(
  { slipway, client }: Installation,
  name: string,
  { controlPlanes, workers }: Size,
): Promise<Omit<RolloutRound, 'load'>> {
  await slipway('rollout', 'restart', `kubeadmcontrolplane/${name}-control-plane`, '--yes');
  const controlPlane = await readRollout(client, name, controlPlanes);
  await slipway('rollout', 'restart', `machinedeployment/${name}-md-0`, '--yes');
  return { controlPlane, workers: await readRollout(client, name, workers) };
}

/** Creates a cluster on this Docker engine, replaces its control plane and then its workers, and deletes it. */
async function measureRollout(installation: Installation): Promise<RolloutRound> {
  const [load = Number.NaN] = loadavg();
  const name = 'bench-rollout';
  await using _cluster = deleteAtEnd(installation, name);
  await applyGenerated(installation, name, size);
  return { ...(await restartAll(installation, name, size)), load };
}

/** Replaces a hundred simulated Machines that start instantly, so that only Slipway's own time is measured. */
async function measureSimulatedRollout(installation: Installation): Promise<SimulatedRollout> {
  const [name, maxSurge] = ['bench-hundred', '10%'];
  const hundred: Size = { controlPlanes: 3, workers: 97 };
  await using _cluster = deleteAtEnd(installation, name);
  await applyManifest(installation, name, simulatedManifest(name, hundred, { maxSurge }));
  return { ...(await restartAll(installation, name, hundred)), maxSurge };
}

/** Simulated startup times in seconds: ten times those of real containers on two idle cores, because the simulator runs at 10x speed. */
const asContainers = { vm: 30, etcd: 40, apiServer: 80, node: 40 };

/**
 * Measures a minor-version upgrade of simulated Machines that start as slowly as real containers. Simulated Machines use no CPU, so even on
 * a busy host the result shows how long steps wait for each other.
 */
async function measureSimulatedUpgrade(installation: Installation): Promise<Replaced> {
  const name = 'bench-upgrade';
  await using _cluster = deleteAtEnd(installation, name);
  for (const version of [releaseBefore, versions.kubernetes]) {
    await applyManifest(installation, name, simulatedManifest(name, size, { version, startup: asContainers }));
  }
  return await readRollout(installation.client, name, size.controlPlanes + size.workers);
}

/** Returns the duration of the cluster's last operation, from the histories of all its workflows. */
async function readRollout(client: Client, cluster: string, machines: number): Promise<Replaced> {
  const entity = clusterWorkflowId(cluster);
  const { startedAt, endedAt } = lastOperation(await readState(client, cluster));
  const activities: Interval[] = [];
  const steps: Interval[] = [];
  const timers: Interval[] = [];
  for await (const { workflowId, runId, startTime, closeTime } of client.workflow.list()) {
    const isEntity = workflowId === entity;
    if (!isEntity && !workflowId.startsWith(`${entity}/`)) continue;
    if (closeTime !== undefined && closeTime.getTime() < startedAt) continue;
    const { events } = await client.workflow.getHandle(workflowId, runId).fetchHistory();
    activities.push(...activitiesOf(events ?? []));
    if (isEntity) timers.push(...timersOf(events ?? []));
    else steps.push({ startedAt: startTime.getTime(), endedAt: closeTime?.getTime() ?? endedAt });
  }
  const window = { startedAt, endedAt };
  const ms = endedAt - startedAt;
  const underWay = coveredMs([...activities, ...steps], window);
  return {
    machines,
    ms,
    outsideMs: ms - coveredMs(activities, window),
    heldMs: coveredMs([...activities, ...steps, ...timers], window) - underWay,
  };
}

async function measureRollouts(): Promise<void> {
  await using installation = await startInstallation(flags);
  const rounds = await inRounds(flags.rounds, () => measureRollout(installation));
  const upgrade = await measureSimulatedUpgrade(installation);
  say(`simulated upgrade: ${JSON.stringify(upgrade)}`);
  const results = { ...(await describeRun()), rounds, upgrade, simulated: await measureSimulatedRollout(installation) };
  const rows = summarizeRollouts(results).map(({ what, aim, value, met }) => [what, aim, value, met]);
  printTable(['MEDIANS', 'AIM', 'MEASURED', 'MET'], rows);
  await writeResults(results, 'rollout');
}

removeOnSignals();
await measureRollouts();
