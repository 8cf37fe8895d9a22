import { LIMITS } from '../limits.ts';
import { sortProblems, type ManifestProblem } from './manifest-problem.ts';
import { readResources, type Resource } from './read-resources.ts';
import { checkBackends } from '../validation/backend-rules.ts';
import { checkClusterConfiguration } from '../validation/certificate-rules.ts';
import { checkClusterNameRules } from '../validation/cluster-name-rules.ts';
import { checkDeploymentRules, checkGroupAnnotations } from '../validation/deployment-rules.ts';
import { checkDroppedFeatures } from '../validation/dropped-features.ts';
import { checkEndpoint } from '../validation/endpoint-rules.ts';
import { checkHostPools } from '../validation/host-pool-rules.ts';
import { checkMachineRules } from '../validation/machine-rules.ts';
import { checkNetworkRules } from '../validation/network-rules.ts';
import { checkOpenStack } from '../validation/openstack-rules.ts';
import { checkProvidedReferences } from '../validation/provided-references.ts';
import { checkProvidedRules } from '../validation/provided-rules.ts';
import { checkReferences } from '../validation/references.ts';
import { checkRemediationRules } from '../validation/remediation-rules.ts';
import { checkRepeatedSettings } from '../validation/repeated-settings.ts';
import { checkRolloutRules } from '../validation/rollout-rules.ts';
import type { ReadDocuments } from './yaml-documents.ts';
import { findWarnings } from '../validation/warnings.ts';
import { warnOfMade, warnOfWritten } from './saved-objects.ts';

type CheckedManifest = {
  readonly resources: readonly Resource[];
  /** Problems in the order in which the checks found them. {@link listProblems} sorts them. */
  readonly problems: readonly ManifestProblem[];
  /** False if a document of the manifest could not be read. An object that seems to be missing may be in that document. */
  readonly isComplete: boolean;
};

/** Validates the documents of a manifest. Does not require a Cluster or an SSHHostPool; the callers check for the one that they need. */
export const checkManifest = ({ documents, problems }: ReadDocuments): CheckedManifest => {
  const { resources, problems: shape, hasUnreadable, hasOtherKinds } = readResources(documents);
  const isComplete = problems.length === 0 && !hasUnreadable;
  return {
    resources,
    isComplete,
    problems: [
      ...problems,
      ...shape,
      ...checkReferences({ resources, isComplete, hasOtherKinds }),
      ...(isComplete ? checkProvidedReferences(resources) : []),
      ...checkProvidedRules(resources),
      ...checkBackends(resources),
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
      ...checkHostPools(resources),
      ...checkOpenStack(resources),
    ],
  };
};

/** Returns the warnings of a valid manifest, sorted by file and line. */
export const listWarnings = ({ documents, warnings }: ReadDocuments, resources: readonly Resource[]): readonly ManifestProblem[] =>
  sortProblems([...listProblems(warnings), ...findWarnings(resources), ...warnOfWritten(documents), ...warnOfMade(documents)]);

/** Removes repeated problems, sorts them by file and line, and keeps at most LIMITS.problems. */
export const listProblems = (problems: readonly ManifestProblem[]): readonly ManifestProblem[] =>
  limit(sortProblems(removeRepeated(problems)));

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
