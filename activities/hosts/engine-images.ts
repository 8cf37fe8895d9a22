import { createWriteStream } from 'node:fs';
import { pipeline } from 'node:stream/promises';
import type Dockerode from 'dockerode';
import { checkPreLoaded, requireImages } from '../docker/check-images.ts';
import { callEngine } from '../docker/engine.ts';
import { isEngineUnusable, VersionNotAvailableError } from '../docker/errors.ts';
import { saveImage } from '../docker/images.ts';
import { createPackedFiles } from './packed-files.ts';

/** Reads images from the Docker engine on the worker's host, to load them into containerd on hosts. */
export type EngineImages = {
  /** @throws VersionNotAvailableError if the engine lacks an image or does not answer */
  checkImages(images: readonly string[]): Promise<void>;
  /** @throws VersionNotAvailableError if the engine lacks an image that is about to be loaded */
  requireImages(images: readonly string[]): Promise<void>;
  /** Returns the image as a tar; undefined if it is built for another architecture, such as arm64. */
  save(image: string, architecture: string, signal: AbortSignal): Promise<AsyncIterable<Uint8Array> | undefined>;
};

export function createEngineImages({ docker, folder }: { readonly docker: Dockerode; readonly folder: string }): EngineImages {
  const packed = createPackedFiles(folder);
  return {
    async checkImages(images) {
      try {
        await checkPreLoaded(docker, images);
      } catch (error) {
        if (!isEngineUnusable(error)) throw error;
        throw new VersionNotAvailableError(
          `preLoadImages ${images.join(', ')}: the images come from the Docker engine of the worker's host, which does not answer: ${error.message} Nothing was started. Without preLoadImages no engine is needed: hosts pull the images that they lack.`,
        );
      }
    },
    requireImages: (images) => requireImages(docker, images),
    async save(image, architecture, signal) {
      const { Id, Architecture } = await callEngine(`look for the image ${image}`, signal, () => docker.getImage(image).inspect());
      if (Architecture !== architecture) return undefined;
      const subject = `image-${image.replaceAll(/[^\w.]+/g, '_')}`;
      const id = Id.replace(/^sha256:/, '').slice(0, 12);
      const pack = async (path: string, limited: AbortSignal): Promise<void> =>
        pipeline(await saveImage(docker, image, limited), createWriteStream(path), { signal: limited });
      return packed({ subject, id, pack }, signal);
    },
  };
}
