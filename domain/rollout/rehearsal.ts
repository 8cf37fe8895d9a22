import type { ClusterState } from '../state/cluster-state.ts';
import { joinedControlPlanes } from '../state/machine.ts';
import { minorsBetween, readVersion } from '../version/minors.ts';
import { oldestVersion } from '../version/oldest-version.ts';
import { providerOf } from '../../api/provider-name.ts';
import { knownReleases } from '../../api/kubernetes-releases.mjs';

/** Returns the minor version that the control plane gets next. Undefined if it has begun to, gets none, or is simulated. */
export function versionToRehearse({ desired, machines }: Pick<ClusterState, 'desired' | 'machines'>): string | undefined {
  const { version, infrastructure } = desired.controlPlane;
  const running = oldestVersion(joinedControlPlanes(machines));
  if (running === undefined || providerOf(infrastructure) === 'simulator') return undefined;
  const isNext = (each: string): boolean => minorsBetween(readVersion(running), readVersion(each)) === 1;
  if (minorsBetween(readVersion(running), readVersion(version)) < 1 || joinedControlPlanes(machines).some((each) => isNext(each.version))) {
    return undefined;
  }
  return [version, ...knownReleases].find(isNext);
}

/** `notPossible` says what the worker's host lacks. `unread` has what no temporary server can read. */
export type Rehearsal = { readonly version: string } & (
  | { readonly backup: string; readonly objects: number; readonly unread: readonly string[] }
  | { readonly notPossible: string }
);

export const warnOfNoRehearsal = (obstacle: string): string => `the upgrade goes on without a rehearsal, because ${obstacle}`;
