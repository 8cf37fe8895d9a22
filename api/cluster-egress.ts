import type { SecretValue } from './secrets/secret-value.ts';

/** How a cluster's Machines reach what is outside of it: through a proxy, with own certificate authorities, and from which registries. */
export type ClusterEgress = {
  readonly proxy?: EgressProxy;
  /** Certificate authorities as PEM, which the Machines trust beside their system's. */
  readonly caCertificates?: SecretValue;
  /** Sorted by host. */
  readonly registries: readonly Registry[];
};

export type EgressProxy = {
  /** Has no login, path or final slash. */
  readonly url: string;
  /** Hosts, domains and networks that are reached directly, beside the cluster's own. */
  readonly noProxy: readonly string[];
  /** A Login as JSON. */
  readonly credentials?: SecretValue;
};

export type Registry = {
  /** Host and port as in the names of images, or ANY_REGISTRY. */
  readonly host: string;
  /** URLs that are asked first, in this order. A mirror's login and authority are those of the entry for its own host. */
  readonly mirrors: readonly string[];
  /** A Login as JSON. */
  readonly credentials?: SecretValue;
  readonly caCertificates?: SecretValue;
  readonly insecureSkipVerify?: true;
};

/** Stands for each registry that has no mirrors or authority of its own. */
export const ANY_REGISTRY = '*';

/** Returns the name by which containerd looks up a registry. Docker's config.json has other names for Docker Hub than images have. */
export const registryName = (host: string): string => host.toLowerCase().replace(/^((index|registry-1)\.)?docker\.io(:443)?$/, 'docker.io');

/** Returns whether a mirror's path is the whole path of the registry's API. containerd adds /v2 to any other. */
export const hasApiPath = (mirror: string): boolean => /\/v2(\/|$)/.test(new URL(mirror).pathname);
