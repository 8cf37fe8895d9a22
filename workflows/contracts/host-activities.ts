import { proxyActivities, type ActivityOptions } from '@temporalio/workflow';
import {
  boot,
  brief,
  delivery,
  helm,
  kubeadm,
  making,
  draining,
  probing,
  quick,
  remote,
  wait,
  interruptionTypes,
  notRetrying,
} from './activity-options.ts';
import { sshErrors } from '../../domain/progress/outlast-failure.ts';
import { hostTaskQueue, makingTaskQueue, waitingTaskQueue } from './contracts.ts';
import type { HostActivities } from '../../activities/all.ts';

/**
 * Text that Temporal's timeline shows for an activity. `activityId` is set if the workflow has to recognize the
 * activity later.
 */
export type ActivityName = { readonly summary: string; readonly activityId?: string };

/**
 * Returns the activities of a host, grouped by their timeout and retry profile.
 * @param isOfStepWorkflow true if the caller handles interruptions, and in most profiles SSH errors, after the first attempt
 */
export function onHost(host: string, name: ActivityName, isOfStepWorkflow = false) {
  const working = { taskQueue: hostTaskQueue(host), ...name };
  const beingMade = { taskQueue: makingTaskQueue(host), ...name };
  const waiting = { taskQueue: waitingTaskQueue(host), ...name };
  const plain = (options: ActivityOptions) => (isOfStepWorkflow ? notRetrying(options, interruptionTypes) : options);
  const decided = (options: ActivityOptions) => (isOfStepWorkflow ? notRetrying(plain(options), sshErrors) : options);
  return {
    quick: proxyActivities<HostActivities>({ ...decided(quick), ...working }),
    brief: proxyActivities<HostActivities>({ ...plain(brief), ...working }),
    boot: proxyActivities<HostActivities>({ ...plain(boot), ...working }),
    making: proxyActivities<HostActivities>({ ...plain(making), ...beingMade }),
    remote: proxyActivities<HostActivities>({ ...decided(remote), ...working }),
    kubeadm: proxyActivities<HostActivities>({ ...decided(kubeadm), ...working }),
    delivery: proxyActivities<HostActivities>({ ...decided(delivery), ...working }),
    draining: proxyActivities<HostActivities>({ ...plain(draining), ...waiting }),
    probing: proxyActivities<HostActivities>({ ...plain(probing), ...waiting }),
    helm: proxyActivities<HostActivities>({ ...plain(helm), ...waiting }),
    wait: proxyActivities<HostActivities>({ ...decided(wait), ...waiting }),
  };
}
