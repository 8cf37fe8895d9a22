import { compareNumbered } from '../compare-numbered.mjs';
import { kubernetesMinors } from '../kubernetes-releases.mjs';
import { parseVersion } from './versions.ts';
import type { Check, Wrong } from './wrong.ts';

const RELEASE = /^v?(\d{1,4}\.\d{1,4}\.\d{1,4})$/;

/** Requires a version number as the image tag of CoreDNS, because kubeadm reads from the tag which version it upgrades from. */
export const checkDnsTag: Check<string> = (tag) =>
  tag === '' || RELEASE.test(tag)
    ? undefined
    : {
        message: 'is not a CoreDNS release; kubeadm needs the version in the tag for upgrades',
        expected: 'write a tag such as "v1.12.1"',
      };

/**
 * Returns the CoreDNS version that kubeadm deploys for a Kubernetes version. kubeadm cannot migrate a newer CoreDNS, so with one the next
 * upgrade would fail after replacing the whole control plane.
 */
export const defaultCoreDns = (kubernetesVersion: string): string | undefined => {
  const version = parseVersion(kubernetesVersion);
  return version === undefined ? undefined : kubernetesMinors[`v${version.major}.${version.minor}`]?.coredns;
};

/** Compares two versions of CoreDNS: negative if the first is older; undefined if one is not a version. */
export const compareDnsTags = (first: string, second: string): number | undefined => {
  const [a, b] = [first, second].map((tag) => RELEASE.exec(tag)?.[1]);
  return a === undefined || b === undefined ? undefined : compareNumbered(a, b);
};

/** Refuses a version of CoreDNS that kubeadm of this Kubernetes version could not upgrade. */
export const checkDnsMigration = ({ tag, version }: { readonly tag: string; readonly version: string }): Wrong | undefined => {
  const newest = defaultCoreDns(version);
  if (newest === undefined || (compareDnsTags(tag, newest) ?? 0) <= 0) return undefined;
  return {
    reason: 'Unsupported value',
    message: `kubeadm ${version} cannot migrate from this version of CoreDNS: the newest that it knows is ${newest}`,
    expected: `use "${newest}", or leave it out`,
  };
};
