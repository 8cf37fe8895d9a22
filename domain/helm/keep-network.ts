import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { HELM_ANNOTATIONS, releaseKey, type HelmRelease } from '../../api/helm-release.ts';
import { NETWORK_ADDON_ANNOTATION } from '../../api/network-addon.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { findRelease } from './plan-releases.ts';

const chartOf = ({ chartName }: HelmRelease): string => chartName.replace(/.*\//, '');
const networksOf = ({ helmReleases = [] }: DesiredCluster): readonly HelmRelease[] => helmReleases.filter(({ network }) => network);

/** Returns why a new specification would take away or double the Pod network by its charts. Empty if it would not. */
export function checkNetworkCharts(state: Pick<ClusterState, 'desired' | 'helmReleases'>, desired: DesiredCluster): readonly string[] {
  if (state.desired.networkAddon === undefined) {
    return (desired.networkAddon === undefined ? [] : networksOf(desired)).map(
      ({ name }) =>
        `HelmChartProxy ${name} brings a Pod network, but the cluster has flannel, which cannot be replaced. Create another cluster, or, if the chart runs beside flannel, annotate it with ${HELM_ANNOTATIONS.network}: "false"`,
    );
  }
  return networksOf(state.desired).flatMap((before) => {
    const installed = findRelease(state.helmReleases, releaseKey(before));
    const after = findRelease(desired.helmReleases, releaseKey(before));
    // A release that has never worked may be replaced, so that a user can correct a failed create.
    if (installed?.workloads !== undefined) {
      if (after === undefined && installed.reconcileStrategy === undefined) return describeNetworkLoss(before);
      if (after !== undefined && chartOf(after) !== chartOf(before)) {
        return `HelmChartProxy ${after.name} would replace the cluster's Pod network with another chart. Keep "chartName: ${before.chartName}". ${handOver}`;
      }
    }
    return desired.networkAddon === undefined
      ? `HelmChartProxy ${before.name} no longer brings the cluster's Pod network, and flannel cannot take its place. Restore it, or annotate the Cluster with ${NETWORK_ADDON_ANNOTATION}: provided`
      : [];
  });
}

const handOver =
  'To manage the release yourself, apply it with "reconcileStrategy: InstallOnce" first; it then stays when it leaves the manifest';

export function describeNetworkLoss(release: HelmRelease): string {
  const { name, releaseName, namespace } = release;
  return `Helm release ${releaseKey(release)} of HelmChartProxy ${name} is the cluster's Pod network, and would be uninstalled. Keep a HelmChartProxy whose clusterSelector selects this cluster, with "releaseName: ${releaseName}" and "namespace: ${namespace}". ${handOver}`;
}
