import type Dockerode from 'dockerode';
import { compareNumbered } from '../../api/compare-numbered.mjs';
import { knownReleases } from '../../api/kubernetes-releases.mjs';
import { demoImageLabel, nftImageLabel } from '../../api/versions.mjs';
import { unknownReason } from '../../domain/version/known-versions.ts';
import { callEngine, findInEngine } from './engine.ts';
import { VersionNotAvailableError } from './errors.ts';
import { machineImage } from './names.ts';

/** Repository of the Machine images that `slipway setup` builds. Their tags are Kubernetes versions. */
const nodeRepository = 'slipway/node';

/** Lists the Kubernetes versions for which this engine has a Machine image, oldest first. */
export async function listNodeVersions(docker: Dockerode, signal?: AbortSignal): Promise<readonly string[]> {
  const images = await callEngine('list images', signal, (options) =>
    docker.listImages({ filters: { reference: [nodeRepository] }, ...options }),
  );
  const tags = images.flatMap((image) => image.RepoTags ?? []);
  const versions = tags
    .filter((tag) => tag.startsWith(`${nodeRepository}:`))
    .map((tag) => tag.slice(nodeRepository.length + 1))
    .filter((tag) => /^v\d+\.\d+\.\d+/.test(tag));
  return [...new Set(versions)].sort(compareNumbered);
}

/**
 * Checks that the engine has the images that a Machine needs. @throws VersionNotAvailableError if not; its message
 * names the command that provides the image
 */
export async function checkMachineImage(
  docker: Dockerode,
  request: {
    readonly version: string;
    readonly customImage?: string;
    readonly preLoadImages?: readonly string[];
    readonly needsDetector?: boolean;
    readonly needsNft?: boolean;
  },
): Promise<void> {
  const image = machineImage(request);
  await checkPreLoaded(docker, request.preLoadImages ?? []);
  const found = await findImage(docker, image);
  if (found !== undefined && request.needsDetector === true) refuseDemoImage(found, request.version);
  if (found !== undefined && request.needsNft === true) requireNft(found, request);
  if (found !== undefined) return;
  if (request.customImage !== undefined) {
    throw new VersionNotAvailableError(
      `customImage ${image}: the Docker engine has no such image, and Slipway pulls none by itself. Nothing was started. ` +
        `Run: docker pull ${image} – or leave customImage out for Slipway's own image of ${request.version}.`,
    );
  }
  const unknown = unknownReason(request.version, knownReleases);
  if (unknown !== undefined) throw new VersionNotAvailableError(`${unknown}. Nothing was started. Use one of these, or a customImage.`);
  const versions = await listNodeVersions(docker);
  throw new VersionNotAvailableError(
    `Kubernetes ${request.version}: this host has no Machine image of that version (there is: ${versions.join(', ') || 'none'}). Nothing was started. ` +
      `Run: slipway setup --kubernetes-version ${request.version}`,
  );
}

/** @throws VersionNotAvailableError */
export async function checkPreLoaded(docker: Dockerode, images: readonly string[]): Promise<void> {
  for (const wanted of images) {
    if ((await findImage(docker, wanted)) !== undefined) continue;
    throw new VersionNotAvailableError(
      `preLoadImages ${wanted}: the Docker engine has no such image, and Slipway pulls none by itself. Nothing was started. ` +
        `Run: docker pull ${wanted} – or take it out of preLoadImages.`,
    );
  }
}

/** Checks that the engine has all images that are about to be loaded into a Machine. @throws VersionNotAvailableError */
export async function requireImages(docker: Dockerode, images: readonly string[]): Promise<void> {
  for (const wanted of images) {
    if ((await findImage(docker, wanted)) !== undefined) continue;
    throw new VersionNotAvailableError(
      `the Docker engine of the worker has no image ${wanted}. Nothing was loaded. Build it there, or run: docker pull ${wanted}`,
    );
  }
}

/** @throws VersionNotAvailableError */
export async function checkLoadBalancerImage(docker: Dockerode, image: string): Promise<void> {
  if ((await findImage(docker, image)) !== undefined) return;
  throw new VersionNotAvailableError(`${image}: the load balancer's image is not on this host. Nothing was started. Run: slipway setup`);
}

/** @throws VersionNotAvailableError if set-up has built this Machine image for the demo. */
function refuseDemoImage({ Config }: Dockerode.ImageInspectInfo, version: string): void {
  if (Config.Labels?.[demoImageLabel] === undefined) return;
  throw new VersionNotAvailableError(
    `Kubernetes ${version}: its Machine image was built for the demo or the tests, without node-problem-detector, which the RemediationPolicy asks for. Nothing was started. ` +
      `Run: slipway setup --kubernetes-version ${version}`,
  );
}

/** @throws VersionNotAvailableError if kube-proxy would not start in nftables mode on Machines of this image */
function requireNft({ Config }: Dockerode.ImageInspectInfo, request: { readonly version: string; readonly customImage?: string }): void {
  if (Config.Labels?.[nftImageLabel] !== undefined) return;
  const { version, customImage } = request;
  throw new VersionNotAvailableError(
    `Kubernetes ${version}: the image ${machineImage(request)} was built without nft, which kube-proxy's mode nftables needs. Nothing was started. ` +
      `Run: slipway setup --kubernetes-version ${version}${customImage === undefined ? '' : ' – then build the customImage again from that image.'}`,
  );
}

export function findImage(docker: Dockerode, image: string): Promise<Dockerode.ImageInspectInfo | undefined> {
  return findInEngine(`look for the image ${image}`, undefined, () => docker.getImage(image).inspect());
}
