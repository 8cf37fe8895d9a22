import { problemAt, textAt, type Path } from '../read/manifest-document.ts';
import type { ManifestProblem } from '../read/manifest-problem.ts';
import { ofKind, type Resource } from '../read/read-resources.ts';
import { findDropped } from './versions.ts';
import { CLUSTER_CONFIGURATION } from '../read/secret-sources.ts';

/** Refuses an etcd release that the requested Kubernetes version no longer supports. */
export const checkDroppedFeatures = (resources: readonly Resource[]): readonly ManifestProblem[] =>
  ofKind(resources, 'KubeadmControlPlane').flatMap(({ document }) => {
    const path: Path = [...CLUSTER_CONFIGURATION, 'etcd', 'local', 'imageTag'];
    const minor = /^v?(3\.\d+)\./.exec(textAt(document, path) ?? '')?.[1];
    const since = findDropped(textAt(document, ['spec', 'version']) ?? '', ({ etcd }) => etcd, minor ?? '');
    if (since === undefined) return [];
    const expected = 'leave it out, or stay at an older version';
    return [problemAt(document, path, { reason: 'Unsupported value', message: `Kubernetes ${since} dropped etcd ${minor}`, expected })];
  });
