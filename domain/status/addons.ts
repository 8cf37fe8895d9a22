import type { ResourceSet } from '../../api/desired-cluster.ts';
import { releaseKey } from '../../api/helm-release.ts';
import { findRelease, isInstalled } from '../helm/plan-releases.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { condition, type Condition } from '../state/conditions.ts';
import type { ClusterObservation } from '../state/observation.ts';
import { describeUnavailable } from '../addons/judge-workload.ts';
import type { WorkloadReference } from '../addons/workloads.ts';

type AddonName = { readonly kind: string; readonly name: string };

/** An add-on with its workloads. Those of a ClusterResourceSet are among its `resources`, which only a worker can decrypt. */
export type Addon = AddonName & ({ readonly workloads: readonly WorkloadReference[] } | Pick<ResourceSet, 'resources'>);

const flannel: Addon = {
  kind: 'NetworkAddon',
  name: 'flannel',
  workloads: [{ kind: 'DaemonSet', namespace: 'kube-flannel', name: 'flannel' }],
};

/** Lists the add-ons that `slipway describe cluster` shows. */
export function addonsOf({ desired, helmReleases }: ClusterState): readonly Addon[] {
  return [
    ...(desired.networkAddon === undefined ? [flannel] : []),
    ...(desired.resourceSets ?? []).map(({ name, resources }) => ({ kind: 'ClusterResourceSet', name, resources })),
    ...(desired.helmReleases ?? []).map((release) => {
      const { workloads = [] } = findRelease(helmReleases, releaseKey(release)) ?? {};
      return { kind: 'HelmChartProxy', name: release.name, workloads };
    }),
  ];
}

export type AddonConditions = AddonName & {
  /** Sums over the add-on's workloads. Undefined: it has none, or they were not observed. */
  readonly pods?: { readonly available: number; readonly wanted: number };
  readonly conditions: readonly Condition[];
};

/** Returns the condition Available of each add-on. It is not part of the cluster's own condition Available. */
export function addonConditions(state: ClusterState, { addons = [], apiServer }: ClusterObservation): readonly AddonConditions[] {
  return addonsOf(state).map(({ kind, name }) => {
    const row = (status: Condition['status'], reason: string, message = '') => ({
      kind,
      name,
      conditions: [condition('Available', status, { reason, message })],
    });
    if (kind === 'HelmChartProxy' && isUnfinished(state, name)) {
      return row('False', 'NotInstalled', 'its install or upgrade has not succeeded');
    }
    const seen = addons.find((addon) => addon.kind === kind && addon.name === name)?.workloads;
    if (seen?.known !== true) return row('Unknown', 'NotObserved', seen?.reason ?? (apiServer.known ? '' : apiServer.reason));
    if (seen.value.length === 0) return state.addonsReady ? row('True', 'NoWorkloads') : row('Unknown', 'NotApplied');
    const sum = (key: 'available' | 'wanted'): number => seen.value.reduce((total, status) => total + status[key], 0);
    const left = describeUnavailable(seen.value);
    return {
      ...(left.length === 0 ? row('True', 'Available') : row('False', 'NotAvailable', left.join('; '))),
      pods: { available: sum('available'), wanted: sum('wanted') },
    };
  });
}

function isUnfinished({ desired, helmReleases }: ClusterState, proxy: string): boolean {
  return (desired.helmReleases ?? []).some((release) => release.name === proxy && !isInstalled(helmReleases, release));
}
