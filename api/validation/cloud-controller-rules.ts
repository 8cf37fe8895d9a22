import { bringsCloudController, CLOUD_PROVIDER } from '../cloud-controller.ts';
import type { DesiredCluster } from '../desired-cluster.ts';
import { HELM_ANNOTATIONS } from '../helm-release.ts';
import { problemsAt } from '../read/manifest-document.ts';
import type { ManifestProblem } from '../read/manifest-problem.ts';
import { findResource, type Resource } from '../read/read-resources.ts';
import { listKubeletArguments } from '../read/secret-sources.ts';
import { notUsed } from './warning.ts';
import type { Wrong } from './wrong.ts';

/** Returns warnings for the kubelet's cloud arguments that have no effect, or that would leave Nodes waiting. */
export const findCloudWarnings = (resources: readonly Resource[], cluster: DesiredCluster): readonly ManifestProblem[] => {
  const judge = (name: string, value: string): Wrong | undefined => {
    if (name === 'provider-id') return notUsed("each kubelet gets the provider ID that its machine's provisioner answers, if there is one");
    if (name !== CLOUD_PROVIDER) return undefined;
    if (value !== 'external') return notUsed('Kubernetes has no built-in cloud providers any more', 'use "external", or leave it out');
    if (bringsCloudController(cluster)) return undefined;
    if (findResource(resources, 'OpenStackCluster') !== undefined) {
      const expected = `add what "slipway generate addon openstack-cloud-controller --cluster ${cluster.name}" prints, or leave it out`;
      return notUsed('the manifest has no cloud controller manager, so Nodes do not wait for one', expected);
    }
    return {
      reason: 'Not found',
      message: 'Slipway finds no cloud controller manager in the manifest, and new Nodes will wait until one runs',
      expected: `add its chart, with the annotation ${HELM_ANNOTATIONS.cloudController}: "true"`,
    };
  };
  return resources.flatMap((resource) =>
    listKubeletArguments(resource).flatMap(({ name, value, path }) => problemsAt(resource.document, path, judge(name, value))),
  );
};
