import { haproxyImage } from '../../api/versions.mjs';
import type { Infrastructure } from '../seams/provider.ts';
import { createDockerAddresses } from './addresses.ts';
import { createAliveClusters, type DockerContext, type DockerDeps } from './alive-clusters.ts';
import { createEngineLimits } from './engine-limits.ts';
import { createDockerImages } from './images.ts';
import { clusterLabels } from './labels.ts';
import { createDockerEndpoint } from './load-balancer.ts';
import { createDockerMachines } from './machines.ts';

/** Provides machines, networks and load balancers with one Docker engine. */
export function createDockerInfrastructure(deps: DockerDeps): Infrastructure {
  const findLimits = createEngineLimits(deps.docker);
  const context: DockerContext = {
    ...deps,
    alive: createAliveClusters(deps),
    limitsOf: (cluster, signal) => findLimits({ image: haproxyImage, labels: clusterLabels(cluster), signal }),
  };
  return {
    machines: createDockerMachines(context),
    endpoint: createDockerEndpoint(context),
    addresses: createDockerAddresses(context),
    images: createDockerImages(deps.docker),
    deleteCluster: async (cluster, signal) => ({ removed: await context.alive.removeAll(cluster, signal) }),
  };
}
