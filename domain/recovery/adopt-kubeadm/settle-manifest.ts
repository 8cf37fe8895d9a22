import type { DesiredCluster } from '../../../api/desired-cluster.ts';
import type { Fields } from '../../../api/generate/generated-forms.ts';
import { isMap } from '../../../api/read/manifest-document.ts';
import type { ManifestProblem } from '../../../api/read/manifest-problem.ts';
import { parseManifest } from '../../../api/read/parse-manifest.ts';
import { renderDocuments } from '../../kubeadm/render-documents.ts';

export type SettledManifest = {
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
export function settleManifest(documents: readonly Fields[]): SettledManifest | { readonly problems: readonly ManifestProblem[] } {
  const unsaid: ManifestProblem[] = [];
  let kept = documents;
  for (;;) {
    const text = renderDocuments(kept);
    const parsed = parseManifest(text);
    if (parsed.ok) return { text, desired: parsed.cluster, unsaid };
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
