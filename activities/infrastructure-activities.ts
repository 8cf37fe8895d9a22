import { defined } from '../api/defined.ts';
import type { ProvidedPki } from '../api/desired-cluster.ts';
import type { ClusterAllocation } from '../domain/network/cluster-network.ts';
import { sshReach, type MachinePlaces } from '../domain/network/reach.ts';
import type { ClusterIdentity } from '../domain/state/identity.ts';
import type { Machine } from '../domain/state/machine.ts';
import { cancellationSignal, reportProgress } from './progress.ts';
import type { AllocationRequest, PlacesRequest } from './seams/addresses.ts';
import type { ClusterScope } from './seams/cluster-scope.ts';
import type { Backend } from './seams/endpoint.ts';
import type { MachineReference } from './seams/machines.ts';
import type { Services } from './services.ts';
import { sshTarget } from './ssh/ssh-target.ts';
import { untilAllEnded, inBatches } from './until-all-ended.ts';

export type MachineTask = ClusterScope & { readonly machine: Machine };
type InfrastructureRequest = ClusterScope & {
  readonly apiServerPort: number;
  /** References to the certificates and keys that the manifest provides. */
  readonly pki?: ProvidedPki;
  /** API servers that the load balancer gets as backends from the start. Others are added when their Machines join. */
  readonly backends?: readonly Backend[];
};
type ProvisionedMachine = MachineTask & { readonly serviceSubnets: readonly string[] };

const firstStartMs = 180_000;

