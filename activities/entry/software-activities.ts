import { type Ntp, type DesiredCluster } from '../../api/desired-cluster.ts';
import type { ServerDisks } from '../../domain/hosts/disk-scripts.ts';
import type { Machine } from '../../domain/state/machine.ts';
import { cancellationSignal, reportProgress, type CommandTask, attemptGeneration, reportOutput } from '../runtime/progress.ts';
import type { ClusterScope, MachineTask } from '../seams/cluster-scope.ts';
import type { Images } from '../seams/images.ts';
import { inBatches } from '../runtime/until-all-ended.ts';
import { machineOf, machineReference } from './infrastructure-activities.ts';
import type { BootedImage } from '../../domain/hosts/system/ostree.ts';
import type { ImageChange, Machines } from '../seams/machines.ts';
import { onHostQueue } from '../runtime/placement.ts';
import type { Runtime } from '../../api/runtime.ts';
import { defined } from '../../api/defined.ts';

type Dependencies = {
  readonly provider: {
    readonly machines: Pick<Machines, 'setUpNtp' | 'setUpDisks' | 'install' | 'stage' | 'stageRuntime' | 'switchRuntime' | 'changeImage'>;
    readonly images: Pick<Images, 'load' | 'carry'>;
  };
};

/** Copies Kubernetes' programs and container images to Machines. Each activity is idempotent. */
export function createSoftwareActivities({ provider }: Dependencies) {
  return onHostQueue({
    /** @returns warnings */
    async setUpNtp(task: MachineTask & Ntp): Promise<readonly string[]> {
      return (await provider.machines.setUpNtp?.({ ...machineOf(task), servers: task.servers }, cancellationSignal())) ?? [];
    },
    /** @returns warnings */
    async setUpDisks(task: MachineTask & { readonly disks: ServerDisks }): Promise<readonly string[]> {
      return (await provider.machines.setUpDisks?.({ ...machineOf(task), disks: task.disks }, cancellationSignal())) ?? [];
    },
    /** Installs missing software on a Machine whose host was not made from Slipway's image. */
    async installSoftware(task: MachineTask & { readonly needsNft?: boolean; readonly runtime?: Runtime }): Promise<void> {
      const request = { ...machineOf(task), version: task.machine.version, needsNft: task.needsNft === true, onProgress: tellInstalling };
      await provider.machines.install?.({ ...request, ...defined({ runtime: task.runtime }) }, cancellationSignal());
    },
    /** Copies the software of `version` to a Machine that is to be upgraded in place. Changes nothing that runs there. */
    async stageSoftware(task: MachineTask & { readonly version: string }): Promise<void> {
      await provider.machines.stage?.({ ...machineOf(task), version: task.version, onProgress: tellInstalling }, cancellationSignal());
    },
    /** @returns false if the host runs this runtime already */
    async stageRuntime(task: MachineTask & { readonly runtime: Runtime }): Promise<boolean> {
      const request = { ...machineOf(task), runtime: task.runtime, onProgress: tellInstalling };
      return (await provider.machines.stageRuntime?.(request, cancellationSignal())) ?? false;
    },
    async switchRuntime(task: MachineTask & CommandTask & { readonly desired: DesiredCluster }): Promise<void> {
      const change = { desired: task.desired, switched: task.machine, step: task.generation, generation: attemptGeneration(task) };
      await provider.machines.switchRuntime?.({ ...machineOf(task), ...change, onOutput: reportOutput('runtime') }, cancellationSignal());
    },
    async changeImage(task: MachineTask & ImageChange): Promise<BootedImage> {
      const booted = await provider.machines.changeImage?.({ ...task, ...machineOf(task) }, cancellationSignal());
      if (booted === undefined) throw new TypeError(`Machine ${task.machine.name} has no host`);
      return booted;
    },
    /** Loads `images` into the Machine. The default is the manifest's preLoadImages, which kubeadm may need. */
    async loadImages(task: MachineTask & { readonly images?: readonly string[] }): Promise<void> {
      const images = task.images ?? task.machine.infrastructure.preLoadImages ?? [];
      reportProgress({ phase: 'images', waitingFor: images.join(', ') });
      await provider.images.load({ ...machineOf(task), images }, cancellationSignal());
    },
    /**
     * Copies the kube-proxy and CoreDNS images between Machines. During an upgrade a Machine may need the images of both Kubernetes
     * versions, and may have no registry to pull from.
     */
    async carryAddonImages(
      request: ClusterScope & { readonly from: readonly Machine[]; readonly to: readonly Machine[] },
    ): Promise<{ readonly carried: readonly string[] }> {
      const { cluster, allocation, from, to } = request;
      const signal = cancellationSignal();
      const carried = new Set<string>();
      const carry = (source: Machine, target: Machine): Promise<readonly string[]> => {
        reportProgress({ phase: 'add-on images', waitingFor: `the images of ${source.name} to be copied to ${target.name}` });
        const ends = { from: machineReference(source), to: machineReference(target) };
        return provider.images.carry({ cluster, allocation, ...ends, repositories: addonRepositories, version: source.version }, signal);
      };
      const carryTo = async (target: Machine): Promise<void> => {
        for (const sources of Map.groupBy(from, ({ version }) => version).values()) {
          for (const image of await copyFromAny(sources, (source) => carry(source, target))) carried.add(image);
        }
      };
      await inBatches(to, copiesAtOnce, carryTo);
      return { carried: [...carried] };
    },
  });
}

/** Number of Machines that get images at once. Each needs an SSH session on the source, and sshd allows ten. */
export const copiesAtOnce = 4;

/** Images of the add-ons that kubeadm deploys. Their Pods can run on every Machine. */
const addonRepositories = ['kube-proxy', 'coredns'] as const;

/** Calls `copy` for each source Machine until one succeeds, because a Machine may be down or deleted. If all fail, throws the last error. */
async function copyFromAny(sources: readonly Machine[], copy: (source: Machine) => Promise<readonly string[]>): Promise<readonly string[]> {
  for (const source of sources) {
    try {
      return await copy(source);
    } catch (error) {
      if (source === sources.at(-1) || cancellationSignal().aborted) throw error;
    }
  }
  return [];
}

function tellInstalling(waitingFor: string): void {
  reportProgress({ phase: 'software', waitingFor });
}
