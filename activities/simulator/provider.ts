import { z } from 'zod';
import { AdmissionRefusedError } from '../request-errors.ts';
import type { CommandRunner, SshTarget, WaitForSsh } from '../seams/command-runner.ts';
import type { Endpoint } from '../seams/endpoint.ts';
import type { Images } from '../seams/images.ts';
import type { Provider } from '../seams/provider.ts';
import { createSimulatedAddresses } from './addresses.ts';
import { createSimulatedBootstrapper } from './bootstrapper.ts';
import { createSimulatorClient, type SimulatorClient } from './client.ts';
import { NotSimulatedError, SimulatorUnreachableError } from './errors.ts';
import { createSimulatedEtcdMembers } from './etcd-members.ts';
import { createSimulatedEtcdSnapshots } from './etcd-snapshots.ts';
import { createSimulatedMachines } from './machines.ts';
import { createSimulatedNodeMaintenance } from './node-maintenance.ts';
import { createSimulatedWorkloadCluster } from './workload-cluster.ts';

const nothing = z.null();

const backends = z.array(
  z.object({ name: z.string(), address: z.string(), port: z.number(), state: z.enum(['up', 'down', 'maintenance']) }),
);

const answers = z.object({});

/** Provides machines, load balancer, etcd and Kubernetes through the simulator. */
export function createSimulatorProvider(deps: { readonly accessFile: string; readonly host: string }): Provider {
  const client = createSimulatorClient({ accessFile: deps.accessFile });
  return {
    machines: createSimulatedMachines(client),
    endpoint: createSimulatedEndpoint(client),
    addresses: createSimulatedAddresses({ client, host: deps.host }),
    images: createSimulatedImages(client),
    deleteCluster: ({ uid }, signal) =>
      client.call('deleteCluster', { cluster: uid }, { signal, answer: z.object({ removed: z.array(z.string()) }) }),
    runner: createSimulatedCommandRunner(),
    waitForSsh: createSimulatedWaitForSsh(client),
    bootstrapper: createSimulatedBootstrapper(client),
    members: createSimulatedEtcdMembers(client),
    snapshots: createSimulatedEtcdSnapshots(client),
    workload: createSimulatedWorkloadCluster(client),
    maintenance: createSimulatedNodeMaintenance(client),
    close: async () => client.close(),
  };
}

/** Refuses every command, because simulated Machines have no shell. */
function createSimulatedCommandRunner(): CommandRunner {
  return {
    run: async (target) => refuse(target),
    stream: async (target) => refuse(target),
    send: async (target) => refuse(target),
    runDurable: async (target) => refuse(target),
    writeFiles: async (target) => refuse(target),
    forget: () => undefined,
    close: async () => undefined,
  };
}

function createSimulatedWaitForSsh(client: SimulatorClient): WaitForSsh {
  return async (target, { signal, timeoutMs, onProgress }) => {
    const request = (waitMs: number) => ({ cluster: target.clusterUid, machine: target.machine, waitMs });
    const limited = AbortSignal.any([signal, AbortSignal.timeout(timeoutMs)]);
    await client.waitFor('waitForSsh', request, { signal: limited, done: answers, onProgress });
  };
}

function refuse(target: SshTarget): never {
  throw new NotSimulatedError(target.machine, 'a simulated Machine has no shell, journal or files');
}

/** Controls the simulated load balancer. */
function createSimulatedEndpoint(client: SimulatorClient): Endpoint {
  return {
    async ensure({ cluster, apiServerPort }, signal) {
      await client.call('ensureLoadBalancer', { cluster: cluster.uid, apiServerPort }, { signal, answer: nothing });
    },
    async setBackends({ cluster }, servers, signal) {
      const request = { cluster: cluster.uid, backends: servers.map(({ name, address, port }) => ({ name, address, port })) };
      await client.call('setBackends', request, { signal, answer: nothing });
    },
    async listBackends({ cluster }, signal) {
      return client.call('listBackends', { cluster: cluster.uid }, { signal, answer: backends });
    },
  };
}

/** Simulated Machines run no images. */
function createSimulatedImages(client: SimulatorClient): Images {
  return {
    /** Accepts every version. Contacts the simulator, so that no cluster is admitted while it does not run. */
    async check() {
      try {
        await client.call('ping', {}, { signal: AbortSignal.timeout(10_000), answer: z.null() });
      } catch (cause) {
        throw cause instanceof SimulatorUnreachableError ? new AdmissionRefusedError(cause.message) : cause;
      }
    },
    load: async () => undefined,
    carry: async () => [],
  };
}
