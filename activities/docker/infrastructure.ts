import type Dockerode from 'dockerode';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import { haproxyImage } from '../../node-image/versions.mjs';
import type { Endpoint } from '../seams/endpoint.ts';
import type { Images } from '../seams/images.ts';
import type { Infrastructure } from '../seams/provider.ts';
import type { Store } from '../seams/store.ts';
import { createDockerAddresses } from './addresses.ts';
import { createAliveClusters, type AliveClusters } from './alive-clusters.ts';
import { carryImages } from './carry-images.ts';
import { checkLoadBalancerImage, checkMachineImage } from './check-images.ts';
import type { EngineLimits } from './container-spec.ts';
import { createEngineLimits } from './engine-limits.ts';
import { clusterLabels } from './labels.ts';
import { ensureLoadBalancerContainer, listLoadBalancerBackends, setLoadBalancerBackends } from './load-balancer.ts';
import { loadImages } from './load-images.ts';
import { createDockerMachines } from './machines.ts';
import { ensureClusterNetwork } from './network.ts';

/** Provides machines, networks and load balancers with one Docker engine. */
export function createDockerInfrastructure(deps: {
  readonly docker: Dockerode;
  /** Store in which subnets and ports are claimed. */
  readonly store: Store;
  /** Name of the provider host on which this engine runs. */
  readonly host: string;
  /** True if the cluster with this UID has been deleted. Nothing may be created for it then. */
  readonly isDeleted: (uid: string) => Promise<boolean>;
}): Infrastructure {
  const { docker, store, host } = deps;
  const alive = createAliveClusters(deps);
  const findLimits = createEngineLimits(docker);
  const limitsOf = (cluster: ClusterIdentity, signal: AbortSignal): Promise<EngineLimits> =>
    findLimits({ image: haproxyImage, labels: clusterLabels(cluster), signal });
  return {
    machines: createDockerMachines({ docker, store, host, alive, limitsOf }),
    endpoint: createDockerEndpoint({ docker, alive }),
    addresses: createDockerAddresses({ docker, store, host, alive, limitsOf }),
    images: createDockerImages(docker),
    deleteCluster: async (cluster, signal) => ({ removed: await alive.removeAll(cluster, signal) }),
  };
}

/**
 * Runs each cluster's load balancer as a HAProxy container in the cluster's network, with a port on the host's
 * 127.0.0.1.
 */
function createDockerEndpoint({ docker, alive }: { readonly docker: Dockerode; readonly alive: AliveClusters }): Endpoint {
  return {
    async ensure(request, signal) {
      await alive.whileAlive(request.cluster, async () => {
        await ensureClusterNetwork(docker, request, signal);
        await ensureLoadBalancerContainer({ docker, scope: request, apiServerPort: request.apiServerPort, image: haproxyImage, signal });
      });
    },
    async setBackends(scope, backends, signal) {
      await setLoadBalancerBackends({ docker, scope, backends, signal });
    },
    async listBackends(scope, signal) {
      return listLoadBalancerBackends(docker, scope, signal);
    },
  };
}

/** Checks images of the engine, and loads container images into the containerd of each Machine. */
function createDockerImages(docker: Dockerode): Images {
  return {
    async check({ version, infrastructure }) {
      await checkMachineImage(docker, { version, ...infrastructure });
      await checkLoadBalancerImage(docker, haproxyImage);
    },
    async load({ machine, machineUid, cluster, images }, signal) {
      await loadImages({ docker, cluster, machine, machineUid, images, signal });
    },
    async carry({ cluster, from, to, repositories }, signal) {
      return carryImages({ docker, cluster, from, to, repositories, signal });
    },
  };
}
