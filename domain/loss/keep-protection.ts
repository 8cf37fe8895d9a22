import { ALLOW_DATA_LOSS_ANNOTATION, allowsDataLoss, isProtected, withProtection } from '../../api/annotations.ts';
import { defined } from '../../api/defined.ts';
import type { DesiredCluster, Metadata } from '../../api/desired-cluster.ts';
import { findDesired, mapOwners } from '../state/owner.ts';

/**
 * Returns an earlier specification for an undo, an abort or a recovery. Going back neither ends the deletion protection, nor gives up
 * volumes again that the owner now wants.
 */
export function keepProtection(earlier: DesiredCluster, current: DesiredCluster): DesiredCluster {
  const careful = mapOwners(earlier, (wanted, owner) => {
    const now = findDesired(current, owner);
    if (now === undefined || allowsDataLoss({ ...now.metadata?.annotations, ...now.machineMetadata.annotations })) return wanted;
    const metadata = wanted.metadata && keepData(wanted.metadata, now.metadata);
    return { ...wanted, ...defined({ metadata }), machineMetadata: keepData(wanted.machineMetadata, now.machineMetadata) };
  });
  return isProtected(current.metadata) ? { ...careful, metadata: withProtection(careful.metadata) } : careful;
}

/** Gives the annotation its present value, because a "false" on a template overrules a "true" on its owner. */
function keepData(earlier: Metadata, current: Metadata | undefined): Metadata {
  const { [ALLOW_DATA_LOSS_ANNOTATION]: _earlier, ...others } = earlier.annotations;
  return {
    ...earlier,
    annotations: { ...others, ...defined({ [ALLOW_DATA_LOSS_ANNOTATION]: current?.annotations[ALLOW_DATA_LOSS_ANNOTATION] }) },
  };
}
