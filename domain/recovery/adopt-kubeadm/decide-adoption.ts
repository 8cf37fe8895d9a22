import type { DesiredCluster } from '../../../api/desired-cluster.ts';
import { isReachedAtMachine } from '../../../api/own-endpoint.ts';
import { describeCluster } from './manifest.ts';
import { findDifferences, type Difference } from './differences.ts';
import { endpointOf } from './endpoint.ts';
import type { KubeadmFacts } from './facts.ts';
import { findObstacles, type Installation, type Obstacle } from './obstacles.ts';
import type { NodeGroup } from './worker-groups.ts';
import type { Fields } from '../../../api/generate/generated-forms.ts';
import { isMap } from '../../../api/read/manifest-document.ts';
import type { ManifestProblem } from '../../../api/read/manifest-problem.ts';
import { parseManifest } from '../../../api/read/parse-manifest.ts';
import { holdsSecret } from '../../../api/validation/hidden.ts';
import { renderDocuments } from '../../kubeadm/render-documents.ts';

export type KubeadmAdoption = {
  readonly action: 'adopt' | 'refuse';
  /** Why the cluster cannot be adopted. Empty: it can. */
  readonly reasons: readonly Obstacle[];
  readonly differences: readonly Difference[];
  /** The cluster as Slipway would manage it. Undefined: it could not be described. */
  readonly described?: { readonly manifest: string; readonly desired: DesiredCluster; readonly owners: ReadonlyMap<string, NodeGroup> };
};

/** Name that kubeadm gives to a cluster if the user gives none. */
const usualName = 'kubernetes';

/** Returns the name that the user gave, else the cluster's name in kubeadm's configuration. */
export function nameOf({ cluster }: KubeadmFacts, wanted?: string): string {
  const known = cluster?.configuration['clusterName'];
  return wanted ?? (typeof known === 'string' && known !== '' ? known : usualName);
}

/** Decides whether Slipway can manage an existing kubeadm cluster, and describes it as a manifest. */
export function decideAdoption(facts: KubeadmFacts, { name, ...installation }: Installation & { readonly name: string }): KubeadmAdoption {
  const { cluster, hosts } = facts;
  const reasons = findObstacles(facts, installation);
  const endpoint = cluster === undefined ? undefined : endpointOf({ cluster, hosts });
  if (cluster === undefined || endpoint === undefined) return { action: 'refuse', reasons, differences: [] };
  const { documents, owners } = describeCluster(name, cluster, hosts, endpoint);
  const settled = settleManifest(documents);
  if (!('problems' in settled)) {
    const { text: manifest, desired, unsaid } = settled;
    const differences = [...findDifferences(cluster, hosts, { owners, unsaid, isFixed: isReachedAtMachine(desired) })];
    return { action: reasons.length === 0 ? 'adopt' : 'refuse', reasons, differences, described: { manifest, desired, owners } };
  }
  const differences = [...findDifferences(cluster, hosts, { owners, unsaid: [], isFixed: false })];
  // Obstacles in the cluster itself are reported first, because they explain the problem better than errors in the
  // generated manifest.
  const refused = settled.problems.map(({ path, message, expected }) => ({
    message: `no manifest can describe the cluster: ${path}: ${message}`,
    next: `In a manifest: ${expected}.`,
  }));
  return { action: 'refuse', reasons: reasons.length === 0 ? refused : reasons, differences };
}

type SettledManifest = {
  readonly text: string;
  readonly desired: DesiredCluster;
  /** Settings of the cluster that a manifest cannot contain. */
  readonly unsaid: readonly ManifestProblem[];
};

/** Paths of kubeadm settings that may be left out of the manifest. The cluster works without them. */
const leftOut = /^spec\.(?:template\.spec\.)?(kubeadmConfigSpec|joinConfiguration)\./;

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
    if (parsed.ok) return { text: renderDocuments(kept.map((each) => withReferences(each))), desired: parsed.cluster, unsaid };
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

/** Replaces the secrets among the components' variables by references such as ${APISERVER_HTTPS_PROXY}, because a manifest goes into Git. */
function withReferences(value: unknown, path: readonly string[] = []): unknown {
  if (Array.isArray(value)) return value.map((item) => withReferences(item, path));
  if (!isMap(value)) return value;
  const { name, value: text } = value;
  if (path.at(-1) === 'extraEnvs' && typeof name === 'string' && typeof text === 'string' && holdsSecret(name, text)) {
    const component = path[path.indexOf('clusterConfiguration') + 1];
    return { ...value, value: `\${${`${component}_${name}`.replaceAll(/\W/g, '_').toUpperCase()}}` };
  }
  return Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, withReferences(inner, [...path, key])]));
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
