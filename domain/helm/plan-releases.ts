import { releaseKey, type HelmRelease } from '../../api/helm-release.ts';
import { canonicalHash } from '../rollout/canonical-hash.ts';
import { outdatedControlPlanes } from '../rollout/rollout-turn.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { InstalledRelease } from '../state/installed-release.ts';
import { isStaying } from '../state/machine.ts';
import type { Operation } from '../state/operation.ts';
import { ownerOf } from '../state/owner.ts';
import { runningSteps, type LanePlan, type WantedStep, type Purpose } from '../state/plan-parts.ts';
import { touchesOwner } from '../state/scope.ts';

/** Returns a hash that changes whenever a release has to be upgraded. */
export function releaseHash({ fetched, options, namespaceLabels, reconcileStrategy }: HelmRelease): string {
  if (reconcileStrategy !== undefined) return canonicalHash(reconcileStrategy);
  return canonicalHash({ digest: fetched?.digest, values: fetched?.valuesFingerprint, options, namespaceLabels });
}

export function findRelease<Release extends HelmRelease | InstalledRelease>(
  releases: readonly Release[] = [],
  key = '',
): Release | undefined {
  return releases.find((release) => releaseKey(release) === key);
}

export function isInstalled(installed: readonly InstalledRelease[] | undefined, wanted: HelmRelease): boolean {
  return findRelease(installed, releaseKey(wanted))?.hash === releaseHash(wanted);
}

/** Returns the releases that are still to be uninstalled, and those that are to be installed or upgraded. */
export function pendingReleases({ desired, helmReleases: installed = [] }: ClusterState) {
  return {
    leaving: installed.filter((release) => !isKept(release) && findRelease(desired.helmReleases, releaseKey(release)) === undefined),
    coming: (desired.helmReleases ?? []).filter((release) => !isInstalled(installed, release)),
  };
}

/**
 * Plans the next change of a Helm release. Releases change one at a time: first those that have left the manifest, because a successor may
 * need their objects' names, and then the manifest's in their order.
 */
export function planReleases(state: ClusterState, operation: Operation): LanePlan {
  const { desired, helmReleases: installed = [] } = state;
  if (runningSteps(state).some(({ release }) => release !== undefined)) return { start: [], waiting: [] };
  const { leaving, coming } = pendingReleases(state);
  const gone = leaving.at(-1);
  if (gone !== undefined) {
    return {
      start: [{ kind: 'UninstallRelease', purpose: 'settings', release: releaseKey(gone), reasons: ['the manifest no longer has it'] }],
      waiting: [],
    };
  }
  const [next, second] = coming;
  if (next === undefined) return { start: [], waiting: [] };
  const before = (next.network ?? next.cloudController) ? undefined : whatComesFirst(state, operation);
  // A cloud controller starts beside the network, because the Pods of each may wait for the other.
  const together = next.network && second?.cloudController ? [next, second] : [next];
  // A restored cluster may have no network without its charts, so they wait for no window.
  const purpose = state.recovery === undefined ? 'settings' : 'creation';
  const start = together.map((release) => installStep(purpose, release, findRelease(installed, releaseKey(release))));
  if (before === undefined) return { start, waiting: [] };
  const reasons = [`Helm release ${releaseKey(next)} waits for ${before}`];
  return { start: [], waiting: [{ subject: desired.controlPlane.name, role: 'control-plane', reasons }] };
}

/** True if the release stays in the cluster although it has left the manifest. */
function isKept({ reconcileStrategy, workloads }: InstalledRelease): boolean {
  return reconcileStrategy === 'InstallOnce' && workloads !== undefined;
}

/** A chart may need the new Kubernetes version, and its Pods need the operation's new Nodes. */
function whatComesFirst(state: ClusterState, { scope }: Operation): string | undefined {
  if (outdatedControlPlanes(state).size > 0) return "the control plane's rollout";
  const isComing = state.machines.some(
    (machine) => machine.phase !== 'Running' && isStaying(machine) && touchesOwner(scope, ownerOf(machine)),
  );
  return isComing ? 'the new Nodes' : undefined;
}

function installStep(purpose: Purpose, release: HelmRelease, installed: InstalledRelease | undefined): WantedStep {
  const why =
    installed === undefined
      ? 'it is new in the manifest'
      : installed.hash === undefined
        ? 'its last change did not finish, etcd was restored, or the endpoint is new'
        : 'it has changed';
  const reasons = [`chart ${release.chartName} ${release.fetched?.version ?? ''}`.trim(), why];
  return { kind: 'InstallRelease', purpose, release: releaseKey(release), brings: releaseHash(release), reasons };
}

/** Returns a warning for each chart that does not support the cluster's Kubernetes version, or the next one. */
export function warnOfKubeVersions(releases: readonly HelmRelease[] = []): readonly string[] {
  return releases.flatMap((release) => (release.fetched?.unsupported === undefined ? [] : [describeUnsupported(release)]));
}

export function describeUnsupported({ name, chartName, fetched }: HelmRelease): string {
  return `HelmChartProxy ${name}: chart ${chartName} ${fetched?.version} does not support Kubernetes ${fetched?.unsupported}; its kubeVersion is "${fetched?.kubeVersion}"`;
}
