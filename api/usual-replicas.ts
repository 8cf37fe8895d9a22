import { GROUP_ANNOTATIONS } from './autoscaler.ts';
import { DEFAULT_REPLICAS } from './defaults.ts';
import { readNodeGroup } from './node-group.ts';

/**
 * Returns the replicas of a MachineDeployment whose manifest omits them: the current number, or 1 if it is new. As in Cluster API, an
 * autoscaled MachineDeployment starts at its minimum size and is kept between its minimum and maximum.
 * @param existing current replicas; undefined for a new MachineDeployment
 */
export const usualReplicas = (annotations: Readonly<Record<string, string>> = {}, existing?: number): number => {
  const { group } = readNodeGroup(annotations);
  const isSized = group !== undefined && Object.hasOwn(annotations, `${GROUP_ANNOTATIONS.size}min-size`);
  if (!isSized) return existing ?? DEFAULT_REPLICAS;
  return Math.min(Math.max(existing ?? 0, group.minSize), group.maxSize);
};
