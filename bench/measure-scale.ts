import { loadavg } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { writeSequence } from '../test/e2e/harness/write-sequence.ts';
import { applyGenerated, deleteAtEnd, scaleBySlipway } from './by-slipway.ts';
import type { Installation } from './installation.ts';
import type { ScaleRound } from './scale-results.ts';

/** Pause between measurements, because a control plane that has just grown is checked again before it may grow further. */
const restMs = 15_000;

/** Creates a cluster of 1 + 1, scales its control plane up and down, adds a worker, and deletes it. */
export async function measureScale(installation: Installation): Promise<ScaleRound> {
  const [load = Number.NaN] = loadavg();
  const name = 'bench-scale';
  const kubeconfig = join(installation.root, `${name}.kubeconfig`);
  const scale = async (owner: string, replicas: number): Promise<number> => {
    await delay(restMs);
    return scaleBySlipway(installation, owner, replicas);
  };
  await using _cluster = deleteAtEnd(installation, name);
  await applyGenerated(installation, name, { controlPlanes: 1, workers: 1 });
  await installation.slipway('get', 'kubeconfig', name, '-f', kubeconfig);
  const controlPlane = `kubeadmcontrolplane/${name}-control-plane`;
  const oneToThree = await scale(controlPlane, 3);
  const threeToFive = await scale(controlPlane, 5);
  const fiveToThree = await scale(controlPlane, 3);
  const { threeToOne, writeGap } = await shrinkUnderWrites(kubeconfig, () => scale(controlPlane, 1));
  const workerJoin = await scale(`machinedeployment/${name}-md-0`, 2);
  return { oneToThree, threeToFive, fiveToThree, threeToOne, workerJoin, writeGap, load };
}

/** @throws if an acknowledged write is lost, because then no measured time counts */
async function shrinkUnderWrites(
  kubeconfig: string,
  shrink: () => Promise<number>,
): Promise<{ readonly threeToOne: number; readonly writeGap: number }> {
  const writer = writeSequence(kubeconfig);
  try {
    const threeToOne = await shrink();
    const writeGap = writer.longestGapMs() / 1000;
    const { lost } = await writer.stop();
    if (lost.length > 0) throw new Error(`acknowledged writes are lost: ${lost.join(', ')}`);
    return { threeToOne, writeGap };
  } finally {
    writer.abort();
  }
}
