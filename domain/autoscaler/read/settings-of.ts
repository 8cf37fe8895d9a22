import type { DesiredCluster } from '../../../api/desired-cluster.ts';
import { readNodeGroup } from '../../../api/node-group.ts';
import { abilitiesOf } from '../../../api/provider-abilities.ts';
import { DEFAULT_SETTINGS, type AutoscalerSettings } from '../settings.ts';

export function settingsOf({ autoscaler }: Pick<DesiredCluster, 'autoscaler'>): AutoscalerSettings {
  return { ...DEFAULT_SETTINGS, ...autoscaler };
}

/** Returns whether a cluster runs a real kube-scheduler, whose pending Pods the autoscaler needs. Simulated clusters do not. */
export function hasScheduler({ controlPlane }: Pick<DesiredCluster, 'controlPlane'>): boolean {
  return abilitiesOf(controlPlane.infrastructure).hasApi;
}

/** Returns whether any MachineDeployment is a node group, so that the autoscaler has something to do. */
export function hasNodeGroups({ machineDeployments }: Pick<DesiredCluster, 'machineDeployments'>): boolean {
  return machineDeployments.some(({ metadata }) => readNodeGroup(metadata?.annotations ?? {}).group !== undefined);
}
