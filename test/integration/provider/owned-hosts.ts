import { createServer, type Server } from 'node:net';
import { OwnedByAnotherError } from '../../../activities/docker/errors.ts';
import type { ObservedMachine } from '../../../activities/seams/machines.ts';
import type { Infrastructure } from '../../../activities/seams/provider.ts';
import { ClusterDeletedError } from '../../../activities/store/errors.ts';
import type { MachinePlace } from '../../../domain/network/reach.ts';
import { listen } from '../../listen.ts';
import { type InProcessServer, startInProcessServer } from '../ssh/in-process-server.ts';

type Host = { readonly sshd: Server; readonly place: MachinePlace; running?: InProcessServer; machine?: ObservedMachine };

const user = 'admin';

/**
 * A provider for tests: hosts with addresses of their own and a user who is not root, each with an SSH server in this
 * process. `env` is the environment of their commands.
 */
export function createOwnedHosts(deps: {
  readonly isDeleted: (uid: string) => Promise<boolean>;
  readonly env: NodeJS.ProcessEnv;
}): Infrastructure & { readonly powerOff: (name: string) => void } {
  const hosts = new Map<string, Host>();
  const backends = new Map<string, Parameters<Infrastructure['endpoint']['setBackends']>[1]>();
  const allocation = {
    host: 'local',
    subnet: '192.0.2.0/24',
    gateway: '192.0.2.1',
    loadBalancerAddress: '192.0.2.2',
    apiServerHost: '192.0.2.2',
    apiServerHostPort: 6443,
  };

  const take = async (name: string): Promise<MachinePlace> => {
    const taken = hosts.get(name);
    if (taken !== undefined) return taken.place;
    const sshd = createServer();
    const place = { address: `192.0.2.${10 + hosts.size}`, sshPort: await listen(sshd), ssh: { host: 'localhost', user } };
    hosts.set(name, { sshd, place });
    return place;
  };
  const release = async (name: string): Promise<void> => {
    const host = hosts.get(name);
    hosts.delete(name);
    await host?.running?.close();
    host?.sshd.close();
  };

  return {
    addresses: {
      allocate: async () => allocation,
      claimPlaces: async ({ names, others }) => {
        for (const name of others === undefined ? [] : hosts.keys()) {
          if (!names.includes(name) && !others?.includes(name)) await release(name);
        }
        return Object.fromEntries(await Promise.all(names.map(async (name): Promise<[string, MachinePlace]> => [name, await take(name)])));
      },
      restoreClaims: async ({ places }) => {
        const lost = Object.entries(places).find(([name, { sshPort }]) => hosts.get(name)?.place.sshPort !== sshPort);
        if (lost !== undefined) throw new Error(`there is no host for ${lost[0]}`);
      },
      ensureNetwork: async () => undefined,
    },
    endpoint: {
      ensure: async ({ cluster }) => void backends.set(cluster.uid, backends.get(cluster.uid) ?? []),
      setBackends: async ({ cluster }, wanted) => void backends.set(cluster.uid, wanted),
      listBackends: async ({ cluster }) => (backends.get(cluster.uid) ?? []).map((backend) => ({ ...backend, state: 'down' })),
    },
    machines: {
      ensure: async (request) => {
        const { cluster, machine, machineUid, role, owner, version, address, sshHostKey, sshAuthorizedKey } = request;
        const host = hosts.get(machine);
        if (host === undefined || (await deps.isDeleted(cluster.uid))) {
          throw new ClusterDeletedError(`${cluster.name} has no host for ${machine}`);
        }
        if (host.machine !== undefined && host.machine.machineUid !== machineUid) throw new OwnedByAnotherError(`${machine} is another's`);
        const hostKey = { privateKey: sshHostKey, publicKey: '' };
        host.running ??= await startInProcessServer({ server: host.sshd, hostKey, user, authorizedKey: sshAuthorizedKey, env: deps.env });
        const { address: _same, ...reach } = host.place;
        host.machine = { machine, machineUid, role, owner, version, address, ...reach, state: 'running' };
        return host.machine;
      },
      restart: async ({ machine }) => {
        const host = hosts.get(machine);
        if (host?.machine !== undefined) host.machine = { ...host.machine, state: 'running' };
      },
      delete: async ({ machine, machineUid }) => (hosts.get(machine)?.machine?.machineUid === machineUid ? release(machine) : undefined),
      list: async () => [...hosts.values()].flatMap(({ machine }) => machine ?? []),
    },
    images: { check: async () => undefined, load: async () => undefined, list: async () => [], carry: async () => [] },
    deleteCluster: async () => {
      const removed = [...hosts.keys()];
      for (const name of removed) await release(name);
      return { removed };
    },
    powerOff: (name) => {
      const host = hosts.get(name);
      host?.running?.dropConnections();
      if (host?.machine !== undefined) host.machine = { ...host.machine, state: 'stopped' };
    },
  };
}
