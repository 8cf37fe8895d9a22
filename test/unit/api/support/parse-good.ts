import type { DesiredCluster } from '../../../../api/desired-cluster.ts';
import { isMap } from '../../../../api/read/manifest-document.ts';
import { describeProblem, type ManifestProblem } from '../../../../api/read/manifest-problem.ts';
import { parseDocuments, parseManifest, type ManifestResult } from '../../../../api/read/parse-manifest.ts';
import { bare, makeManifest, type Fields, type Setting } from './small-manifest.ts';
import type { HostPoolsResult } from '../../../../api/read/parse-host-pools.ts';

type Good = { readonly cluster: DesiredCluster; readonly warnings: readonly string[] };

const takeGood = (result: ManifestResult): Good => {
  if (!result.ok) throw new Error(`The manifest is refused:\n${result.problems.map(describeProblem).join('\n')}`);
  return { cluster: result.cluster, warnings: result.warnings.map(describeProblem) };
};

/** Parses a manifest that must be valid. Warnings are returned as text. */
export const parseGood = (text: string): Good => takeGood(parseManifest(text));

/** Returns a deep copy without undefined fields. */
const copyOf = (fields: Fields): Fields => {
  const copy: unknown = JSON.parse(JSON.stringify(fields));
  return isMap(copy) ? copy : {};
};

/** Parses documents without writing them as text first, which takes half the time. Each document counts as one line. */
export const parseFields = (documents: readonly Fields[]): ManifestResult => {
  const places = documents.map((fields, index) => {
    const place = () => ({ line: index + 1, column: 1 });
    return { number: index + 1, value: copyOf(fields), locate: place, locateKey: place };
  });
  return parseDocuments({ documents: places, problems: [], warnings: [] });
};

export const parseGoodFields = (documents: readonly Fields[]): Good => takeGood(parseFields(documents));

/** Sets the given fields in a minimal manifest, and returns the parsed cluster. */
export const clusterOf = (...settings: readonly Setting[]): DesiredCluster => parseGoodFields(makeManifest(...settings)).cluster;

const bareClusters = new Map<string, DesiredCluster>();

/** Returns the cluster parsed from a minimal manifest that has an object of the given kind. The result is cached for speed. */
export const bareCluster = (kind: string): DesiredCluster => {
  const cluster = bareClusters.get(kind) ?? clusterOf(bare(kind));
  bareClusters.set(kind, cluster);
  return cluster;
};

/** Returns the validation problems of a manifest's text or of a parse result; an empty list if the manifest is valid. */
export const problemsIn = (manifest: string | ManifestResult | HostPoolsResult): readonly ManifestProblem[] => {
  const result = typeof manifest === 'string' ? parseManifest(manifest) : manifest;
  return result.ok ? [] : result.problems;
};

/** Returns a manifest's validation problems as text, without their positions in the file. */
export const adviceOf = (text: string): readonly string[] =>
  problemsIn(text).map(({ path, message, expected }) => `${path}: ${message}; ${expected}`);

export const problemsOf = (manifest: string | ManifestResult | HostPoolsResult): readonly string[] =>
  problemsIn(manifest).map(describeProblem);
