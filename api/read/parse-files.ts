import { DEFAULT_FLEET, DEFAULT_WAVE, type DesiredFleet, type Wave } from '../fleet.ts';
import { inOneRun, type RenderTemplates } from '../go-template.ts';
import { selects } from '../label-selector.ts';
import { LIMITS } from '../limits.ts';
import { labelsOfCluster } from '../machine-labels.ts';
import { expandTopologies, kindOf } from '../topology/expand-topology.ts';
import { parseDuration } from '../validation/durations.ts';
import { checkDuplicates } from '../validation/references.ts';
import { notUsed } from '../validation/warning.ts';
import { listProblems } from './check-manifest.ts';
import { fillReferences, readNoReference, type ReadReference } from './fill-references.ts';
import { problemAt, type ManifestDocument } from './manifest-document.ts';
import type { ManifestProblem } from './manifest-problem.ts';
import { findEmptyFiles, findJoinedFiles, findMistypedAddons, type MissingInput } from './missing-input.ts';
import { parseDocuments, type ParsedManifest } from './parse-manifest.ts';
import { ofKind, readResources, type Resource } from './read-resources.ts';
import { splitClusters, labelsOf, nameOf, selectorOf } from './split-clusters.ts';
import { problemOfText } from './text-problem.ts';
import { readFiles, type ManifestText, type ReadDocuments } from './yaml-documents.ts';

/** The manifest of one cluster. `documents` have its topology expanded. */
export type ClusterManifest = ParsedManifest & { readonly documents: readonly ManifestDocument[] };

type Parsed = {
  readonly ok: true;
  readonly manifests: readonly ClusterManifest[];
  /** Undefined: the files have one cluster and no Fleet. */
  readonly fleet?: DesiredFleet;
  readonly warnings: readonly ManifestProblem[];
};
type Refused = { readonly ok: false; readonly problems: readonly ManifestProblem[] };

export type ParsedFiles = (Parsed & { readonly missing: readonly MissingInput[] }) | Refused;

/**
 * Reads the manifests of one cluster or of a fleet. Returns the problems of all clusters at once, instead of throwing.
 * @param options.skipped the files in the same folders that the caller has not read
 */
export const parseFiles = async (
  files: readonly ManifestText[],
  render: RenderTemplates,
  {
    skipped = [],
    readReference = readNoReference,
  }: { readonly skipped?: readonly MissingInput[]; readonly readReference?: ReadReference } = {},
): Promise<ParsedFiles> => {
  const read = readFiles(files);
  const empty = findEmptyFiles(files, read.documents);
  const missing = [...skipped, ...empty, ...findJoinedFiles(files, read), ...findMistypedAddons(read)];
  const parsed = await parseClusters(read, { source: files[0]?.source, render, missing, readReference });
  if (!parsed.ok) return parsed;
  const ofEmpty = empty.map(({ source, why, remedy }) =>
    problemOfText({ source, wrong: notUsed(`the file ${why}`, `${remedy}, or leave it out`) }),
  );
  return { ...parsed, warnings: [...parsed.warnings, ...ofEmpty], missing: [...missing, ...parsed.manifests.flatMap(findUnselecting)] };
};

/** Returns the add-ons that select no Cluster. A cluster's documents include none that selects only other Clusters. */
const findUnselecting = ({ cluster, documents }: ClusterManifest): readonly MissingInput[] =>
  documents.flatMap((document) => {
    const selector = selectorOf(document);
    if (selector === undefined || selects(selector, labelsOfCluster({ ...cluster.metadata, name: cluster.name }))) return [];
    const reason = { why: 'has it, but with a clusterSelector that matches no Cluster', remedy: 'correct the clusterSelector' };
    return [{ source: document.source ?? '', ...reason, kinds: [kindOf(document)], names: [nameOf(document)], selector }];
  });

type Reading = {
  readonly source: string | undefined;
  readonly render: RenderTemplates;
  readonly missing: readonly MissingInput[];
  readonly readReference: ReadReference;
};

