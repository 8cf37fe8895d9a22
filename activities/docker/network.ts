import type Dockerode from 'dockerode';
import type { ClusterScope } from '../seams/cluster-scope.ts';
import { callEngine, findInEngine, hasStatus, repeatUntil } from './engine.ts';
import { AllocationError } from './errors.ts';
import { assertOwned, clusterLabels } from './labels.ts';
import { networkName } from './names.ts';

const mtuOption = 'com.docker.network.driver.mtu';

/**
 * Milliseconds to retry creating a Docker network whose name or subnet is in use. A parallel attempt may have just created it, and Docker
 * lists it only a moment later.
 */
const conflictTimeoutMs = 5_000;

/**
 * Creates the cluster's own bridge network if it is missing. Docker assigns fixed addresses only in such networks.
 * @throws OwnedByAnotherError | AllocationError if another network has taken the subnet since it was claimed
 */
export async function ensureClusterNetwork(docker: Dockerode, scope: ClusterScope, signal: AbortSignal): Promise<void> {
  const name = networkName(scope.cluster);
  const end = performance.now() + conflictTimeoutMs;
  await repeatUntil({ what: `create network ${name}`, timeoutMs: 2 * conflictTimeoutMs, signal }, async () => {
    if (await findOwnNetwork(docker, scope, signal)) return true;
    try {
      await createNetwork(docker, scope, signal);
      return true;
    } catch (error) {
      // Docker answers 403 if the subnet is in use, older versions 400 or 500. It answers 409 if the name is in use.
      const isConflict = hasStatus(error, 409) || (hasStatus(error, 400, 403, 500) && /overlap/i.test(String(error)));
      if (!isConflict) throw error;
      if (performance.now() < end) return false;
      throw new AllocationError(
        `network ${name}: its subnet ${scope.allocation.subnet} was free when it was claimed and is in use now. Nothing was created. Find the other network with \`docker network inspect\`, remove it and retry, or delete the cluster and create it again.`,
        { cause: error },
      );
    }
  });
}

async function createNetwork(docker: Dockerode, scope: ClusterScope, signal: AbortSignal): Promise<void> {
  const mtu = await readDefaultMtu(docker, signal);
  const name = networkName(scope.cluster);
  await callEngine(`create network ${name}`, signal, (options) =>
    docker.createNetwork({
      Name: name,
      Driver: 'bridge',
      CheckDuplicate: true,
      Labels: { ...clusterLabels(scope.cluster) },
      Options: mtu === undefined ? {} : { [mtuOption]: mtu },
      IPAM: { Driver: 'default', Config: [{ Subnet: scope.allocation.subnet, Gateway: scope.allocation.gateway }] },
      ...options,
    }),
  );
}

async function findOwnNetwork(docker: Dockerode, scope: ClusterScope, signal: AbortSignal): Promise<boolean> {
  const name = networkName(scope.cluster);
  // The engine's name filter also matches parts of names.
  const networks = await callEngine(`look for network ${name}`, signal, (options) =>
    docker.listNetworks({ filters: { name: [name] }, ...options }),
  );
  const found = networks.filter((network) => network.Name === name);
  for (const network of found) {
    assertOwned({ what: `network ${name}`, labels: network.Labels ?? {}, expected: clusterLabels(scope.cluster) });
  }
  return found.length > 0;
}

/**
 * Returns the MTU of Docker's default bridge. A cluster's network uses the same MTU, because the host's network may require packets below
 * 1500 bytes.
 */
async function readDefaultMtu(docker: Dockerode, signal: AbortSignal): Promise<string | undefined> {
  const bridge = await findInEngine("inspect Docker's default network", signal, () => docker.getNetwork('bridge').inspect());
  return bridge?.Options?.[mtuOption];
}
