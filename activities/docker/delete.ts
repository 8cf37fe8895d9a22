import type Dockerode from 'dockerode';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import { callEngine, repeatUntil, unlessStatus } from './engine.ts';
import { listContainers, removeContainer } from './ensure-container.ts';
import { ownedBy } from './labels.ts';

/** Timeout for removing all Docker objects of a cluster or Machine. Removing 100 Machines takes about a minute on two cores. */
const timeoutMs = 5 * 60_000;

export type Removal = {
  readonly docker: Dockerode;
  readonly cluster: ClusterIdentity;
  /** The Machine to remove. If undefined, removes the whole cluster with its network. */
  readonly machineUid?: string;
  readonly signal: AbortSignal;
};

/**
 * Removes everything with the labels of this cluster, or of one of its Machines. Repeats until the engine lists nothing
 * more, because a late attempt may have created something meanwhile.
 * @returns names of what it removed, "container demo-cp-x2f9"
 */
export async function removeOwned(removal: Removal): Promise<readonly string[]> {
  const removed = new Set<string>();
  const what = `remove ${removal.machineUid === undefined ? `cluster ${removal.cluster.name}` : `Machine ${removal.machineUid}`}`;
  await repeatUntil({ what, timeoutMs, signal: removal.signal }, async () => {
    const containers = await removeContainers(removal);
    // Docker removes a network only if no container is attached, and a volume only if no container uses it.
    const rest = [...(await removeVolumes(removal)), ...(removal.machineUid === undefined ? await removeNetworks(removal) : [])];
    for (const name of [...containers, ...rest]) removed.add(name);
    return containers.length + rest.length === 0;
  });
  return [...removed].sort();
}

/** Asks Docker to remove the containers of the cluster or Machine, and returns their names. The caller checks that they are gone. */
async function removeContainers({ docker, cluster, machineUid, signal }: Removal): Promise<readonly string[]> {
  const containers = await listContainers(docker, ownedBy(cluster, machineUid), signal);
  await Promise.all(containers.map((container) => removeContainer(docker.getContainer(container.Id), nameOf(container), signal)));
  return containers.map((container) => `container ${nameOf(container)}`);
}

async function removeVolumes({ docker, cluster, machineUid, signal }: Removal): Promise<readonly string[]> {
  const filters = ownedBy(cluster, machineUid);
  const { Volumes } = await callEngine('list volumes', signal, (options) => docker.listVolumes({ filters, ...options }));
  // Docker answers null instead of an empty list if there are no volumes.
  const volumes = Volumes ?? [];
  const remove = (name: string) => callEngine(`remove volume ${name}`, signal, (options) => docker.getVolume(name).remove({ ...options }));
  await Promise.all(volumes.map(({ Name }) => unlessStatus([404, 409], remove(Name))));
  return volumes.map(({ Name }) => `volume ${Name}`);
}

async function removeNetworks({ docker, cluster, signal }: Removal): Promise<readonly string[]> {
  const networks = await callEngine('list networks', signal, (options) => docker.listNetworks({ filters: ownedBy(cluster), ...options }));
  const remove = ({ Id, Name }: Dockerode.NetworkInspectInfo) =>
    callEngine(`remove network ${Name}`, signal, (options) => docker.getNetwork(Id).remove({ ...options }));
  // HTTP 403 means that a container is still attached to the network. The caller's next pass removes that container first.
  await Promise.all(networks.map((network) => unlessStatus([403, 404, 409], remove(network))));
  return networks.map(({ Name }) => `network ${Name}`);
}

function nameOf(container: Dockerode.ContainerInfo): string {
  return (container.Names[0] ?? container.Id).replace(/^\//, '');
}
