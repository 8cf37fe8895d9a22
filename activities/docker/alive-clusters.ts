import type Dockerode from 'dockerode';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import type { Store } from '../seams/store.ts';
import { ClusterDeletedError } from '../store/errors.ts';
import { releaseClaims } from './claims.ts';
import type { EngineLimits } from './container-spec.ts';
import { removeOwned } from './delete.ts';

export type DockerDeps = {
  readonly docker: Dockerode;
  /** Store in which subnets and ports are claimed. */
  readonly store: Store;
  /** Name of the provider host on which this engine runs. */
  readonly host: string;
  /** True if the cluster with this UID has been deleted. Nothing may be created for it then. */
  readonly isDeleted: (uid: string) => Promise<boolean>;
};

export type DockerContext = DockerDeps & {
  readonly alive: AliveClusters;
  readonly limitsOf: (cluster: ClusterIdentity, signal: AbortSignal) => Promise<EngineLimits>;
};

type AliveClusters = {
  /**
   * Calls `make` to create a Docker object or claim for a cluster. If the cluster was deleted meanwhile, removes all its objects and
   * claims, even if `make` failed, so that a late activity leaves nothing behind.
   */
  readonly whileAlive: <T>(cluster: ClusterIdentity, make: () => Promise<T>) => Promise<T>;
  /** Removes the cluster's containers, volumes, network and claims. Returns their names. */
  readonly removeAll: (cluster: ClusterIdentity, signal: AbortSignal) => Promise<readonly string[]>;
};

export function createAliveClusters(deps: DockerDeps): AliveClusters {
  const { docker, store, host } = deps;

  async function refuseDeleted(cluster: ClusterIdentity): Promise<void> {
    if (!(await deps.isDeleted(cluster.uid))) return;
    throw new ClusterDeletedError(`cluster ${cluster.name} (UID ${cluster.uid}) has been deleted, so nothing is created for it.`);
  }

  async function removeAll(cluster: ClusterIdentity, signal: AbortSignal): Promise<readonly string[]> {
    const objects = await removeOwned({ docker, cluster, signal });
    const ports = await releaseClaims({ store, kind: 'ports', host }, cluster.uid);
    const subnets = await releaseClaims({ store, kind: 'subnets', host }, cluster.uid);
    return [...objects, ...ports, ...subnets];
  }

  return {
    removeAll,
    async whileAlive(cluster, make) {
      await refuseDeleted(cluster);
      try {
        const made = await make();
        await refuseDeleted(cluster);
        return made;
      } catch (error) {
        if (error instanceof ClusterDeletedError || (await deps.isDeleted(cluster.uid))) {
          await removeAll(cluster, AbortSignal.timeout(60_000));
        }
        throw error;
      }
    },
  };
}
