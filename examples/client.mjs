// @ts-check
// Creates the cluster of a manifest, and then gives its first MachineDeployment one more Machine.
// In a project that has the package slipway, after `npx slipway up`:
//
//   node client.mjs in-memory.yaml
import { readFile } from 'node:fs/promises';
import { connect } from 'slipway';

const slipway = await connect();
try {
  const applied = await slipway.apply(await readFile(process.argv[2] ?? 'cluster.yaml', 'utf8'), { reason: 'an example' });
  const created = await slipway.follow(applied);
  if (created.phase !== 'Succeeded') throw new Error(`${created.id} is ${created.phase}: ${created.evidence?.message}`);

  const { cluster } = applied;
  const [workers] = (await slipway.get(cluster))?.machineDeployments ?? [];
  if (workers === undefined) throw new Error(`cluster ${cluster} has no MachineDeployment`);
  const scaled = await slipway.follow(await slipway.scale({ cluster, machineDeployment: workers.name }, workers.replicas + 1));
  console.log(`${scaled.id} ${scaled.phase}`);
} finally {
  await slipway.close();
}
