import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { keepProtection } from '../loss/keep-protection.ts';
import { admitNobodyNew } from '../rollout/firewall-change.ts';
import { keepKeys } from '../rollout/keep-keys.ts';

/** What only goes forward. Each function returns the earlier specification with one subject as it is now. */
const kept = [keepProtection, keepKeys, admitNobodyNew] as const;

/** Returns the specification that an abort, an undo or a recovery sets when it goes back to `earlier`. */
export function goBack(earlier: DesiredCluster, current: DesiredCluster): DesiredCluster {
  return kept.reduce((desired, keep) => keep(desired, current), earlier);
}
