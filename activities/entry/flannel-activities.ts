import { z } from 'zod';
import { defined } from '../../api/defined.ts';
import {
  decideFlannelRestore,
  decideFlannelUpgrade,
  imagesToFetch,
  imagesToInstall,
  pinnedImages,
  type FlannelChange,
  type FlannelFacts,
  type FlannelImages,
} from '../../domain/addons/flannel-images.ts';
import type { Machine } from '../../domain/state/machine.ts';
import { flannelContainers, flannelDaemonSet, flannelObjects, flannelPlace } from '../addons/flannel.ts';
import { machineOf, machineReference } from './infrastructure-activities.ts';
import type { MachineTask, ClusterScope } from '../seams/cluster-scope.ts';
import { apiAccess } from '../kubernetes/api-access.ts';
import { FlannelImagesMissingError } from '../kubernetes/errors.ts';
import { cancellationSignal, reportProgress } from '../runtime/progress.ts';
import type { Images } from '../seams/images.ts';
import type { WorkloadCluster } from '../seams/workload-cluster.ts';
import { copiesAtOnce } from './software-activities.ts';
import { inBatches } from '../runtime/until-all-ended.ts';
import { onHostQueue } from '../runtime/placement.ts';

type Dependencies = {
  readonly provider: { readonly images: Pick<Images, 'list' | 'carry'> };
  readonly workload: Pick<WorkloadCluster, 'readObjects' | 'apply'>;
  /** On hosts flannel must be told the Node's address. By itself it prefers the endpoint's virtual address to a leased one. */
  readonly isOnHosts?: (cluster: ClusterScope['cluster']) => Promise<boolean>;
};

type Network = ClusterScope & { readonly podCIDR: string; readonly apiServerPort: number };