const parseClusters = async (read: ReadDocuments, { source, render, missing, readReference }: Reading): Promise<Parsed | Refused> => {
  const heads = read.documents.filter((document) => ['Cluster', 'Fleet'].includes(kindOf(document)));
  const others = read.documents.filter((document) => kindOf(document) !== 'Fleet');
  const clusters = heads.filter((document) => kindOf(document) === 'Cluster');
  const parse = (manifests: readonly ReadDocuments[]): Parsed | Refused => {
    const filled = manifests.map((manifest) => fillReferences(manifest, readReference));
    const unresolved = filled.flatMap((manifest) => manifest.unresolved);
    if (unresolved.length === 0) return parseEach(filled, source);
    return { ok: false, problems: listProblems([...filled.flatMap(({ problems }) => problems), ...unresolved]) };
  };
  if (clusters.length === 0 || heads.length === 1) return parse([await expandTopologies({ ...read, documents: others }, render)]);

  // The document that cannot be read may be one that many clusters need, so their checks would only mislead.
  const early = [...read.problems, ...checkCount(clusters)];
  if (early.length > 0) return { ok: false, problems: listProblems(early) };
  const { resources } = readResources(heads);
  const duplicates = checkDuplicates(ofKind(resources, 'Cluster'));
  if (duplicates.length > 0) return { ok: false, problems: listProblems(duplicates) };
  const parsed = parse(await splitClusters(others, inOneRun(render), missing));
  const { fleet, problems, warnings } = readFleet(resources);
  if (!parsed.ok || problems.length > 0) return { ok: false, problems: listProblems([...problems, ...(parsed.ok ? [] : parsed.problems)]) };
  return { ...parsed, fleet, warnings: listProblems([...read.warnings, ...warnings, ...parsed.warnings]) };
};

const parseEach = (manifests: readonly ReadDocuments[], source: string | undefined): Parsed | Refused => {
  const results = manifests.map((manifest) => ({ ...parseDocuments(manifest, source), documents: manifest.documents }));
  const parsed = results.filter((result) => result.ok);
  return parsed.length === results.length
    ? { ok: true, manifests: parsed, warnings: parsed.flatMap(({ warnings }) => warnings) }
    : { ok: false, problems: results.flatMap((result) => (result.ok ? [] : result.problems)) };
};

const checkCount = (clusters: readonly ManifestDocument[]): readonly ManifestProblem[] =>
  clusters.slice(LIMITS.clusters, LIMITS.clusters + 1).map((document) =>
    problemAt(document, ['kind'], {
      reason: 'Too long',
      message: `the files have ${clusters.length} Clusters`,
      expected: `split them into fleets of at most ${LIMITS.clusters}`,
    }),
  );

/** Puts each Cluster into the first wave that selects it. Without a Fleet, all are in one wave. */
const readFleet = (resources: readonly Resource[]) => {
  const [fleet, ...more] = ofKind(resources, 'Fleet');
  const written = fleet?.manifest?.spec.waves ?? [{ name: DEFAULT_WAVE.name }];
  const inWave = Map.groupBy(ofKind(resources, 'Cluster'), ({ document }) =>
    written.findIndex(({ clusterSelector = {} }) => selects(clusterSelector, labelsOf(document))),
  );
  const waves = written.map(
    ({ name, maxConcurrency = DEFAULT_WAVE.maxConcurrency, soak = '0', approval = DEFAULT_WAVE.approval }, index): Wave => ({
      name,
      clusters: (inWave.get(index) ?? []).map((cluster) => cluster.name).toSorted(),
      maxConcurrency,
      soakMs: parseDuration(soak) ?? DEFAULT_WAVE.soakMs,
      approval,
    }),
  );
  const problems = [
    ...(fleet?.problems ?? []),
    ...more.map(({ document }) =>
      problemAt(document, ['kind'], {
        reason: 'Forbidden',
        message: 'one command applies one Fleet',
        expected: 'apply the other separately',
      }),
    ),
    ...(inWave.get(-1) ?? []).map(({ document }) =>
      problemAt(document, ['metadata', 'name'], {
        message: 'no wave of the Fleet selects this Cluster',
        expected: 'give it the labels of a wave, or add a last wave without a clusterSelector',
      }),
    ),
  ];
  const warnings = waves.flatMap(({ clusters }, index) =>
    fleet === undefined || clusters.length > 0
      ? []
      : [problemAt(fleet.document, ['spec', 'waves', index, 'name'], notUsed('this wave has no Cluster', 'check its clusterSelector'))],
  );
  return { fleet: { name: fleet?.name ?? DEFAULT_FLEET, waves }, problems, warnings };
};
