import { ALLOW_DATA_LOSS_ANNOTATION, allowsDataLoss, isProtected, withProtection } from '../../api/annotations.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { findDesired, mapOwners } from '../state/owner.ts';

/**
 * Returns an earlier specification for an undo, an abort or a recovery. Going back neither ends the deletion protection, nor gives up
 * volumes again that the owner now wants.
 */
export function keepProtection(earlier: DesiredCluster, current: DesiredCluster): DesiredCluster {
  const careful = mapOwners(earlier, (wanted, owner) => {
    const now = findDesired(current, owner);
    if (now === undefined || allowsDataLoss(now.metadata?.annotations) || !allowsDataLoss(wanted.metadata?.annotations)) return wanted;
    const { [ALLOW_DATA_LOSS_ANNOTATION]: _taken, ...annotations } = wanted.metadata?.annotations ?? {};
    return { ...wanted, metadata: { labels: {}, ...wanted.metadata, annotations } };
  });
  return isProtected(current.metadata) ? { ...careful, metadata: withProtection(careful.metadata) } : careful;
}
