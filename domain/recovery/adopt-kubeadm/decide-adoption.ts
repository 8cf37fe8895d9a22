import type { DesiredCluster } from '../../../api/desired-cluster.ts';
import { describeCluster, filesOf } from './manifest.ts';
import { findDifferences, findStorageObstacles, type Difference } from './differences.ts';
import { endpointOf } from './endpoint.ts';
import type { KubeadmFacts } from './facts.ts';
import { findObstacles, type Installation, type Obstacle } from './obstacles.ts';
import type { NodeGroup } from './worker-groups.ts';
import type { Fields } from '../../../api/generate/generated-forms.ts';
import { isMap, valueIn } from '../../../api/read/manifest-document.ts';
import type { ManifestProblem } from '../../../api/read/manifest-problem.ts';
import { parseManifest } from '../../../api/read/parse-manifest.ts';
import { renderDocuments } from '../../kubeadm/render-documents.ts';

export type KubeadmAdoption = {
  readonly action: 'adopt' | 'refuse';
  /** Why the cluster cannot be adopted. Empty: it can. */
  readonly reasons: readonly Obstacle[];
  readonly differences: readonly Difference[];
  /** The cluster as Slipway would manage it. Undefined: it could not be described. */
  readonly described?: {
    /** Has no secret: it refers to `privateFiles`. */
    readonly manifest: string;
    /** Contents of the files that may be secret, by their paths relative to the manifest. */
    readonly privateFiles: Readonly<Record<string, string>>;
    readonly desired: DesiredCluster;
    readonly owners: ReadonlyMap<string, NodeGroup>;
  };
};

/** Name that kubeadm gives to a cluster if the user gives none. */
const usualName = 'kubernetes';

/** Returns the name that the user gave, else the cluster's name in kubeadm's configuration. */
export function nameOf({ cluster }: KubeadmFacts, wanted?: string): string {
  const known = cluster?.configuration['clusterName'];
  return wanted ?? (typeof known === 'string' && known !== '' ? known : usualName);
}

type Request = Installation & {
  readonly name: string;
  /** IDs of the differences that the user accepts. */
  readonly accept?: readonly string[];
};

/** Decides whether Slipway can manage an existing kubeadm cluster, and describes it as a manifest. */
export function decideAdoption(facts: KubeadmFacts, { name, accept = [], ...installation }: Request): KubeadmAdoption {
  const { cluster, hosts } = facts;
  const reasons = findObstacles(facts, installation);
  const endpoint = cluster === undefined ? undefined : endpointOf({ cluster, hosts });
  if (cluster === undefined || endpoint === undefined) return { action: 'refuse', reasons, differences: [] };
  const { documents, owners } = describeCluster(name, cluster, hosts, endpoint);
  const settled = settleManifest(documents);
  if (!('problems' in settled)) {
    const { desired, unsaid } = settled;
    const differences = findDifferences(cluster, hosts, { owners, unsaid, desired });
    const all = [...reasons, ...findStorageObstacles(hosts, desired), ...notAccepted(differences, accept)];
    const described = { ...renderManifest(name, settled.documents, owners), desired, owners };
    return { action: all.length === 0 ? 'adopt' : 'refuse', reasons: all, differences, described };
  }
  const differences = findDifferences(cluster, hosts, { owners, unsaid: [] });
  // Obstacles in the cluster itself are reported first, because they explain the problem better than errors in the
  // generated manifest.
  const refused = settled.problems.map(({ path, message, expected }) => ({
    message: `no manifest can describe the cluster: ${path}: ${message}`,
    next: `In a manifest: ${expected}.`,
  }));
  return { action: 'refuse', reasons: reasons.length === 0 ? refused : reasons, differences };
}

function notAccepted(differences: readonly Difference[], accept: readonly string[]): readonly Obstacle[] {
  const ids = differences.flatMap(({ id }) => id ?? []);
  const open = ids.filter((id) => !accept.includes(id));
  if (open.length === 0) return [];
  return [
    {
      message: `new Machines would lack what the manifest cannot take over: ${open.length === 1 ? 'difference' : 'differences'} ${open.join(', ')}`,
      next: `Follow the advice for each, or accept the loss: --accept ${ids.join(',')}`,
    },
  ];
}

/** Renders the manifest. Files that may be secret become references such as ${file:prod-files/prod-md-0/etc/example.conf}. */
function renderManifest(cluster: string, documents: readonly Fields[], owners: ReadonlyMap<string, NodeGroup>) {
  const privateFiles: Record<string, string> = {};
  const shown = documents.map((document) => {
    const owner = String(valueIn(document, ['metadata', 'name']));
    const group = owners.get(owner);
    return withReferences(document, (path, content) => {
      if (group !== undefined && filesOf(group).some((file) => file.path === path && file.isPublic === true)) return content;
      const file = `${cluster}-files/${owner}${path}`;
      privateFiles[file] = content;
      return `\${file:${file}}`;
    });
  });
  return { manifest: renderDocuments(shown), privateFiles };
}

type SettledManifest = {
  readonly documents: readonly Fields[];
  readonly desired: DesiredCluster;
  /** Settings of the cluster that a manifest cannot contain. */
  readonly unsaid: readonly ManifestProblem[];
};

/** Paths of kubeadm settings that may be left out of the manifest. The cluster works without them. */
const leftOut = /^spec\.(?:template\.spec\.)?(kubeadmConfigSpec|joinConfiguration|files)[.[]/;

/**
 * Removes unsupported kubeadm settings from an adopted cluster's generated manifest until it is valid, and lists them in `unsaid`. Returns
 * `problems` if other errors remain.
 */
function settleManifest(documents: readonly Fields[]): SettledManifest | { readonly problems: readonly ManifestProblem[] } {
  const unsaid: ManifestProblem[] = [];
  let kept = documents;
  for (;;) {
    const text = renderDocuments(kept);
    const parsed = parseManifest(text);
    if (parsed.ok) return { documents: kept, desired: parsed.cluster, unsaid };
    // Removes one refused setting at a time and validates again, because a removal may solve other problems and shifts list indexes.
    const problem = parsed.problems.find(({ path }) => leftOut.test(path));
    const next =
      problem === undefined
        ? kept
        : kept.map((document, index) => (index === problem.document - 1 ? take(document, splitPath(problem.path)) : document));
    if (problem === undefined || renderDocuments(next) === text) return { problems: parsed.problems };
    unsaid.push(problem);
    kept = next;
  }
}

/** Replaces the content of each entry of `files` by what `showFile` returns, because a manifest goes into Git. */
function withReferences(value: unknown, showFile: (path: string, content: string) => string, path: readonly string[] = []): unknown {
  if (Array.isArray(value)) return value.map((item) => withReferences(item, showFile, path));
  if (!isMap(value)) return value;
  if (path.at(-1) === 'files') return { ...value, content: showFile(String(value['path']), String(value['content'])) };
  return Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, withReferences(inner, showFile, [...path, key])]));
}

/** Splits a path such as "spec.a[2].name" into its parts. */
function splitPath(path: string): readonly string[] {
  return path.split(/[.[\]]+/).filter((part) => part !== '');
}

/** Returns a copy of a manifest document without the value at a path. If the path leads into a list, the whole list entry is removed. */
function take(fields: Fields, [first = '', ...rest]: readonly string[]): Fields {
  const { [first]: inner, ...others } = fields;
  if (Array.isArray(inner) && rest.length > 0) return { ...fields, [first]: inner.filter((_, index) => String(index) !== rest[0]) };
  return isMap(inner) && rest.length > 0 ? { ...fields, [first]: take(inner, rest) } : others;
}
