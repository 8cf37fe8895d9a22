import { once } from 'node:events';
import { PassThrough } from 'node:stream';
import type { Host } from '../../domain/hosts/host.ts';
import { importImagesOf } from '../../domain/hosts/stage-script.ts';
import { quote } from '../../domain/kubeadm/quote.ts';
import { imagesToCarry } from '../../domain/node/images-to-carry.ts';
import { imagesCommand } from '../docker/images.ts';
import type { Images } from '../seams/images.ts';
import type { EngineImages } from './engine-images.ts';
import { requireHostOf } from './host-of-machine.ts';
import { hostTarget } from './host-target.ts';
import type { HostDeps } from './inventory.ts';
import { answers, createRunOnHost, createSendToHost, findArchitecture, requireSuccess } from './run-on-host.ts';
import type { HostSoftware } from './software.ts';
import { createSoftwareSpreader } from './spread-software.ts';
import { importArchive } from '../../domain/hosts/containerd-scripts.ts';

const ctr = imagesCommand.join(' ');

const importImagesScript = importArchive('-');

const listTimeoutMs = 30_000;

/** Transfers container images to hosts over SSH. Kubernetes' own images do not need this, because they are installed with its programs. */
export function createHostImages({ inventory, runner, software }: HostDeps & { readonly software: HostSoftware & EngineImages }): Images {
  const [run, send, deliver] = [createRunOnHost(runner), createSendToHost(runner), createSoftwareSpreader({ inventory, runner })];

  const list = async (host: Host, signal: AbortSignal): Promise<readonly string[]> =>
    (await run(host, 'listing its images', `${ctr} list --quiet`, { signal, timeoutMs: listTimeoutMs })).stdout.split('\n');

  /** Streams images from one host's containerd to another's through the worker, without storing them there. */
  const copy = async (images: readonly string[], from: Host, to: Host, signal: AbortSignal): Promise<void> => {
    const over = new AbortController();
    const both = { signal: AbortSignal.any([signal, over.signal]) };
    const carried = new PassThrough();
    const names = images.join(', ');
    const onChunk = async (chunk: Uint8Array): Promise<void> => {
      if (!carried.write(chunk)) await once(carried, 'drain', both);
    };
    const exportThem = async (): Promise<void> => {
      const result = await runner.stream(hostTarget(from), `${ctr} export - ${images.map(quote).join(' ')}`, { ...both, onChunk });
      requireSuccess(from, `exporting ${names}`, result);
      carried.end();
    };
    try {
      await Promise.all([exportThem(), send(to, `importing ${names}`, importImagesScript, { ...both, input: carried })]);
    } finally {
      // If the export or the import of the images has failed, this ends the other one, which would otherwise wait forever.
      over.abort();
    }
  };

  return {
    async check({ version, infrastructure: { preLoadImages = [] } }) {
      await software.check(version);
      if (preLoadImages.length > 0) await software.checkImages(preLoadImages);
    },
    async load({ cluster, machine, images }, signal) {
      if (images.length === 0) return;
      await software.requireImages(images);
      const { host } = await requireHostOf(inventory, cluster, machine);
      const architecture = await findArchitecture(runner, host, signal);
      for (const image of images) {
        const input = await software.save(image, architecture, signal);
        // A host of another architecture than the engine's copy pulls the image.
        if (input !== undefined) await send(host, `loading the image ${image}`, importImagesScript, { signal, input });
      }
    },
    list: async ({ cluster, machine }, signal) => list((await requireHostOf(inventory, cluster, machine)).host, signal),
    async carry({ cluster, from, to, repositories, version }, signal) {
      const [{ host: source }, { host: target }] = await Promise.all([
        requireHostOf(inventory, cluster, from.machine),
        requireHostOf(inventory, cluster, to.machine),
      ]);
      if (!(await answers(runner, target, signal))) return [];
      const [there, here] = await Promise.all([list(source, signal), list(target, signal)]);
      const missing = imagesToCarry({ there, here, repositories });
      if (missing.length === 0) return [];
      const architecture = await findArchitecture(runner, target, signal);
      if (architecture === (await findArchitecture(runner, source, signal))) {
        await copy(missing, source, target, signal);
        return missing;
      }
      // The source's images would not run on the target, so it gets its own build of them.
      const withoutPolicies = !missing.some((image) => image.includes('/kube-network-policies:'));
      const own = await software.open({ cluster, version, architecture, withoutPolicies });
      const what = `importing the images of Kubernetes ${version}`;
      await deliver({ cluster, host: target, software: own, what, onProgress: () => undefined, signal }, importImagesOf);
      const now = await list(target, signal);
      return missing.filter((image) => now.includes(image));
    },
  };
}
