import { APPROVE_BEFORE_ANNOTATION } from '../approval-gates.ts';
import { GROUP_ANNOTATIONS } from '../autoscaler.ts';
import { withArticle } from '../kinds.ts';
import { CLUSTER_LABEL } from '../read/machine-owners.ts';
import { textsAt, type Path } from '../read/manifest-document.ts';
import { NETWORK_ADDON_ANNOTATION } from '../network-addon.ts';
import type { Resource } from '../read/read-resources.ts';
import { PAUSED_ANNOTATION } from '../remediation.ts';
import { notUsed, type Warning } from './warning.ts';
import type { Wrong } from './wrong.ts';
import { EXTENDED_RESOURCES_ANNOTATION } from '../extended-resources.ts';

/** Kinds whose labels and annotations have an effect. */
const READ: readonly Resource['kind'][] = ['Cluster', 'KubeadmControlPlane', 'MachineDeployment'];

const MOVE_LABEL = 'clusterctl.cluster.x-k8s.io/move';

/** Slipway's own annotations of a Cluster. */
const OF_CLUSTER = [APPROVE_BEFORE_ANNOTATION, NETWORK_ADDON_ANNOTATION];

/** Returns a warning for an annotation that has no effect, so that a misspelt annotation is not silently ignored. */
const judgeAnnotation = (kind: Resource['kind'], key: string): Wrong | undefined => {
  if (kind === 'MachineDeployment' && Object.values(GROUP_ANNOTATIONS).some((prefix) => key.startsWith(prefix))) return undefined;
  if (/(^|\.)cluster\.x-k8s\.io\//.test(key)) return notUsed("annotations for Cluster API's controllers have no effect");
  if (!key.startsWith('slipway.dev/') || (kind === 'Cluster' && OF_CLUSTER.includes(key))) return undefined;
  if (key === EXTENDED_RESOURCES_ANNOTATION) {
    return notUsed('Slipway reads this annotation only on a template of Machines', 'put it into the metadata of the template');
  }
  if (OF_CLUSTER.includes(key)) return notUsed('Slipway reads this annotation only on a Cluster', 'put it on the Cluster');
  const expected = kind === 'Cluster' ? `use ${OF_CLUSTER.join(' or ')}` : 'leave it out';
  return notUsed('Slipway knows no annotation with this name on this kind', expected);
};

/** Returns warnings for labels and annotations that have no effect. */
export const findIgnoredMetadata = ({ kind, document }: Resource): readonly Warning[] => {
  if (READ.includes(kind)) {
    return Object.keys(textsAt(document, ['metadata', 'annotations'])).flatMap((key) => {
      const wrong = judgeAnnotation(kind, key);
      return wrong === undefined ? [] : [{ path: ['metadata', 'annotations', key], wrong }];
    });
  }
  const paths: readonly Path[] = [['metadata'], ['spec', 'template', 'metadata']].flatMap((meta) => [
    [...meta, 'labels'],
    [...meta, 'annotations'],
  ]);
  return (
    paths
      // Gives no warning for the cluster-name label and the label for `clusterctl move`, because every object may have them.
      .filter((path) =>
        Object.keys(textsAt(document, path)).some(
          (key) => key !== CLUSTER_LABEL && key !== MOVE_LABEL && !(kind === 'MachineHealthCheck' && key === PAUSED_ANNOTATION),
        ),
      )
      .map((path) => ({
        path,
        wrong: notUsed(
          `${path.at(-1)} of ${withArticle(kind)} have no effect`,
          kind === 'SSHHostPool' ? 'put labels on its hosts' : 'put them on the Cluster or on a Machine template',
        ),
      }))
  );
};
