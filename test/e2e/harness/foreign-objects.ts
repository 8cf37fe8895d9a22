import { randomUUID } from 'node:crypto';
import { haproxyImage } from '../../../api/versions.mjs';
import { docker, listObjects, removeObjects } from './docker.ts';

/** Docker label that names the test which created an object. Slipway ignores this label. */
const ownerLabel = 'slipway-e2e-bystander-of';

/**
 * Creates Docker objects that Slipway must never touch: those of a same-named cluster in another installation, and a container with a
 * similar name that Slipway did not create.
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

/** Returns the state of the Docker objects that Slipway must not touch, so that tests can detect a removal or a restart. */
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