/** Creates, changes and deletes machines, networks and load balancers. Each activity is idempotent. */
export function createInfrastructureActivities({ provider, secrets, runner, waitForSsh }: Services) {
  const ensureMachine = async (task: ProvisionedMachine): Promise<void> => {
    const { cluster, machine, serviceSubnets } = task;
    // Creates only SSH keys. The certificate authorities are left to ensureInfrastructure, which knows whether the manifest provides them.
    const [sshAuthorizedKey, hostKey] = await Promise.all([secrets.ensureSshKey(cluster), secrets.ensureHostKey(cluster.uid, machine.uid)]);
    await provider.machines.ensure(
      {
        ...machineOf(task),
        role: machine.role,
        owner: machine.owner,
        version: machine.version,
        address: machine.address,
        ...sshReach(machine),
        ...defined({ failureDomain: machine.failureDomain }),
        spec: machine.infrastructure,
        serviceSubnets,
        sshAuthorizedKey,
        sshHostKey: hostKey.privateKey,
      },
      cancellationSignal(),
    );
  };

  const untilReachable = async (task: MachineTask, timeoutMs: number): Promise<void> => {
    await waitForSsh(sshTarget(task), {
      signal: cancellationSignal(),
      timeoutMs,
      onProgress: (waitingFor) => reportProgress({ phase: 'waiting for the Machine', waitingFor }),
    });
  };

  return {
    /**
     * Claims a new cluster's network, and an SSH port or a host for each Machine in `names`. Machines in `others` keep their claims.
     * Releases the claims that an earlier attempt made for any other Machine.
     */
    async allocateNewCluster({
      names,
      others,
      hosts,
      ...request
    }: Omit<AllocationRequest, 'firstPlace'> & PlacesRequest): Promise<ClusterAllocation & { readonly places: MachinePlaces }> {
      const claim = (): Promise<MachinePlaces> =>
        provider.addresses.claimPlaces({ cluster: request.cluster, names, ...defined({ others, hosts, endpoint: request.endpoint }) });
      // Claims hosts before the cluster's network, because the first host's address may become the API endpoint. For Machines that are not
      // hosts, the network comes first and their SSH ports second.
      const claimed = hosts === undefined ? undefined : await claim();
      const firstPlace = claimed?.[names[0] ?? ''];
      const allocation = await provider.addresses.allocate({ ...request, ...defined({ firstPlace }) }, cancellationSignal());
      return { ...allocation, places: claimed ?? (await claim()) };
    },
    async claimPlaces(request: PlacesRequest): Promise<MachinePlaces> {
      return provider.addresses.claimPlaces(request);
    },
    /** Creates the cluster's network, load balancer, certificates and keys, all at the same time. */
    async ensureInfrastructure({ pki, backends = [], ...request }: InfrastructureRequest): Promise<void> {
      const signal = cancellationSignal();
      const ensureEndpoint = async (): Promise<void> => {
        await provider.addresses.ensureNetwork(request, signal);
        await provider.endpoint.ensure(request, signal);
        if (backends.length > 0) await provider.endpoint.setBackends(request, backends, signal);
      };
      await untilAllEnded([secrets.ensure(request.cluster, pki), ensureEndpoint()]);
    },
    ensureMachine,
    /** Creates a Machine and waits until it answers over SSH with its pinned host key. */
    async provisionMachine(task: ProvisionedMachine): Promise<void> {
      await ensureMachine(task);
      // The SSH timeout is half that of the waitForSsh activity, because Temporal gives this activity twice as many attempts.
      await untilReachable(task, 90_000);
    },
    /** Installs missing software on a Machine whose host was not made from Slipway's image. */
    async installSoftware(task: MachineTask): Promise<void> {
      const request = { ...machineOf(task), version: task.machine.version, onProgress: tellInstalling };
      await provider.machines.install?.(request, cancellationSignal());
    },
    /** Copies the software of `version` to a Machine that is to be upgraded in place. Changes nothing that runs there. */
    async stageSoftware(task: MachineTask & { readonly version: string }): Promise<void> {
      await provider.machines.stage?.({ ...machineOf(task), version: task.version, onProgress: tellInstalling }, cancellationSignal());
    },
    /** Loads the manifest's preLoadImages into the Machine. Runs before kubeadm, which may need them. */
    async loadImages(task: MachineTask): Promise<void> {
      const images = task.machine.infrastructure.preLoadImages ?? [];
      reportProgress({ phase: 'images', waitingFor: images.join(', ') });
      await provider.images.load({ ...machineOf(task), images }, cancellationSignal());
    },
    /**
     * Copies the images of kube-proxy and CoreDNS to Machines that lack them, from one Machine of each version. During
     * an upgrade Machines run add-ons of both versions, and they may have no registry to pull from.
     */
    async carryAddonImages(
      request: ClusterScope & { readonly from: readonly Machine[]; readonly to: readonly Machine[] },
    ): Promise<{ readonly carried: readonly string[] }> {
      const { cluster, allocation, from, to } = request;
      const signal = cancellationSignal();
      const carried = new Set<string>();
      const carryTo = async (target: Machine): Promise<void> => {
        for (const source of oneOfEachVersion(from)) {
          reportProgress({ phase: 'add-on images', waitingFor: `${source.name} to ${target.name}` });
          const images = await provider.images.carry(
            { cluster, allocation, from: reference(source), to: reference(target), repositories: addonRepositories },
            signal,
          );
          for (const image of images) carried.add(image);
        }
      };
      await inBatches(to, copiesAtOnce, carryTo);
      return { carried: [...carried] };
    },
    waitForSsh: (task: MachineTask): Promise<void> => untilReachable(task, firstStartMs),
    async setBackends(request: ClusterScope & { backends: readonly Backend[] }): Promise<void> {
      await provider.endpoint.setBackends(request, request.backends, cancellationSignal());
    },
    async deleteInfrastructure(request: { cluster: ClusterIdentity }): Promise<{ readonly removed: readonly string[] }> {
      runner.forget(request.cluster.uid);
      return provider.deleteCluster(request.cluster, cancellationSignal());
    },
  };
}

/** Number of Machines that get images at once. Each needs an SSH session on the source, and sshd allows ten. */
const copiesAtOnce = 4;

/** Images of the add-ons that kubeadm deploys. Their Pods can run on every Machine. */
const addonRepositories = ['kube-proxy', 'coredns'] as const;

function oneOfEachVersion(machines: readonly Machine[]): readonly Machine[] {
  return machines.filter((machine, index) => machines.findIndex(({ version }) => version === machine.version) === index);
}

export function machineOf({ cluster, allocation, machine }: MachineTask): ClusterScope & MachineReference {
  return { cluster, allocation, ...reference(machine) };
}

function reference({ name, uid }: Machine): MachineReference {
  return { machine: name, machineUid: uid };
}

function tellInstalling(waitingFor: string): void {
  reportProgress({ phase: 'software', waitingFor });
}
