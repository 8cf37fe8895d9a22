import type { ClusterState } from '../state/cluster-state.ts';
import { joinedControlPlanes } from '../state/machine.ts';
import { minorsBetween, readVersion } from '../version/minors.ts';
import { oldestVersion } from '../version/oldest-version.ts';
import { providerOf } from '../../api/provider-name.ts';
import { knownReleases } from '../../api/kubernetes-releases.mjs';

type Upgrade = Pick<ClusterState, 'desired' | 'machines'>;

export function versionToRehearse(upgrade: Upgrade): string | undefined {
  return providerOf(upgrade.desired.controlPlane.infrastructure) === 'simulator' ? undefined : nextMinor(upgrade);
}

/** Returns what a plan says beside the backup of a minor upgrade. */
export function describeRehearsal(upgrade: Upgrade): readonly string[] {
  const version = versionToRehearse(upgrade);
  if (version !== undefined) return [`rehearsal: etcd and the API server of ${version} start on it, and read every object`];
  return nextMinor(upgrade) === undefined ? [] : ['no rehearsal, because the cluster is simulated'];
}

/** Returns the minor version that the control plane gets next. Undefined if it has begun to, or gets none. */
function nextMinor({ desired, machines }: Upgrade): string | undefined {
  const { version } = desired.controlPlane;
  const running = oldestVersion(joinedControlPlanes(machines));
  if (running === undefined) return undefined;
  const isNext = (each: string): boolean => minorsBetween(readVersion(running), readVersion(each)) === 1;
  if (minorsBetween(readVersion(running), readVersion(version)) < 1 || joinedControlPlanes(machines).some((each) => isNext(each.version))) {
    return undefined;
  }
  return [version, ...knownReleases].find(isNext);
}

/** `notPossible` says why there was none. `unread` has what no temporary server can read. */
export type Rehearsal = { readonly version: string } & (
  | { readonly backup: string; readonly objects: number; readonly unread: readonly string[] }
  | { readonly notPossible: string }
);

export const warnOfNoRehearsal = (obstacle: string): string => `the upgrade will be Blocked at its rehearsal, because ${obstacle}`;
