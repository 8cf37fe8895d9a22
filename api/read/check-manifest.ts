import { LIMITS } from '../limits.ts';
import { checkHelmRules } from '../validation/helm-rules.ts';
import { sortProblems, type ManifestProblem } from './manifest-problem.ts';
import { findResource, readResources, type Resource } from './read-resources.ts';
import { checkBackends, checkContainerMounts } from '../validation/backend-rules.ts';
import { checkClusterConfiguration } from '../validation/certificate-rules.ts';
import { checkClusterNameRules } from '../validation/cluster-name-rules.ts';
import { checkDeploymentRules, checkGroupAnnotations, findIgnoredFields } from '../validation/deployment-rules.ts';
import { checkArgumentRules } from '../validation/argument-rules.ts';
import { checkCloudInit } from '../validation/cloud-init-rules.ts';
import { checkOptions } from '../validation/known-options.ts';
import { checkDroppedFeatures } from '../validation/dropped-features.ts';
import { checkEndpoint } from '../validation/endpoint-rules.ts';
import { checkHostPools } from '../validation/host-pool-rules.ts';
import { checkMachineRules } from '../validation/machine-rules.ts';
import { checkNetworkRules } from '../validation/network-rules.ts';
import { checkOpenStack } from '../validation/openstack-rules.ts';
import { checkProvidedReferences } from '../validation/provided-references.ts';
import { checkProvidedRules } from '../validation/provided-rules.ts';
import { checkCoherence, checkTargets, checkUnused, listUnusedTemplates, warnOfUnused } from '../validation/references.ts';
import { checkRemediationRules } from '../validation/remediation-rules.ts';
import { checkRepeatedSettings } from '../validation/repeated-settings.ts';
import { checkRolloutRules } from '../validation/rollout-rules.ts';
import type { ReadDocuments } from './yaml-documents.ts';
import { findWarnings } from '../validation/warnings.ts';
import { warnOfMade, warnOfWritten } from './saved-objects.ts';
import type { Kind } from '../kinds.ts';

type CheckedManifest = {
  /** The objects that have an effect. */
  readonly resources: readonly Resource[];
  /** Templates that nothing refers to. Their content is not checked, because it may be for an earlier version. */
  readonly unused: readonly Resource[];
  readonly problems: readonly ManifestProblem[];
};

/**
 * Validates the documents of a manifest.
 * @param needed the kind of object that the manifest must contain, and the problem to report if it has none
 */
export const checkManifest = (
  { documents, problems }: ReadDocuments,
  needed: { readonly kind: Kind; readonly problem: ManifestProblem },
): CheckedManifest => {
  const { resources: all, problems: ofKinds, hasUnreadable, hasOtherKinds } = readResources(documents);
  // Missing objects are reported only if all documents could be read, because an unreadable document may contain them.
  const isComplete = problems.length === 0 && !hasUnreadable;
  const unused = isComplete ? listUnusedTemplates(all) : [];
  const resources = all.filter((resource) => !unused.includes(resource));
  return {
    resources,
    unused,
    problems: listProblems([
      ...problems,
      ...ofKinds,
      ...resources.flatMap((resource) => resource.problems),
      ...checkCoherence(resources),
      ...(isComplete ? checkTargets(resources) : []),
      ...(isComplete && !hasOtherKinds ? checkUnused(resources) : []),
      ...(isComplete ? checkProvidedReferences(resources, unused) : []),
      ...checkProvidedRules(resources),
      ...checkHelmRules(resources),
      ...checkBackends(resources),
      ...checkContainerMounts(resources),
      ...checkEndpoint(resources),
      ...checkClusterNameRules(resources),
      ...checkNetworkRules(resources),
      ...checkMachineRules(resources),
      ...checkDeploymentRules(resources),
      ...checkGroupAnnotations(resources),
      ...(isComplete ? checkRemediationRules(resources) : []),
      ...checkRepeatedSettings(resources),
      ...checkRolloutRules(resources),
      ...checkClusterConfiguration(resources),
      ...checkDroppedFeatures(resources),
      ...checkOptions(resources),
      ...checkArgumentRules(resources),
      ...checkCloudInit(resources),
      ...checkHostPools(resources),
      ...checkOpenStack(resources),
      ...(isComplete && findResource(resources, needed.kind) === undefined ? [needed.problem] : []),
    ]),
  };
};

/** Returns the warnings of a valid manifest, sorted by file and line. */
export const listWarnings = ({ documents, warnings }: ReadDocuments, { resources, unused }: CheckedManifest): readonly ManifestProblem[] =>
  sortProblems(
    removeRepeated([
      ...listProblems(warnings),
      ...findWarnings(resources),
      ...findIgnoredFields(resources),
      ...unused.map(warnOfUnused),
      ...warnOfWritten(documents),
      ...warnOfMade(documents),
    ]),
  );

/** Removes repeated problems, sorts them by file and line, and keeps at most LIMITS.problems. */
const listProblems = (problems: readonly ManifestProblem[]): readonly ManifestProblem[] => limit(sortProblems(removeRepeated(problems)));

const limit = (problems: readonly ManifestProblem[]): readonly ManifestProblem[] => {
  const last = problems[LIMITS.problems - 1];
  if (last === undefined || problems.length === LIMITS.problems) return problems;
  const { value: _value, ...first } = last;
  const message = `${problems.length - LIMITS.problems + 1} more problems are not listed`;
  const more: ManifestProblem = { ...first, path: '', reason: 'Too long', message, expected: 'correct the first ones' };
  return [...problems.slice(0, LIMITS.problems - 1), more];
};

const removeRepeated = (problems: readonly ManifestProblem[]): readonly ManifestProblem[] => [
  ...new Map(
    problems.map((problem) => [JSON.stringify([problem.source, problem.line, problem.column, problem.path, problem.message]), problem]),
  ).values(),
];
