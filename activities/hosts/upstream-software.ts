import { hash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { mkdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { containerdConfig, listUpstream, type PinnedFile, sharedFiles } from '../../api/upstream.mjs';
import { releaseOf, type Software } from '../../api/versions.mjs';
import { downloadFile, locate, resolveFile, resolveImage } from '../../config/upstream.mjs';
import { assemble, type SmallFile } from '../../domain/hosts/assemble-script.ts';
import type { PinnedSoftware } from '../../domain/hosts/software-source.ts';
import { VersionNotAvailableError } from '../docker/errors.ts';
import type { Delivered, DeliveredFile } from './spread-software.ts';

export type UpstreamSources = {
  /** Folder for what the worker downloads for hosts that reach no site. */
  readonly downloads: string;
  /** Folder with the files that hosts share with the Machine image. */
  readonly rootfs: string;
  readonly digestOf: (path: string) => Promise<string>;
};

/** Asks upstream for the digests that neither `pins` nor Slipway's table has. @throws DownloadError, DigestError */
export async function resolveSoftware(software: Software, options: Parameters<typeof resolveFile>[1]): Promise<PinnedSoftware> {
  const wanted = listUpstream(software);
  const [files, images] = await Promise.all([
    Promise.all(wanted.files.map(async (file) => [file.url, await resolveFile(file, options)] as const)),
    Promise.all(wanted.images.map((image) => resolveImage(image, software.architecture, options))),
  ]);
  return { files: Object.fromEntries(files), images };
}

/** Returns a function that tells what a host must fetch of pinned software, and how it assembles that. */
export function createUpstreamSoftware({ downloads, rootfs, digestOf }: UpstreamSources) {
  const underWay = new Map<string, Promise<void>>();

  const provide = async (file: PinnedFile, path: string): Promise<void> => {
    if ((await digestOf(path).catch(() => undefined)) === file.digest) return;
    await mkdir(downloads, { recursive: true });
    await downloadFile(file, path).catch((error: unknown) => {
      throw new VersionNotAvailableError(
        `neither a host nor the worker can download a file: ${error instanceof Error ? error.message : String(error)}. Nothing was installed. Retry later, or start the worker with SLIPWAY_MIRROR or with SLIPWAY_SOFTWARE=file`,
      );
    });
  };

  const toDelivered = (file: PinnedFile): DeliveredFile => ({
    ...file,
    url: forHosts(file.url),
    ...(file.tokenUrl !== undefined && { tokenUrl: forHosts(file.tokenUrl) }),
    async open() {
      const path = join(downloads, file.digest);
      // Hosts that need the same file wait for a single download, which continues if one of them is cancelled.
      await underWay.getOrInsertComputed(path, () => provide(file, path).finally(() => underWay.delete(path)));
      return () => createReadStream(path, { highWaterMark: 256 * 1024 });
    },
  });

  const read = (name: string): Promise<string> => readFile(join(rootfs, name), 'utf8');
  const readOwn = async (version: string): Promise<readonly SmallFile[]> => {
    const shared = sharedFiles.map(async (name) => {
      const content = await read(name);
      return { name, content, mode: content.startsWith('#!') ? 0o755 : 0o644 };
    });
    const config = (await read(containerdConfig.from)).replace('@PAUSE@', releaseOf(version).pause);
    return [...(await Promise.all(shared)), { name: containerdConfig.to, content: config }];
  };

  return async (software: Software, pinned: PinnedSoftware): Promise<Delivered> => {
    const files = listUpstream(software).files.map((file) => ({ ...file, digest: pinned.files[file.url] ?? '' }));
    const images = pinned.images.map((image) => ({
      ...image,
      manifestDigest: hash('sha256', image.manifest),
      indexBytes: Buffer.byteLength(image.index),
    }));
    const assembly = assemble({ files, images, own: images.length === 0 ? [] : await readOwn(software.version) });
    // Images share layers.
    const unique = new Map([...files, ...images.flatMap(({ blobs }) => blobs)].map((file) => [file.digest, file]));
    return {
      id: `upstream-${software.version}-linux-${software.architecture}-${hash('sha256', JSON.stringify(assembly)).slice(0, 12)}`,
      files: [...unique.values()].map(toDelivered),
      assembly,
    };
  };
}

/** Returns the URL that a host asks. A mirror's login stays on the worker. */
function forHosts(official: string): string {
  const { origin, pathname, search } = locate(official);
  return `${origin}${pathname}${search}`;
}
