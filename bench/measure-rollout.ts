import { readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { loadavg } from 'node:os';
import { join } from 'node:path';
import { parseAllDocuments } from 'yaml';
import { releaseBefore } from '../api/kubernetes-releases.mjs';
import { versions } from '../node-image/versions.mjs';
import type { Installation } from './installation.ts';
import { readRollout } from './read-rollout.ts';
import type { Replaced, RolloutRound, SimulatedRollout } from './rollout-results.ts';
import type { Size } from './size.ts';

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

/** Applies a generated manifest of Machines in Docker, and returns the seconds until they match it. */
async function applyGenerated({ slipway, root }: Installation, name: string, size: Size, version: string): Promise<number> {
  const manifest = join(root, `${name}.yaml`);
  const counts = ['--control-plane-machine-count', String(size.controlPlanes), '--worker-machine-count', String(size.workers)];
  await writeFile(manifest, (await slipway('generate', 'cluster', name, '--kubernetes-version', version, ...counts)).output);
  return (await slipway('apply', '-f', manifest, '--yes', '--on-failure', 'block')).seconds;
}

/** Creates a cluster on this Docker engine, replaces its control plane and then its workers, and deletes it. */
export async function measureRollout(installation: Installation, size: Size): Promise<RolloutRound> {
  const [load = Number.NaN] = loadavg();
  const name = 'bench-rollout';
  try {
    await applyGenerated(installation, name, size, versions.kubernetes);
    return { ...(await restartAll(installation, name, size)), load };
  } finally {
    await installation.slipway('delete', 'cluster', name, '--yes');
  }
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
  try {
    await applyGenerated(installation, name, size, from);
    return await applyGenerated(installation, name, size, to);
  } finally {
    await installation.slipway('delete', 'cluster', name, '--yes');
  }
}

const example = readFileSync(new URL('../examples/in-memory.yaml', import.meta.url), 'utf8');

type Simulated = {
  readonly name: string;
  readonly size: Size;
  readonly version: string;
  /** Seconds of simulated time until each part of a Machine has started. A part that is left out takes no time. */
  readonly startup?: Readonly<Partial<Record<'vm' | 'node' | 'apiServer' | 'etcd', number>>>;
  /** maxSurge of the workers. */
  readonly maxSurge?: string;
};

/** Applies a manifest of simulated Machines, and waits until they match it. */
async function applySimulated({ slipway, root }: Installation, cluster: Simulated): Promise<void> {
  const { name, size, version, startup = {}, maxSurge = 1 } = cluster;
  const documents = parseAllDocuments(example.replaceAll('in-memory', name));
  if (!Array.isArray(documents)) throw new Error('the example is empty');
  const parts = Object.entries(startup).map(([part, seconds]) => [part, { provisioning: { startupDuration: `${seconds}s` } }]);
  for (const document of documents) {
    const kind = document.get('kind');
    if (kind === 'KubeadmControlPlane') {
      document.setIn(['spec', 'replicas'], size.controlPlanes);
      document.setIn(['spec', 'version'], version);
    }
    if (kind === 'MachineDeployment') {
      document.setIn(['spec', 'replicas'], size.workers);
      document.setIn(['spec', 'template', 'spec', 'version'], version);
      document.setIn(
        ['spec', 'rollout'],
        document.createNode({ strategy: { type: 'RollingUpdate', rollingUpdate: { maxSurge, maxUnavailable: 0 } } }),
      );
    }
    if (kind === 'DevMachineTemplate') {
      document.setIn(['spec', 'template', 'spec', 'backend', 'inMemory'], document.createNode(Object.fromEntries(parts)));
    }
  }
  const manifest = join(root, `${name}.yaml`);
  await writeFile(manifest, documents.map(String).join('---\n'));
  await slipway('apply', '-f', manifest, '--yes', '--on-failure', 'block');
}

/** Replaces a hundred simulated Machines without startup times, so that only Slipway's own time is measured. */
export async function measureSimulatedRollout(installation: Installation): Promise<SimulatedRollout> {
  const [name, maxSurge] = ['bench-hundred', '10%'];
  const size: Size = { controlPlanes: 3, workers: 97 };
  await applySimulated(installation, { name, size, maxSurge, version: versions.kubernetes });
  const replaced = await restartAll(installation, name, size);
  await installation.slipway('delete', 'cluster', name, '--yes');
  return { ...replaced, maxSurge };
}

/** Startup times of containers on two idle cores, multiplied by ten because the simulator's clock runs ten times as fast. */
const asContainers = { vm: 30, etcd: 40, apiServer: 80, node: 40 };

/**
 * Upgrades simulated Machines with the startup times of containers by one minor version. They need no CPU time, so the
 * result shows how long steps wait for each other, even on a busy host.
 */
export async function measureSimulatedUpgrade(installation: Installation, size: Size): Promise<Replaced> {
  const cluster = { name: 'bench-upgrade', size, startup: asContainers };
  await applySimulated(installation, { ...cluster, version: releaseBefore });
  await applySimulated(installation, { ...cluster, version: versions.kubernetes });
  const replaced = await readRollout(installation.client, cluster.name, size.controlPlanes + size.workers);
  await installation.slipway('delete', 'cluster', cluster.name, '--yes');
  return replaced;
}
