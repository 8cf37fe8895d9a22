/** Tells a document that the user has removed from one that only failed to arrive. */
import type { DesiredCluster } from '../desired-cluster.ts';
import { GROUPS, isKind, KIND_NAMES, type Kind } from '../kinds.ts';
import { selects, type LabelSelector } from '../label-selector.ts';
import { labelsOfCluster } from '../machine-labels.ts';
import { textAt } from './manifest-document.ts';
import { isMadeByController } from './saved-objects.ts';
import type { ManifestText, ReadDocuments } from './yaml-documents.ts';

/** Input that has no effect, although the user may expect one, such as a skipped file or an add-on that selects no Cluster. */
export type MissingInput = {
  readonly source: string;
  /** Completes a sentence that begins with `source`, for example "is empty". */
  readonly why: string;
  /** How the user makes the input count. */
  readonly remedy: string;
  /** Kinds of the documents in the missing input. Undefined: unknown. */
  readonly kinds?: readonly string[];
  /** Names that the documents in the missing input may have. Undefined: unknown. */
  readonly names?: readonly string[];
  /** The add-on's clusterSelector. */
  readonly selector?: LabelSelector;
};

/** A document of which a cluster has only one goes by the cluster's name. */
type Named = { readonly kind: string; readonly name: string };

const listValues = (text: string, field: string): readonly string[] =>
  Array.from(text.matchAll(new RegExp(String.raw`\b(?:${field})["']?:\s{0,200}["']?([^\s"',}]+)`, 'g')), ([, value = '']) => value);

/** Returns what a text may hold; undefined if it has no kind that Slipway reads. It parses no YAML, so that it also works for templates. */
export const skimText = (text: string): Pick<MissingInput, 'kinds' | 'names'> | undefined => {
  const written = listValues(text, 'kind').map((kind) => kind.replace(/^Machine(Pool)?$/, 'MachineDeployment'));
  // SOPS encrypts kinds too, unless its configuration says otherwise.
  if (written.some((kind) => kind.startsWith('ENC['))) return {};
  const kinds = KIND_NAMES.filter((kind) => written.includes(kind));
  if (kinds.length === 0) return undefined;
  const names = listValues(text, 'name|clusterName');
  return names.some((name) => /[${&*]|^ENC\[/.test(name)) ? { kinds } : { kinds, names };
};

export const mayHold = ({ kinds, names }: MissingInput, { kind, name }: Named): boolean =>
  (kinds?.includes(kind) ?? true) && (names?.includes(name) ?? true);

/** Returns the files without a document, which a failed `sops -d` or `kustomize build` leaves. Documents in comments count as removed. */
export const findEmptyFiles = (
  files: readonly ManifestText[],
  documents: readonly { readonly source?: string }[],
): readonly MissingInput[] => {
  const filled = new Set(documents.map(({ source }) => source));
  return files
    .filter(({ source, text }) => !filled.has(source) && !/^[ \t]*#[ \t#]*kind:/m.test(text))
    .map(({ source }) => ({ source, why: 'is empty', remedy: 'check the command that writes it' }));
};

/** Returns the files in which a document overwrites the one before it, as after `cat *.yaml`. */
export const findJoinedFiles = (files: readonly ManifestText[], { warnings }: ReadDocuments): readonly MissingInput[] =>
  files.flatMap(({ source, text }) => {
    const repeated = warnings.filter((warning) => warning.source === source && warning.reason === 'Duplicate value');
    const lines = repeated.length === 0 ? [] : text.split('\n');
    const second = repeated.find(({ line }) => lines[line - 1]?.startsWith('kind:'));
    if (second === undefined) return [];
    return [
      {
        source,
        why: `has a second kind in one document, in line ${second.line}`,
        remedy: 'write --- between documents',
        ...skimText(text),
      },
    ];
  });

/** Returns the add-ons of an unknown kind. They get only a warning, because other controllers have kinds in the same API group. */
export const findMistypedAddons = ({ documents }: ReadDocuments): readonly MissingInput[] =>
  documents
    .filter((document) => textAt(document, ['apiVersion'])?.startsWith(`${GROUPS.addons}/`))
    .filter((document) => !isKind(textAt(document, ['kind']) ?? '') && !isMadeByController(document))
    .map((document) => ({
      source: document.source ?? '',
      why: 'has this name with a kind that Slipway does not read',
      remedy: 'correct the kind',
      kinds: ['HelmChartProxy', 'ClusterResourceSet'],
      names: [textAt(document, ['metadata', 'name']) ?? ''],
    }));

const each = (kind: Kind, objects: readonly { readonly name: string }[] = []): readonly Named[] =>
  objects.map(({ name }) => ({ kind, name }));

/** Lists the documents without which a manifest is still valid, so that their absence removes something. */
const listOptional = (cluster: DesiredCluster): readonly Named[] => {
  const one = (kind: Kind, settings: unknown) => each(kind, settings === undefined ? [] : [cluster]);
  const { healthChecks, off, rules, problemDetector } = cluster.remediation ?? {};
  return [
    ...each('MachineDeployment', cluster.machineDeployments),
    ...each('HelmChartProxy', cluster.helmReleases),
    ...each('ClusterResourceSet', cluster.resourceSets),
    ...each('ClusterCheck', cluster.checks),
    ...each('MachineDrainRule', cluster.drainRules),
    ...each('MachineHealthCheck', healthChecks),
    ...one('RemediationPolicy', off ?? rules ?? problemDetector),
    ...one('BackupSchedule', cluster.backupSchedule),
    ...one('MaintenanceSchedule', cluster.maintenanceSchedule),
    ...one('ClusterAutoscaler', cluster.autoscaler),
    ...one('ClusterEgress', cluster.egress),
    ...one('ClusterLogin', cluster.oidc),
    ...one('ClusterMirror', cluster.mirror),
  ];
};

/** Returns the documents that a cluster would lose, each with the missing input that may hold it. */
export const findDoubtfulRemovals = (
  current: DesiredCluster,
  manifest: DesiredCluster,
  missing: readonly MissingInput[],
): readonly (Named & { readonly input: MissingInput })[] => {
  const kept = listOptional(manifest);
  const labels = labelsOfCluster({ ...current.metadata, name: current.name });
  // If a selector fits the cluster's present labels, the user has changed those, which is Cluster API's way to uninstall an add-on.
  const doubtful = missing.filter(({ selector }) => selector === undefined || !selects(selector, labels));
  return listOptional(current)
    .filter(({ kind, name }) => !kept.some((other) => other.kind === kind && other.name === name))
    .flatMap((removed) => {
      const holding = doubtful.filter((input) => mayHold(input, removed));
      const input = holding.find(({ names }) => names !== undefined) ?? holding[0];
      return input === undefined ? [] : [{ ...removed, input }];
    });
};
