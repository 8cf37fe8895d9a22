import { defined } from '../../api/defined.ts';
import { releaseKey } from '../../api/helm-release.ts';
import type { WorkloadReference } from '../addons/workloads.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { InstalledRelease } from '../state/installed-release.ts';
import type { Step } from '../state/step.ts';
import { findRelease } from './plan-releases.ts';

/**
 * Records that a step is changing a release. Until the step is done, the cluster may have any part of the change, so the planner installs or
 * uninstalls the release again after an abort.
 */
export function recordReleaseStarted(state: ClusterState, { release: key }: Pick<Step, 'release'>): ClusterState {
  const before = findRelease(state.helmReleases, key);
  const source = findRelease(state.desired.helmReleases, key) ?? before;
  if (source === undefined) return state;
  const { releaseName, namespace, options, reconcileStrategy } = source;
  const started = { releaseName, namespace, options, ...defined({ reconcileStrategy, workloads: before?.workloads }) };
  const { helmReleases = [] } = state;
  return withReleases(
    state,
    before === undefined ? [...helmReleases, started] : helmReleases.map((each) => (each === before ? started : each)),
  );
}

export function recordInstalled(
  state: ClusterState,
  { release: key, brings }: Step,
  workloads: readonly WorkloadReference[] = [],
): ClusterState {
  const { helmReleases = [] } = state;
  return withReleases(
    state,
    helmReleases.map((release) => (releaseKey(release) === key ? { ...release, workloads, ...defined({ hash: brings }) } : release)),
  );
}

export function recordUninstalled(state: ClusterState, { release: key }: Step): ClusterState {
  return withReleases(
    state,
    (state.helmReleases ?? []).filter((release) => releaseKey(release) !== key),
  );
}

/** Makes the planner check every release again, because a restored etcd may hold other revisions. */
export function forgetReleaseHashes(state: ClusterState): ClusterState {
  return withReleases(
    state,
    (state.helmReleases ?? []).map(({ hash: _hash, ...release }) => release),
  );
}

function withReleases({ helmReleases: _before, ...state }: ClusterState, helmReleases: readonly InstalledRelease[]): ClusterState {
  return helmReleases.length === 0 ? state : { ...state, helmReleases };
}
