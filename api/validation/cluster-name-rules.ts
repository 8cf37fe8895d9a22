import type { Kind } from '../kinds.ts';
import { problemAt } from '../read/manifest-document.ts';
import type { ManifestProblem } from '../read/manifest-problem.ts';
import { ofKind, type Resource } from '../read/read-resources.ts';
import { checkObjectName } from './names.ts';
import type { Wrong } from './wrong.ts';

/** Kinds that belong to the cluster named in spec.clusterName. */
const NAMING = [
  'MachineHealthCheck',
  'BackupSchedule',
  'RemediationPolicy',
  'ClusterAutoscaler',
  'ClusterSafeguards',
] as const satisfies readonly Kind[];

/** Kinds of which a cluster may have only one, because two could contradict each other. */
const SINGLE: ReadonlySet<Kind> = new Set<Kind>(['BackupSchedule', 'RemediationPolicy', 'ClusterAutoscaler', 'ClusterSafeguards']);

/** Checks that each object that belongs to a cluster, such as a BackupSchedule, names the Cluster of the manifest. */
export const checkClusterNameRules = (resources: readonly Resource[]): readonly ManifestProblem[] =>
  NAMING.flatMap((kind) =>
    ofKind(resources, kind).flatMap(({ document, manifest }, index) => {
      const problems: ManifestProblem[] = [];
      if (index > 0 && SINGLE.has(kind)) {
        problems.push(
          problemAt(document, ['kind'], { reason: 'Forbidden', message: `a cluster has one ${kind}`, expected: 'remove one of them' }),
        );
      }
      const wrong = checkClusterName(resources, manifest?.spec.clusterName);
      return wrong === undefined ? problems : [...problems, problemAt(document, ['spec', 'clusterName'], wrong)];
    }),
  );

/**
 * Checks that a name is that of the manifest's Cluster. An invalid name of the Cluster, or a second Cluster, is
 * reported elsewhere.
 */
export const checkClusterName = (resources: readonly Resource[], named: string | undefined): Wrong | undefined => {
  const names = ofKind(resources, 'Cluster').map(({ name }) => name);
  const [first = ''] = names;
  if (named === undefined || names.includes(named) || checkObjectName(first) !== undefined) return undefined;
  return { message: "is not the name of the manifest's Cluster", expected: `use "${first}"` };
};
