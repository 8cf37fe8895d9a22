import type { PinnedImage } from '../../api/upstream.mjs';

/** What a cluster's hosts fetch for one release and architecture. `files` has the SHA-256 of each file by its URL. */
export type PinnedSoftware = { readonly files: Readonly<Record<string, string>>; readonly images: readonly PinnedImage[] };

/** Where a cluster's hosts get a release from. Without `pinned`, that is the software file. */
export type SoftwareChoice = { readonly pinned?: PinnedSoftware };

type Facts = {
  /** True if the worker may use only software files. */
  readonly isFileOnly: boolean;
  /** The cluster's choices for this release, for any architecture. */
  readonly earlier: readonly SoftwareChoice[];
  /** True if one of the cluster's Nodes has this release. */
  readonly isRunning: boolean;
  /** True if set-up has provided this release on the worker. */
  readonly isSetUp: boolean;
};

/** Decides where a host gets a release from. `ask` means upstream if its sites answer the worker, and else the software file. */
export function decideSource({ isFileOnly, earlier, isRunning, isSetUp }: Facts): {
  readonly action: 'upstream' | 'file' | 'ask';
  readonly reasons: readonly string[];
} {
  if (isFileOnly) return { action: 'file', reasons: ['SLIPWAY_SOFTWARE is "file"'] };
  if (earlier.some(({ pinned }) => pinned !== undefined)) return { action: 'upstream', reasons: ["the cluster has upstream's release"] };
  // A cluster that has no choice, and yet runs the release, is older than choices are.
  if (earlier.length > 0 || (isRunning && isSetUp)) return { action: 'file', reasons: ['the cluster has the software file'] };
  return { action: 'ask', reasons: ['the release is new to the cluster'] };
}

/** Returns the digests that a cluster trusts already, by a file's URL or an image's name. */
export function pinsOf(choices: readonly SoftwareChoice[]): Readonly<Record<string, string>> {
  return Object.fromEntries(
    choices.flatMap(({ pinned }) => [
      ...Object.entries(pinned?.files ?? {}),
      ...(pinned?.images.map(({ name, digest }) => [name, digest] as const) ?? []),
    ]),
  );
}
