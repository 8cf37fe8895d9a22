/**
 * Decides which images flannel's DaemonSet runs. A Machine image has one version of each, and Machines often have no registry, so the
 * decisions depend on the images that a Machine really has.
 */
import { compareVersions, parseVersion } from '../../api/validation/versions.ts';
import { flannelImage, networkPoliciesImage, upstreamPoliciesImage } from '../../api/versions.mjs';

/** Images of the containers of flannel's Pod. `policies` is the sidecar kube-network-policies; undefined if the Pod has none. */
export type FlannelImages = { readonly flannel: string; readonly policies?: string };

export type FlannelFacts = {
  /** Images of the cluster's DaemonSet; undefined if the cluster lacks it. */
  readonly running: FlannelImages | undefined;
  /** All images in the container runtime of one Machine. */
  readonly available: readonly string[];
  /** Images that this version of Slipway wants on that Machine. */
  readonly pinned: Required<FlannelImages>;
};

export type FlannelChange =
  /** `needed` lists the images that are new to the DaemonSet. */
  | { readonly action: 'change'; readonly images: FlannelImages; readonly needed: readonly string[]; readonly reasons: readonly string[] }
  /** 'outdated': Slipway has a newer image, but the Machine does not. */
  | { readonly action: 'keep' | 'outdated'; readonly reasons: readonly string[] };

/** Returns the images to install. A container that already runs keeps its image, because other Nodes may have no other. */
export function imagesToInstall({ running, available, pinned }: FlannelFacts, hasPolicies: boolean): FlannelImages {
  const choose = (container: keyof FlannelImages): string =>
    running?.[container] ?? newestOf(available, pinned[container]) ?? pinned[container];
  return { flannel: choose('flannel'), ...(hasPolicies ? { policies: choose('policies') } : {}) };
}

/** Returns the DaemonSet's images that a Machine lacks. Leaves out images that Slipway has not built, because users provide those. */
export function imagesToFetch({ running, available, pinned }: FlannelFacts): readonly string[] {
  return containers.flatMap((container) => {
    const image = running?.[container];
    return image !== undefined && isSlipways(image, pinned[container]) && !available.includes(image) ? [image] : [];
  });
}

/** Decides whether the DaemonSet gets the images of an upgraded Machine. Never downgrades, and keeps an image whose tag is no version. */
export function decideFlannelUpgrade(facts: FlannelFacts): FlannelChange {
  const change = replaceImages(facts, isOlder);
  const { running, pinned } = facts;
  if (change.action === 'change' || running === undefined) return change;
  const reasons = containers.flatMap((container) => {
    const image = running[container];
    return image !== undefined && isOlder(image, pinned[container], pinned[container])
      ? [`${image} stays, because the Machine lacks ${pinned[container]}`]
      : [];
  });
  return reasons.length === 0 ? change : { action: 'outdated', reasons };
}

/** Decides whether a DaemonSet from a backup gets the images of the restored Machine, which is the case if that Machine lacks its own. */
export function decideFlannelRestore(facts: FlannelFacts): FlannelChange {
  const missing = imagesToFetch(facts);
  return replaceImages(facts, (image) => missing.includes(image));
}

const containers = ['flannel', 'policies'] as const;

function replaceImages({ running, available, pinned }: FlannelFacts, isWanted: typeof isOlder): FlannelChange {
  if (running === undefined) return { action: 'keep', reasons: ["the cluster does not have Slipway's flannel"] };
  const changes = containers.flatMap((container) => {
    const [from, to] = [running[container], newestOf(available, pinned[container])];
    return from !== undefined && to !== undefined && isWanted(from, to, pinned[container]) ? [{ container, from, to }] : [];
  });
  if (changes.length === 0) return { action: 'keep', reasons: [`${running.flannel} needs no change`] };
  return {
    action: 'change',
    images: { ...running, ...Object.fromEntries(changes.map(({ container, to }) => [container, to])) },
    needed: changes.map(({ to }) => to),
    reasons: changes.map(({ from, to }) => `${to} replaces ${from}`),
  };
}

function newestOf(available: readonly string[], pinned: string): string | undefined {
  return available
    .filter((image) => isSlipways(image, pinned))
    .toSorted((a, b) => compareTags(a, b, pinned) ?? 0)
    .at(-1);
}

/** Returns the images that Slipway wants on a Machine. Only one that has fetched upstream's kube-network-policies knows it by digest. */
export function pinnedImages(available: readonly string[]): Required<FlannelImages> {
  const isUpstreams = available.some((image) => image.startsWith(`${repositoryOf(upstreamPoliciesImage)}@`));
  return { flannel: flannelImage, policies: isUpstreams ? upstreamPoliciesImage : networkPoliciesImage };
}

/** True if the image is `pinned` or an older release of it, under either name of kube-network-policies. */
function isSlipways(image: string, pinned: string): boolean {
  const repositories = [image, pinned].map(repositoryOf);
  const isSame = repositories[0] === repositories[1] || repositories.every((each) => policyRepositories.includes(each));
  return image === pinned || (isSame && isOlder(image, pinned, pinned));
}

const repositoryOf = (image: string): string => image.slice(0, image.lastIndexOf(':'));
const policyRepositories = [networkPoliciesImage, upstreamPoliciesImage].map(repositoryOf);

function isOlder(image: string, other: string, pinned: string): boolean {
  return (compareTags(image, other, pinned) ?? 0) < 0;
}

/** Negative if the first image has the older version, or the same under another name than `pinned`; undefined if a tag is no version. */
function compareTags(first: string, second: string, pinned: string): number | undefined {
  const [a, b] = [first, second].map((image) => parseVersion(image.slice(image.lastIndexOf(':') + 1)));
  const hasName = (image: string): number => Number(repositoryOf(image) === repositoryOf(pinned));
  return a === undefined || b === undefined ? undefined : compareVersions(a, b) || hasName(first) - hasName(second);
}
