import { readFileSync } from 'node:fs';
import { kubernetesMinors, newestRelease, releaseBefore } from '../../api/kubernetes-releases.mjs';
import { page, table } from './markdown.ts';

/** Returns the page that lists each minor version of Kubernetes with its components. */
export function printReleases(): string {
  const rows = Object.entries(kubernetesMinors).toReversed();
  const components = rows.map(([minor, row]) => [
    minor,
    row.release,
    row.endOfSupport,
    row.etcd,
    row.coredns,
    row.pause,
    row.containerd ?? "Debian's",
  ]);
  const removed = rows.flatMap(([minor, { dropped }]) =>
    (dropped.etcd ?? []).map((etcd) => `From ${minor} on, Slipway refuses etcd ${etcd}.\n`),
  );
  return page('Kubernetes versions', {
    from: 'api/kubernetes-releases.mjs',
    parts: [
      'Other patch releases of these minor versions work as well; in Docker after `slipway setup --kubernetes-version vX.Y.Z`.\n',
      table(['minor', 'release', 'supported until', 'etcd', 'CoreDNS', 'pause', 'containerd'], components),
      ...removed,
    ],
  });
}

/** Paths, relative to docs/, of the examples and pages that mention Kubernetes versions. */
const paths = [
  ...['demo', 'every-option', 'ha', 'hosts', 'in-memory', 'node-options', 'openstack', 'upgrade', 'v1beta2'].map(
    (name) => `../examples/${name}.yaml`,
  ),
  'cluster-class.md',
  'first-cluster.md',
  'setup.md',
  'testing.md',
  'upgrade.md',
];

/**
 * Maps each documentation file to a function that updates the Kubernetes versions in it. The file's newest version becomes the newest that
 * Slipway supports, and older ones become the previous minor version.
 */
export const withCurrentReleases: Readonly<Record<string, () => string>> = Object.fromEntries(
  paths.map((path) => [path, () => renewReleases(readFileSync(new URL(`../${path}`, import.meta.url), 'utf8'))]),
);

export function renewReleases(text: string): string {
  const named = [...new Set(text.match(/\bv1\.\d\d\.\d+\b/g))].toSorted((a, b) => b.localeCompare(a, 'en', { numeric: true }));
  const isCurrent = named.every((release) => [newestRelease, releaseBefore].includes(release));
  if (isCurrent) return text;
  return text.replaceAll(/\bv1\.\d\d\.\d+\b/g, (release) => (release === named[0] ? newestRelease : releaseBefore));
}
