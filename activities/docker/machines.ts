import type Dockerode from 'dockerode';
import { z } from 'zod';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import type { Machines, ObservedMachine } from '../seams/machines.ts';
import type { Store } from '../seams/store.ts';
import type { AliveClusters } from './alive-clusters.ts';
import { releaseClaims } from './claims.ts';
import type { EngineLimits } from './container-spec.ts';
import { listMachineContainers } from './containers.ts';
import { removeOwned } from './delete.ts';
import { label } from './labels.ts';
import { ensureMachineContainer } from './machine-container.ts';
import { ensureClusterNetwork } from './network.ts';
import { restartContainer } from './restart-container.ts';

type EndedIn = Pick<ClusterIdentity, 'name' | 'uid'>;

const event = z.object({ Actor: z.object({ Attributes: z.record(z.string(), z.string()) }) });

/** Runs Machines as containers of one Docker engine. */
export function createDockerMachines(deps: {
  readonly docker: Dockerode;
  readonly store: Store;
  readonly host: string;
  readonly alive: AliveClusters;
  readonly limitsOf: (cluster: ClusterIdentity, signal: AbortSignal) => Promise<EngineLimits>;
}): Machines {
  const { docker, store, host, alive, limitsOf } = deps;
  return {
    async ensure(request, signal) {
      return alive.whileAlive(request.cluster, async () => {
        const [limits] = await Promise.all([limitsOf(request.cluster, signal), ensureClusterNetwork(docker, request, signal)]);
        await ensureMachineContainer({ docker, machine: request, limits, signal });
        const { machine, machineUid, role, owner, version, address, sshPort, failureDomain } = request;
        const domain = failureDomain === undefined ? {} : { failureDomain };
        return { machine, machineUid, role, owner, version, address, sshPort, ...domain, state: 'running' } satisfies ObservedMachine;
      });
    },
    async restart({ cluster, machine, machineUid, since }, signal) {
      await restartContainer({ docker, cluster, machine, machineUid, since, signal });
    },
    async delete({ cluster, machine, machineUid, madeAgain }, signal) {
      await removeOwned({ docker, cluster, machineUid, signal });
      // Releases the Machine's SSH port, unless the Machine will be recreated under the same name (`madeAgain`).
      if (madeAgain !== true) await releaseClaims({ store, kind: 'ports', host }, cluster.uid, (claim) => claim.name === machine);
    },
    async list(cluster, signal) {
      return listMachineContainers(docker, cluster, signal);
    },
    ends: (signal) => endedContainers(docker, signal),
  };
}

/**
 * Yields a cluster each time the engine reports that the container of one of its Machines has ended or was removed.
 * Ends when the engine's event stream does.
 */
async function* endedContainers(docker: Dockerode, signal: AbortSignal): AsyncGenerator<EndedIn> {
  // Does not use callEngine, whose timeout would end the stream.
  const stream = await docker.getEvents({
    filters: { type: ['container'], event: ['die', 'destroy'], label: [label.machineUid] },
    abortSignal: signal,
  });
  let line = '';
  for await (const chunk of stream) {
    const [first = '', ...others] = String(chunk).split('\n');
    line += first;
    for (const next of others) {
      const cluster = readCluster(line);
      if (cluster !== undefined) yield cluster;
      line = next;
    }
  }
}

function readCluster(line: string): EndedIn | undefined {
  if (line.trim() === '') return undefined;
  const parsed = event.safeParse(JSON.parse(line));
  const { [label.cluster]: name, [label.clusterUid]: uid } = parsed.data?.Actor.Attributes ?? {};
  return name === undefined || uid === undefined ? undefined : { name, uid };
}
