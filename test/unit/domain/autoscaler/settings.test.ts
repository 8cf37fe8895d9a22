import { expect, test } from 'vitest';
import { parseDuration } from '../../../../api/validation/durations.ts';
import { DEFAULT_SETTINGS } from '../../../../domain/autoscaler/settings.ts';

test.each([
  ['scan-interval', '10s'],
  ['max-node-provision-time', '15m'],
  ['max-node-startup-time', '15m'],
  ['new-pod-scale-up-delay', '0s'],
  ['initial-node-group-backoff-duration', '5m'],
  ['max-node-group-backoff-duration', '30m'],
  ['node-group-backoff-reset-timeout', '3h'],
  ['scale-down-delay-after-add', '10m'],
  ['scale-down-delay-after-delete', '0s'],
  ['scale-down-delay-after-failure', '3m'],
  ['scale-down-unneeded-time', '10m'],
  ['scale-down-unready-time', '20m'],
  ['unremovable-node-recheck-timeout', '5m'],
])("the autoscaler's default for %s is %s, as in Cluster Autoscaler", (flag, duration) => {
  const name = flag.replaceAll(/-(\w)/g, (_dash, letter: string) => letter.toUpperCase());
  expect(Object.entries(DEFAULT_SETTINGS)).toContainEqual([name, parseDuration(duration)]);
});

test("the autoscaler's thresholds, limits and switches have the expected defaults", () => {
  expect(DEFAULT_SETTINGS).toMatchObject({
    scaleDownUtilizationThreshold: 0.5,
    scaleDownGpuUtilizationThreshold: 0.5,
    maxNodesTotal: 0,
    maxNodesPerScaleup: 1000,
    expendablePodsPriorityCutoff: -10,
    okTotalUnreadyCount: 3,
    maxTotalUnreadyPercentage: 45,
    maxScaleDownParallelism: 10,
    maxDrainParallelism: 1,
    minReplicaCount: 0,
  });
  const on = Object.entries(DEFAULT_SETTINGS).flatMap(([name, value]) => (value === true ? [name] : []));
  expect(on).toEqual(['scaleDownEnabled', 'skipNodesWithSystemPods', 'skipNodesWithLocalStorage', 'skipNodesWithCustomControllerPods']);
});
