import { randomUUID } from 'node:crypto';
import { haproxyImage } from '../../../node-image/versions.mjs';
import { docker, listObjects, removeObjects } from './docker.ts';

/** Docker label that names the test which created an object. Slipway ignores this label. */
const ownerLabel = 'slipway-e2e-bystander-of';

/**
 * Creates objects that Slipway must never touch: another installation's container, network and volume for a cluster of
 * the same name, and a container created by hand with a similar name.
 */
export async function makeForeignObjects(storeId: string, cluster: string): Promise<void> {
  const owner = { [ownerLabel]: storeId };
  const labels = {
    ...owner,
    'dev.slipway.installation': randomUUID(),
    'dev.slipway.cluster': cluster,
    'dev.slipway.cluster-uid': randomUUID(),
    'dev.slipway.machine': `${cluster}-control-plane-zzzzz`,
    'dev.slipway.machine-uid': randomUUID(),
    'dev.slipway.role': 'control-plane',
  };
  await docker.createNetwork({ Name: `slipway-${cluster}-other`, Labels: labels });
  const volume = `${cluster}-other`;
  await docker.createVolume({ Name: volume, Labels: labels });
  const run = async (name: string, own: Record<string, string>): Promise<void> => {
    const container = await docker.createContainer({
      name,
      Image: haproxyImage,
      Entrypoint: ['sleep', 'infinity'],
      Labels: own,
      HostConfig: { Mounts: [{ Type: 'volume', Source: volume, Target: '/mnt' }] },
    });
    await container.start();
  };
  await run(`${cluster}-control-plane-zzzzz`, labels);
  await run(`${cluster}-lb-of-hand`, owner);
}

/** Lists the Docker objects that Slipway must not touch, containers with ID, status and start time, so that tests can detect changes. */
export async function describeForeignObjects(storeId: string): Promise<readonly string[]> {
  const { containers, networks, volumes } = await listObjects(`${ownerLabel}=${storeId}`);
  const started = await Promise.all(
    containers.map(async (name) => {
      const { Id, State } = await docker.getContainer(name).inspect();
      return `container ${name} ${Id} ${State.Status} since ${State.StartedAt}`;
    }),
  );
  return [...started, ...networks.map((name) => `network ${name}`), ...volumes.map((name) => `volume ${name}`)];
}

export async function removeForeignObjects(storeId: string): Promise<void> {
  await removeObjects(`${ownerLabel}=${storeId}`);
}
