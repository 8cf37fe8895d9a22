import { defined } from '../../api/defined.ts';
import { AdmissionRefusedError } from '../request-errors.ts';
import type { CommandRunner, SshTarget } from '../seams/command-runner.ts';
import type { Endpoint } from '../seams/endpoint.ts';
import type { EtcdMembers } from '../seams/etcd-members.ts';
import type { Images } from '../seams/images.ts';
import type { Machines } from '../seams/machines.ts';
import type { Provider } from '../seams/provider.ts';
import { createSimulatedAddresses } from './addresses.ts';
import { createSimulatedBootstrapper } from './bootstrapper.ts';
import { at, createSimulatorClient, longPoll, type SimulatorClient } from './client.ts';
import { NotSimulatedError, SimulatorUnreachableError } from './errors.ts';
import { createSimulatedEtcdSnapshots } from './etcd-snapshots.ts';
import { createSimulatedNodeMaintenance } from './node-maintenance.ts';
import { createSimulatedWorkloadCluster } from './workload-cluster.ts';

/** Provides machines, load balancer, etcd and Kubernetes through the simulator. */
export function createSimulatorProvider({ accessFile, host }: { readonly accessFile: string; readonly host: string }): Provider {
  const client = createSimulatorClient({ accessFile });
  return {
    machines: createSimulatedMachines(client),
    endpoint: createSimulatedEndpoint(client),
    addresses: createSimulatedAddresses(client, host),
    images: createSimulatedImages(client),
    deleteCluster: ({ uid }, signal) => client.send('deleteCluster', { cluster: uid }, signal),
    runner: withoutShell,
    async waitForSsh(target, { signal, timeoutMs, onProgress }) {
      const limited = AbortSignal.any([signal, AbortSignal.timeout(timeoutMs)]);
      await longPoll((waitMs) => client.send('waitForSsh', { ...at(target), waitMs }, limited), onProgress);
    },
    bootstrapper: createSimulatedBootstrapper(client),
    members: createSimulatedEtcdMembers(client),
    snapshots: createSimulatedEtcdSnapshots(client),
    workload: createSimulatedWorkloadCluster(client),
    maintenance: createSimulatedNodeMaintenance(client),
    close: async () => client.close(),
  };
}

/** Refuses every command, because simulated Machines have no shell. */
const withoutShell: CommandRunner = {
  run: refuse,
  stream: refuse,
  send: refuse,
  runDurable: refuse,
  writeFiles: refuse,
  forget: () => undefined,
  close: async () => undefined,
};

async function refuse(target: SshTarget): Promise<never> {
  throw new NotSimulatedError(target.machine, 'a simulated Machine has no shell, journal or files');
}

function createSimulatedMachines({ send }: SimulatorClient): Machines {
  return {
    /** Leaves out SSH keys, because nothing logs in to simulated Machines. */
    ensure({ cluster, machine, machineUid, role, owner, version, address, sshPort, failureDomain, spec }, signal) {
      const facts = { role, owner, version, address, sshPort, ...defined({ failureDomain }) };
      return send('ensureMachine', { cluster: cluster.uid, machine, uid: machineUid, ...facts, times: spec.inMemory ?? {} }, signal);
    },
    async restart({ cluster, machine, machineUid, since }, signal) {
      await send('restartMachine', { cluster: cluster.uid, machine, uid: machineUid, since }, signal);
    },
    async delete({ cluster, machine, machineUid }, signal) {
      await send('deleteMachine', { cluster: cluster.uid, machine, uid: machineUid }, signal);
    },
    list: (cluster, signal) => send('listMachines', { cluster: cluster.uid }, signal),
  };
}

function createSimulatedEndpoint({ send }: SimulatorClient): Endpoint {
  return {
    async ensure({ cluster, apiServerPort }, signal) {
      await send('ensureLoadBalancer', { cluster: cluster.uid, apiServerPort }, signal);
    },
    async setBackends({ cluster }, backends, signal) {
      await send('setBackends', { cluster: cluster.uid, backends: [...backends] }, signal);
    },
    listBackends: ({ cluster }, signal) => send('listBackends', { cluster: cluster.uid }, signal),
  };
}

/** Creates the simulator's image operations, which load nothing because simulated Machines run no containers. */
function createSimulatedImages({ send }: SimulatorClient): Images {
  return {
    /** Accepts every version. Contacts the simulator, so that no cluster is admitted while it does not run. */
    async check() {
      try {
        await send('ping', {}, AbortSignal.timeout(10_000));
      } catch (cause) {
        throw cause instanceof SimulatorUnreachableError ? new AdmissionRefusedError(cause.message) : cause;
      }
    },
    load: async () => undefined,
    carry: async () => [],
  };
}

/** Reads and changes the simulated etcd's members through one of its Machines, as etcdctl would. */
function createSimulatedEtcdMembers({ send }: SimulatorClient): EtcdMembers {
  return {
    async list(via, signal) {
      const members = await send('listMembers', at(via), signal);
      return members.map(({ leader: _leader, alarms: _alarms, version: _version, ...member }) => member);
    },
    async observe(via, signal) {
      const members = await send('listMembers', at(via), signal);
      return members.map(({ alarms, ...member }) => (alarms.length === 0 ? member : { ...member, alarms }));
    },
    async moveLeader(via, memberId, signal) {
      await send('moveLeader', { ...at(via), memberId }, signal);
    },
    async remove(via, memberId, signal) {
      await send('removeMember', { ...at(via), memberId }, signal);
    },
  };
}
