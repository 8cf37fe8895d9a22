import { readFileSync } from 'node:fs';
import { kubernetesMinors, newestRelease, releaseBefore } from '../../api/kubernetes-releases.mjs';
import { code, page, table } from './markdown.ts';

type Dropped = (typeof kubernetesMinors)[string]['dropped'];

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
  const removed = rows.flatMap(([minor, { dropped }]) => describeDropped(dropped).map((what) => [minor, what]));
  return page('Kubernetes versions', {
    from: 'api/kubernetes-releases.mjs',
    parts: [
      'Other patch releases of these minor versions can be built as well: `slipway setup --kubernetes-version vX.Y.Z`.\n',
      table(['minor', 'release', 'supported until', 'etcd', 'CoreDNS', 'pause', 'containerd'], components),
      '## Dropped\n',
      'What a version no longer has. A manifest that names it is refused for that version and later ones.\n',
      table(['version', ''], removed),
    ],
  });
}

const list = (what: string, names: readonly string[]): readonly string[] =>
  names.length === 0 ? [] : [`${what}: ${names.map(code).join(', ')}`];

function describeDropped({ featureGates = [], kubeadmFeatureGates = [], etcd = [], flags = {} }: Dropped): readonly string[] {
  return [
    ...list('feature gates of kubeadm', kubeadmFeatureGates),
    ...list('feature gates', featureGates),
    ...list('etcd', etcd),
    ...Object.entries(flags).flatMap(([program, names]) =>
      list(
        `flags of ${program}`,
        names.map((name) => `--${name}`),
      ),
    ),
  ];
}

/** Paths, relative to docs/, of the examples and pages that mention Kubernetes versions. */
const paths = [
  ...['demo', 'every-option', 'ha', 'hosts', 'in-memory', 'node-options', 'openstack', 'upgrade', 'v1beta2'].map(
    (name) => `../examples/${name}.yaml`,
  ),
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
