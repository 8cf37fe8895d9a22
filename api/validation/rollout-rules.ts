import { APPROVE_BEFORE_ANNOTATION, checkApprovalGates } from '../approval-gates.ts';
import { DEFAULT_REPLICAS } from '../defaults.ts';
import { numberAt, problemAt, problemsAt, textAt, valueAt, type Path } from '../read/manifest-document.ts';
import type { ManifestProblem } from '../read/manifest-problem.ts';
import { ofKind, type Resource } from '../read/read-resources.ts';

/** Checks the Cluster's approval gates, the control plane's maxSurge and each MachineDeployment's progress deadline. */
export const checkRolloutRules = (resources: readonly Resource[]): readonly ManifestProblem[] => [
  ...ofKind(resources, 'Cluster').flatMap(checkGates),
  ...ofKind(resources, 'KubeadmControlPlane').flatMap(checkSurge),
  ...ofKind(resources, 'MachineDeployment').flatMap(checkDeadline),
];

const checkGates = ({ document }: Resource): readonly ManifestProblem[] => {
  const path: Path = ['metadata', 'annotations', APPROVE_BEFORE_ANNOTATION];
  return problemsAt(document, path, checkApprovalGates(textAt(document, path) ?? ''));
};

/** Paths of a KubeadmControlPlane's field maxSurge in v1beta1 and v1beta2. */
const SURGES: readonly Path[] = [
  ['spec', 'rolloutStrategy', 'rollingUpdate', 'maxSurge'],
  ['spec', 'rollout', 'strategy', 'rollingUpdate', 'maxSurge'],
];

/** Refuses maxSurge 0 for a control plane with fewer than three replicas, because removing a Machine first would cost etcd its quorum. */
const checkSurge = ({ document }: Resource): readonly ManifestProblem[] => {
  const replicas = numberAt(document, ['spec', 'replicas']) ?? DEFAULT_REPLICAS;
  if (replicas >= 3) return [];
  return SURGES.filter((path) => String(valueAt(document, path)) === '0').map((path) =>
    problemAt(document, path, {
      message: `a control plane of ${replicas} would lose its majority when the first machine is removed`,
      expected: 'use 1, or set spec.replicas to 3 or more',
    }),
  );
};

/**
 * Checks that progressDeadlineSeconds is larger than minReadySeconds, as for Kubernetes' Deployments.
 * MachineDeployments of v1beta2 have no such deadline.
 */
const checkDeadline = ({ document }: Resource): readonly ManifestProblem[] => {
  const path: Path = ['spec', 'progressDeadlineSeconds'];
  const [deadline, minReady] = [numberAt(document, path), numberAt(document, ['spec', 'minReadySeconds'])];
  if (deadline === undefined || minReady === undefined || deadline > minReady) return [];
  const message = `a machine must be ready for ${minReady} s (minReadySeconds), so every rollout would miss this deadline`;
  return [problemAt(document, path, { message, expected: `use more than ${minReady}` })];
};
