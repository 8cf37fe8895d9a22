import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Client } from '@temporalio/client';
import { type ClusterState, currentOperation } from '../domain/state/cluster-state.ts';
import { versions } from '../api/versions.mjs';
import { clusterQuery, clusterWorkflowId } from '../workflows/contracts/messages.ts';
import type { Installation } from './installation.ts';
import type { Interval } from './intervals.ts';
import type { Size } from './size.ts';

/** Generates and applies a manifest for a Docker cluster, and returns the seconds until the cluster matches it. */
export async function applyGenerated(
  installation: Installation,
  name: string,
  size: Size,
  version: string = versions.kubernetes,
): Promise<number> {
  const counts = ['--control-plane-machine-count', String(size.controlPlanes), '--worker-machine-count', String(size.workers)];
  const { output } = await installation.slipway('generate', 'cluster', name, '--kubernetes-version', version, ...counts);
  return applyManifest(installation, name, output);
}

/** Applies a manifest, and returns the seconds until the cluster matches it. */
export async function applyManifest({ slipway, root }: Installation, name: string, manifest: string): Promise<number> {
  const file = join(root, `${name}.yaml`);
  await writeFile(file, manifest);
  return (await slipway('apply', '-f', file, '--yes', '--on-failure', 'block')).seconds;
}

/** Returns the seconds that `slipway scale` takes. */
export async function scaleBySlipway({ slipway }: Installation, owner: string, replicas: number): Promise<number> {
  return (await slipway('scale', owner, '--replicas', String(replicas), '--yes')).seconds;
}

/** Returns the seconds that `slipway delete` takes. */
export async function deleteBySlipway({ slipway }: Installation, name: string): Promise<number> {
  return (await slipway('delete', 'cluster', name, '--yes')).seconds;
}

/** Deletes the cluster at the end of an `await using`, also after an error. */
export function deleteAtEnd(installation: Installation, name: string): AsyncDisposable {
  return { [Symbol.asyncDispose]: async () => void (await deleteBySlipway(installation, name)) };
}

export function readState(client: Client, name: string): Promise<ClusterState> {
  return client.workflow.getHandle(clusterWorkflowId(name)).query(clusterQuery);
}

/** Returns start and end of the cluster's last operation. @throws unless it has succeeded */
export function lastOperation(state: ClusterState): Interval {
  const { phase, startedAt, endedAt } = currentOperation(state) ?? {};
  if (phase !== 'Succeeded' || startedAt === undefined || endedAt === undefined) {
    throw new Error(`${state.identity.name}: its operation is ${phase}`);
  }
  return { startedAt, endedAt };
}
