import { applyManifest, deleteBySlipway, lastOperation, readState, scaleBySlipway } from './by-slipway.ts';
import type { Installation } from './installation.ts';
import type { Growth, GrowthResults } from './scale-results.ts';
import { simulatedManifest } from './simulated-manifest.ts';

/** Three clusters of about a hundred Machines each make 300. The last one to be filled, bench-many, grows. */
const few = { name: 'bench-few', workers: 2 };
const many = { name: 'bench-many', workers: 98 };
const others = [
  { name: 'bench-other-1', workers: 99 },
  { name: 'bench-other-2', workers: 99 },
];

/** Measures how long one more worker takes with 3 and with 300 simulated Machines, `tries` times each. */
export async function measureGrowth(installation: Installation, tries: number): Promise<GrowthResults> {
  const create = ({ name, workers }: typeof few) =>
    applyManifest(installation, name, simulatedManifest(name, { controlPlanes: 1, workers }));
  await create(few);
  const before = await grow(installation, { ...few, machines: few.workers + 1, tries });
  await deleteBySlipway(installation, few.name);
  for (const cluster of [...others, many]) await create(cluster);
  const machines = [...others, many].reduce((sum, { workers }) => sum + workers + 1, 0);
  const after = await grow(installation, { ...many, machines, tries });
  for (const { name } of [...others, many]) await deleteBySlipway(installation, name);
  return { few: before, many: after };
}

type Growing = { readonly name: string; readonly workers: number; readonly machines: number; readonly tries: number };

async function grow(installation: Installation, { name, workers, machines, tries }: Growing): Promise<Growth> {
  const seconds: number[] = [];
  const scale = (replicas: number) => scaleBySlipway(installation, `machinedeployment/${name}-md-0`, replicas);
  for (let round = 1; round <= tries; round += 1) {
    await scale(workers + 1);
    const { startedAt, endedAt } = lastOperation(await readState(installation.client, name));
    seconds.push((endedAt - startedAt) / 1000);
    await scale(workers);
  }
  return { cluster: workers + 1, machines, seconds };
}
