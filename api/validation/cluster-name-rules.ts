import { problemsAt } from '../read/manifest-document.ts';
import type { ManifestProblem } from '../read/manifest-problem.ts';
import { ofKind, type Resource } from '../read/read-resources.ts';
import { checkObjectName } from './names.ts';
import type { Wrong } from './wrong.ts';

/** Kinds of which a cluster may have only one, because two could contradict each other. */
const SINGLE = [
  'BackupSchedule',
  'RemediationPolicy',
  'ClusterAutoscaler',
  'ClusterSafeguards',
  'ClusterEgress',
  'MaintenanceSchedule',
  'ClusterLogin',
  'ClusterMirror',
] as const;

/** Kinds that belong to the cluster named in spec.clusterName. */
const NAMING = ['MachineHealthCheck', 'ClusterCheck', ...SINGLE] as const;

/** Checks that each object that belongs to a cluster, such as a BackupSchedule, names the Cluster of the manifest. */
export const checkClusterNameRules = (resources: readonly Resource[]): readonly ManifestProblem[] =>
  NAMING.flatMap((kind) =>
    ofKind(resources, kind).flatMap(({ document, manifest }, index) => {
      const second: Wrong = { reason: 'Forbidden', message: `a cluster has one ${kind}`, expected: 'remove one of them' };
      return [
        ...problemsAt(document, ['kind'], index > 0 && SINGLE.some((one) => one === kind) ? second : undefined),
        ...problemsAt(document, ['spec', 'clusterName'], checkClusterName(resources, manifest?.spec.clusterName)),
      ];
    }),
  );

/** Checks that an object's clusterName matches the manifest's Cluster. An invalid or duplicate Cluster is reported elsewhere. */
export const checkClusterName = (resources: readonly Resource[], named: string | undefined): Wrong | undefined => {
  const names = ofKind(resources, 'Cluster').map(({ name }) => name);
  const [first = ''] = names;
  if (named === undefined || names.includes(named) || checkObjectName(first) !== undefined) return undefined;
  return { message: "is not the name of the manifest's Cluster", expected: `use "${first}"` };
};
