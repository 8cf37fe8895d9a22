import { canonicalHash } from './canonical-hash.ts';
import type { Json } from './migration.ts';

/** The hashes of Machines' templates as 0.4.0 and earlier releases made them, and the way from there to the second version. */

export type Owner = {
  readonly name?: string;
  readonly version?: string;
  readonly rollout?: { readonly after?: number };
  readonly infrastructure?: Json;
  readonly clusterConfiguration?: { readonly encryptionAlgorithm?: string; readonly etcd?: Json };
  readonly nodeRegistration?: Registration;
  readonly joinNodeRegistration?: Registration;
  readonly join?: { readonly timeouts?: Json };
  readonly bootstrap?: Json;
  readonly failureDomain?: string;
  readonly safeguards?: Json;
};
type Registration = { readonly kubeletExtraArgs?: Json };

export type Owners = { readonly controlPlane?: Owner; readonly machineDeployments?: readonly Owner[] };

/** The first version left out RSA-2048, which had been the default. */
export function firstHash(owner: Owner, version: string | undefined): string {
  const { encryptionAlgorithm, ...clusterConfiguration } = owner.clusterConfiguration ?? {};
  return hashSettings(encryptionAlgorithm === 'RSA-2048' ? { ...owner, clusterConfiguration } : owner, version);
}

/** The second version leaves out one timeout of control planes. For the data of these releases, nothing else differs. */
export function secondHash(owner: Owner, version: string | undefined): string {
  const { join: { timeouts: before, ...command } = {}, ...others } = owner;
  if (owner.nodeRegistration !== undefined || before === undefined) return `v2:${hashSettings(owner, version)}`;
  const { controlPlaneComponentHealthCheck: _wait, ...timeouts } = before;
  const join = isEmpty(timeouts) ? command : { ...command, timeouts };
  return `v2:${hashSettings(isEmpty(join) ? others : { ...others, join }, version)}`;
}

function hashSettings(owner: Owner, version: string | undefined): string {
  const { infrastructure, clusterConfiguration, join, failureDomain, safeguards } = owner;
  return canonicalHash({
    version,
    infrastructure,
    clusterConfiguration,
    nodeRegistration: withoutCloudProvider(owner.nodeRegistration),
    joinNodeRegistration: withoutCloudProvider(owner.joinNodeRegistration),
    join,
    bootstrap: { ...owner.bootstrap, ntp: undefined },
    failureDomain,
    safeguards,
  });
}

/**
 * Converts a first hash, by finding the owner and the Kubernetes version that it was made from.
 * Without a match it keeps its digits. It then differs from all known specifications, and can still match a manifest that is applied later.
 */
export function convertHash(hash: string, versions: readonly string[], specifications: readonly Owners[]): string {
  if (hash.includes(':')) return hash;
  for (const { controlPlane = {}, machineDeployments = [] } of specifications) {
    for (const owner of [controlPlane, ...machineDeployments, withoutEtcdTag(controlPlane)]) {
      const version = versions.find((each) => firstHash(owner, each) === hash);
      if (version !== undefined) return secondHash(owner, version);
    }
  }
  return `v2:${hash}`;
}

/** Returns the settings of the temporary control planes that update etcd before a minor upgrade. */
function withoutEtcdTag({ clusterConfiguration, ...owner }: Owner): Owner {
  return { ...owner, clusterConfiguration: { ...clusterConfiguration, etcd: { ...clusterConfiguration?.etcd, imageTag: undefined } } };
}

function withoutCloudProvider(registration: Registration | undefined): Registration | undefined {
  return registration && { ...registration, kubeletExtraArgs: { ...registration.kubeletExtraArgs, 'cloud-provider': undefined } };
}

const isEmpty = (value: object): boolean => Object.keys(value).length === 0;