/** Installs and upgrades flannel, and copies its images between Machines. Each activity is idempotent. */
export function createFlannelActivities({ provider, workload, isOnHosts = async () => false }: Dependencies) {
  const readContainers = async (scope: ClusterScope): Promise<Containers> => {
    const found: unknown[] = [];
    const query = { apiVersion: 'apps/v1', kind: 'DaemonSet', ...flannelPlace };
    await workload.readObjects(apiAccess(scope), query, { signal: cancellationSignal(), onPage: (objects) => found.push(...objects) });
    return found.length === 0 ? [] : daemonSet.parse(found[0]).spec.template.spec.containers;
  };
  const readRunning = async (scope: ClusterScope): Promise<FlannelImages | undefined> => imagesOf(await readContainers(scope));
  /** Moves the flannel of an earlier release to the Nodes' addresses. Keeps a user's own --iface. */
  const followNodeAddresses = async (scope: ClusterScope): Promise<void> => {
    if (!(await isOnHosts(scope.cluster))) return;
    const running = await readContainers(scope);
    const images = imagesOf(running);
    if (images === undefined || running.some(({ args = [] }) => args.some((arg) => arg.startsWith('--iface')))) return;
    const apiServer = { address: scope.allocation.loadBalancerAddress, port: scope.allocation.apiServerHostPort };
    const moved = flannelDaemonSet({
      image: images.flannel,
      apiServer,
      usesNodeAddress: true,
      ...defined({ policiesImage: images.policies }),
    });
    await workload.apply(apiAccess(scope), [moved], cancellationSignal());
  };
  const list = (task: MachineTask): Promise<readonly string[]> => provider.images.list(machineOf(task), cancellationSignal());
  const look = async (task: MachineTask): Promise<FlannelFacts> => {
    const [running, available] = await Promise.all([readRunning(task), list(task)]);
    return { running, available, pinned: pinnedImages(available) };
  };
  /** Returns those of `images` that it has not copied. */
  const copy = async ({ cluster, allocation, machine }: MachineTask, from: Machine, images: readonly string[]) => {
    reportProgress({ phase: 'flannel images', waitingFor: `the images of ${from.name} to be copied to ${machine.name}` });
    const request = { cluster, allocation, from: machineReference(from), to: machineReference(machine), repositories: images };
    const copied = await provider.images.carry({ ...request, version: from.version }, cancellationSignal());
    return images.filter((image) => !copied.includes(image));
  };

  return onHostQueue({
    /** Applies flannel's objects. A new DaemonSet gets the images of `machine`, and an existing one keeps its images. */
    async installNetworkAddon(request: Network & MachineTask & { readonly networkPolicies?: true }): Promise<void> {
      const hasPolicies = request.networkPolicies === true;
      const running = await readRunning(request);
      // Asks the Machine only for a new container, because a Machine that is down must not block other changes of the add-ons.
      const isComplete = running !== undefined && (!hasPolicies || running.policies !== undefined);
      const available = isComplete ? [] : await list(request);
      const images = imagesToInstall({ running, available, pinned: pinnedImages(available) }, hasPolicies);
      await workload.apply(apiAccess(request), objectsOf(request, images, await isOnHosts(request.cluster)), cancellationSignal());
    },

    /** Prepares flannel for a new Machine. Copies the images that it lacks from the first Machine of `from` that answers and has them. */
    async fetchFlannelImages(task: MachineTask & { readonly from: readonly Machine[] }): Promise<void> {
      await followNodeAddresses(task);
      let missing = imagesToFetch(await look(task));
      const failures: unknown[] = [];
      for (const source of task.from) {
        if (missing.length === 0) return;
        try {
          missing = await copy(task, source, missing);
        } catch (error) {
          cancellationSignal().throwIfAborted();
          failures.push(error);
        }
      }
      // If all sources answer and none has the images, the cluster pulls them from a registry.
      if (missing.length > 0 && failures.length > 0) throw failures[0];
    },

    /** Decides whether the DaemonSet gets the images of `machine`. Changes nothing. */
    async decideFlannel(task: MachineTask & { readonly isRestore: boolean }): Promise<FlannelChange> {
      return (task.isRestore ? decideFlannelRestore : decideFlannelUpgrade)(await look(task));
    },

    /**
     * Copies `images` from `machine` to the Machines of `to` that lack them. `lacking` has a line for each Machine that did not get them.
     * @throws FlannelImagesMissingError instead, if `needsAll` is set
     */
    async spreadFlannelImages(
      task: MachineTask & { readonly to: readonly Machine[]; readonly images: readonly string[]; readonly needsAll: boolean },
    ): Promise<{ readonly lacking: readonly string[] }> {
      const copyTo = async (machine: Machine): Promise<readonly string[]> => {
        const target = { ...task, machine };
        try {
          const available = await list(target);
          const missing = task.images.filter((image) => !available.includes(image));
          const left = missing.length === 0 ? [] : await copy(target, task.machine, missing);
          return left.length === 0 ? [] : [`${machine.name} did not get ${left.join(', ')}`];
        } catch (error) {
          cancellationSignal().throwIfAborted();
          return [`${machine.name} did not get flannel's images: ${error instanceof Error ? error.message : String(error)}`];
        }
      };
      const lacking = (await inBatches(task.to, copiesAtOnce, copyTo)).flat();
      if (task.needsAll && lacking.length > 0) throw new FlannelImagesMissingError(task.cluster.name, lacking);
      return { lacking };
    },

    /** Starts the rolling update of the DaemonSet, unless a user has removed it meanwhile. Keeps flannel's ConfigMap, as kubeadm keeps the Corefile. */
    async updateFlannel(request: Network & { readonly images: FlannelImages }): Promise<void> {
      if ((await readRunning(request)) === undefined) return;
      const objects = objectsOf(request, request.images, await isOnHosts(request.cluster)).filter(({ kind }) => kind !== 'ConfigMap');
      await workload.apply(apiAccess(request), objects, cancellationSignal());
    },
  });
}

function objectsOf({ podCIDR, allocation, apiServerPort }: Network, { flannel, policies }: FlannelImages, usesNodeAddress: boolean) {
  const apiServer = { address: allocation.loadBalancerAddress, port: allocation.loadBalancerPort ?? apiServerPort };
  const isEncrypted = allocation.encryptsPods === true;
  return flannelObjects({ podCIDR, isEncrypted, image: flannel, apiServer, usesNodeAddress, ...defined({ policiesImage: policies }) });
}

const containers = z.array(z.object({ name: z.string(), image: z.string(), args: z.array(z.string()).optional() }));
type Containers = z.output<typeof containers>;
const daemonSet = z.object({ spec: z.object({ template: z.object({ spec: z.object({ containers }) }) }) });

/** Returns undefined for a DaemonSet without Slipway's container, because a user has replaced it. */
function imagesOf(found: Containers): FlannelImages | undefined {
  const imageOf = (container: string): string | undefined => found.find(({ name }) => name === container)?.image;
  const flannel = imageOf(flannelContainers.flannel);
  return flannel === undefined ? undefined : { flannel, ...defined({ policies: imageOf(flannelContainers.policies) }) };
}
