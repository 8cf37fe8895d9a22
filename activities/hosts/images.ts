import type { CommandRunner } from '../seams/command-runner.ts';
import type { Images } from '../seams/images.ts';
import { answers } from './answers.ts';
import { carryImages, importImagesScript } from './carry-images.ts';
import { requireHostOf } from './host-of-machine.ts';
import { hostTarget } from './host-target.ts';
import type { Inventory } from './inventory.ts';
import { requireSuccess } from './run-on-host.ts';
import type { HostSoftware } from './software.ts';

/** Transfers container images to hosts over SSH. Kubernetes' own images do not need this, because they are installed with its programs. */
export function createHostImages({
  inventory,
  runner,
  software,
}: {
  readonly inventory: Inventory;
  readonly runner: CommandRunner;
  readonly software: HostSoftware;
}): Images {
  return {
    async check({ version, infrastructure: { preLoadImages = [] } }) {
      await software.identify(version);
      if (preLoadImages.length > 0) await software.checkImages(preLoadImages);
    },
    async load({ cluster, machine, images }, signal) {
      const { host } = await requireHostOf(inventory, cluster, machine);
      for (const image of images) {
        requireSuccess(
          host,
          `loading the image ${image}`,
          await runner.send(hostTarget(host), importImagesScript, { signal, input: await software.save(image, signal) }),
        );
      }
    },
    async carry({ cluster, from, to, repositories }, signal) {
      const [{ host: source }, { host: target }] = await Promise.all([
        requireHostOf(inventory, cluster, from.machine),
        requireHostOf(inventory, cluster, to.machine),
      ]);
      return (await answers(runner, target, signal)) ? carryImages({ runner, from: source, to: target, repositories, signal }) : [];
    },
  };
}
