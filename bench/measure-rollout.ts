import { loadavg } from 'node:os';
import { releaseBefore } from '../api/kubernetes-releases.mjs';
import { versions } from '../node-image/versions.mjs';
import { applyGenerated, applyManifest, deleteAtEnd, lastOperation, readState } from './by-slipway.ts';
import type { Installation } from './installation.ts';
import type { Replaced, RolloutRound, SimulatedRollout } from './rollout-results.ts';
import { simulatedManifest } from './simulated-manifest.ts';
import type { Size } from './size.ts';
import type { Client } from '@temporalio/client';
import { clusterWorkflowId } from '../workflows/contracts/messages.ts';
import { coveredMs, type Interval } from './intervals.ts';
import { activitiesOf, timersOf } from './read-spans.ts';

/** Replaces all Machines of an owner with equal ones, without a new version or image. */
async function restart({ slipway, client }: Installation, cluster: string, owner: string, machines: number): Promise<Replaced> {
  await slipway('rollout', 'restart', owner, '--yes');
  return readRollout(client, cluster, machines);
}

async function restartAll(
  installation: Installation,
  name: string,
  { controlPlanes, workers }: Size,
): Promise<{ readonly controlPlane: Replaced; readonly workers: Replaced }> {
  const controlPlane = await restart(installation, name, `kubeadmcontrolplane/${name}-control-plane`, controlPlanes);
  return { controlPlane, workers: await restart(installation, name, `machinedeployment/${name}-md-0`, workers) };
}

/** Creates a cluster on this Docker engine, replaces its control plane and then its workers, and deletes it. */
export async function measureRollout(installation: Installation, size: Size): Promise<RolloutRound> {
  const [load = Number.NaN] = loadavg();
  const name = 'bench-rollout';
  await using _cluster = deleteAtEnd(installation, name);
  await applyGenerated(installation, name, size, versions.kubernetes);
  return { ...(await restartAll(installation, name, size)), load };
}

/**
 * Returns the seconds that the upgrade of a new cluster in Docker takes. It uses only commands, so that the installation
 * may be of any release.
 */
export async function measureUpgrade(
  installation: Installation,
  size: Size,
  { from, to }: { readonly from: string; readonly to: string },
): Promise<number> {
  const name = 'bench-upgrade';
  await using _cluster = deleteAtEnd(installation, name);
  await applyGenerated(installation, name, size, from);
  return await applyGenerated(installation, name, size, to);
}

/** Replaces a hundred simulated Machines without startup times, so that only Slipway's own time is measured. */
export async function measureSimulatedRollout(installation: Installation): Promise<SimulatedRollout> {
  const [name, maxSurge] = ['bench-hundred', '10%'];
  const size: Size = { controlPlanes: 3, workers: 97 };
  await using _cluster = deleteAtEnd(installation, name);
  await applyManifest(installation, name, simulatedManifest(name, size, { maxSurge }));
  return { ...(await restartAll(installation, name, size)), maxSurge };
}

/** Startup times of containers on two idle cores, multiplied by ten because the simulator's clock runs ten times as fast. */
const asContainers = { vm: 30, etcd: 40, apiServer: 80, node: 40 };

/**
 * Upgrades simulated Machines with the startup times of containers by one minor version. They need no CPU time, so the
 * result shows how long steps wait for each other, even on a busy host.
 */
export async function measureSimulatedUpgrade(installation: Installation, size: Size): Promise<Replaced> {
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
