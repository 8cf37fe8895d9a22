import { loadavg } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { writeSequence } from '../test/e2e/harness/write-sequence.ts';
import { applyGenerated, applyManifest, deleteAtEnd, deleteBySlipway, lastOperation, readState, scaleBySlipway } from './by-slipway.ts';
import { startInstallation } from './installation.ts';
import { describeRun, inRounds, printTable, readFlags, removeOnSignals, writeResults } from './run-bench.ts';
import { compareWithAims, type Growth, type GrowthResults, type ScaleRound } from './scale-results.ts';
import { simulatedManifest } from './simulated-manifest.ts';

/**
 * Measures how long scaling takes on this machine, and for how long writes fail meanwhile.
 *
 *   npm run bench:scale -- --rounds 3 --tries 5 --port 19340 --ui-port 19341
 */
const flags = readFlags({ rounds: 3, tries: 5, port: 19_340, 'ui-port': 19_341 });

removeOnSignals();
await using installation = await startInstallation(flags);

/** Pause between measurements, because Slipway rechecks a control plane after a scale-up before it allows the next scale-up. */
const restMs = 15_000;

/**
 * Creates a cluster with one control plane and one worker, scales the control plane up and down, adds a worker, and deletes the cluster.
 */
async function measureScale(): Promise<ScaleRound> {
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

/** Scales the control plane down while a client writes to the cluster. @throws if an acknowledged write is lost */
async function shrinkUnderWrites(kubeconfig: string, shrink: () => Promise<number>): Promise<Pick<ScaleRound, 'threeToOne' | 'writeGap'>> {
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

/** Simulated clusters for measuring a scale-up: one with 3 Machines, and three with about 300 Machines in total. */
const few = { name: 'bench-few', workers: 2 };
const many = { name: 'bench-many', workers: 98 };
const others = [
  { name: 'bench-other-1', workers: 99 },
  { name: 'bench-other-2', workers: 99 },
];

/** Measures how long adding a worker Machine takes when Slipway manages 3 simulated Machines, and when it manages 300. */
async function measureGrowth(): Promise<GrowthResults> {
  const create = ({ name, workers }: typeof few) =>
    applyManifest(installation, name, simulatedManifest(name, { controlPlanes: 1, workers }));
  await create(few);
  const before = await grow(few, few.workers + 1);
  await deleteBySlipway(installation, few.name);
  for (const cluster of [...others, many]) await create(cluster);
  const machines = [...others, many].reduce((sum, { workers }) => sum + workers + 1, 0);
  const after = await grow(many, machines);
  for (const { name } of [...others, many]) await deleteBySlipway(installation, name);
  return { few: before, many: after };
}

async function grow({ name, workers }: typeof few, machines: number): Promise<Growth> {
  const seconds: number[] = [];
  const scale = (replicas: number) => scaleBySlipway(installation, `machinedeployment/${name}-md-0`, replicas);
  for (let round = 1; round <= flags.tries; round += 1) {
    await scale(workers + 1);
    const { startedAt, endedAt } = lastOperation(await readState(installation.client, name));
    seconds.push((endedAt - startedAt) / 1000);
    await scale(workers);
  }
  return { cluster: workers + 1, machines, seconds };
}

const rounds = await inRounds(flags.rounds, measureScale);
const results = { ...(await describeRun()), rounds, growth: await measureGrowth() };
const rows = compareWithAims(results).map(({ what, aim, value, met }) => [what, aim, value, met ? 'yes' : 'no']);
printTable(['MEDIANS', 'AIM', 'MEASURED', 'MET'], rows);
await writeResults(results, 'scale');
