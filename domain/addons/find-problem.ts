import { scrub } from '../secrets/scrub.ts';
import { allows, ENFORCE_LABEL, readRefusal } from './pod-security.ts';
import { isPodReady, type ContainerStatus, type WorkloadEvent, type WorkloadObject, type WorkloadPod } from './workload-objects.ts';
import type { Problem, WorkloadReference } from './workloads.ts';

/** What is read in addition about a workload that is not available. */
export type Surroundings = {
  readonly pods: readonly WorkloadPod[];
  /** Events of the workload's Namespace. */
  readonly events: readonly WorkloadEvent[];
  readonly namespaceLabels: Readonly<Record<string, string>>;
};

const longestQuote = 300;

/** Returns why the controller of a workload could not create a Pod, if it has reported that. */
export function findCreateProblem(
  { kind, namespace }: WorkloadReference,
  object: WorkloadObject,
  { pods, events, namespaceLabels }: Surroundings,
): Problem | undefined {
  const message =
    kind === 'Deployment'
      ? object.status?.conditions?.find(({ type, status }) => type === 'ReplicaFailure' && status === 'True')?.message
      : latestEvent(events, object.metadata?.uid, ['FailedCreate']);
  if (message === undefined) return undefined;
  const refusal = readRefusal(message);
  if (refusal === undefined) return { message: `its Pods cannot be created: ${quote(message)}` };
  // Events and conditions outlive their cause, and controllers retry with a backoff of up to 17 minutes.
  if (allows(namespaceLabels[ENFORCE_LABEL], refusal)) {
    return {
      message: `Namespace ${namespace} allows its Pods now, but its controller has not retried yet; kubectl rollout restart makes it retry`,
    };
  }
  // Pod Security treats all Pods of a template alike. If one of the newest template exists, the refusal may be that of an older template.
  const { updatedReplicas, updatedNumberScheduled } = object.status ?? {};
  const hasNewPods = pods.length > 0 && (updatedReplicas ?? updatedNumberScheduled ?? 0) > 0;
  return {
    message: `Pod Security "${refusal.level}" refuses its Pods: ${quote(refusal.violations)}. To allow them, give Namespace ${namespace} the label ${ENFORCE_LABEL}=${refusal.needed}`,
    ...(!hasNewPods && { cause: 'final' }),
  };
}

/** Returns what keeps the Pods of a workload from becoming ready, one problem for each Pod that shows one. */
export function findPodProblems(object: WorkloadObject, { pods, events }: Surroundings): readonly Problem[] {
  const wantedImages = containersOf(object.spec?.template ?? {}).map(({ image }) => image);
  return pods
    .filter((pod) => pod.metadata?.deletionTimestamp === undefined && pod.status?.phase !== 'Failed' && !isPodReady(pod))
    .flatMap((pod): Problem | readonly [] => {
      const { conditions = [], initContainerStatuses = [], containerStatuses = [] } = pod.status ?? {};
      const name = `Pod ${pod.metadata?.name ?? ''}`;
      const unscheduled = conditions.find(({ type, status }) => type === 'PodScheduled' && status === 'False');
      if (unscheduled !== undefined) {
        // Omits the scheduler's remarks on preemption, which only repeat its reasons.
        const [why = ''] = (unscheduled.message ?? '').split(' preemption: ');
        return { message: `${name} cannot be scheduled: ${quote(why)}`, ...(why.includes('untolerated taint') && { cause: 'taint' }) };
      }
      for (const status of [...initContainerStatuses, ...containerStatuses]) {
        const image = containersOf(pod).find((container) => container.name === status.name)?.image;
        const problem = containerProblem(status, { pod: name, image: image ?? '' });
        // A Pod with an image of an older template is about to be replaced, so its problem is no reason to give up.
        if (problem !== undefined) return wantedImages.includes(image) ? problem : { message: problem.message };
      }
      const event = latestEvent(events, pod.metadata?.uid, ['FailedMount', 'FailedAttachVolume', 'FailedCreatePodSandBox']);
      return event === undefined || pod.status?.phase !== 'Pending' ? [] : { message: `${name} cannot start: ${quote(event)}` };
    });
}

function containerProblem(status: ContainerStatus, { pod, image }: { readonly pod: string; readonly image: string }): Problem | undefined {
  const { name, state, lastState } = status;
  const { reason = '', message = reason } = state?.waiting ?? {};
  if (reason === 'InvalidImageName') return { message: `"${quote(image)}" is not a valid image name`, cause: 'final' };
  if (['ErrImagePull', 'ImagePullBackOff', 'ErrImageNeverPull'].includes(reason)) {
    // The kubelet repeats the image's name several times before it gives the runtime's reason.
    const why = message.split(`${image}": `).at(-1) ?? message;
    return { message: `image ${image} cannot be pulled: ${quote(why)}`, cause: 'pull' };
  }
  // Omits a container's termination message, because it may be the end of its log, which may hold secrets.
  const ended = reason === 'CrashLoopBackOff' ? lastState?.terminated : state?.terminated;
  if (ended !== undefined && (ended.exitCode !== 0 || reason === 'CrashLoopBackOff')) {
    const how = ended.reason === 'OOMKilled' ? 'out of memory' : `exit code ${ended.exitCode}`;
    return { message: `container ${name} of ${pod} crashes (${how})` };
  }
  if (['', 'ContainerCreating', 'PodInitializing'].includes(reason)) return undefined;
  return { message: `container ${name} of ${pod} cannot start: ${quote(message)}` };
}

function containersOf({ spec }: Pick<WorkloadPod, 'spec'>) {
  return [...(spec?.initContainers ?? []), ...(spec?.containers ?? [])];
}

function latestEvent(events: readonly WorkloadEvent[], uid: string | undefined, reasons: readonly string[]): string | undefined {
  return events
    .filter(({ involvedObject, reason = '' }) => involvedObject.uid === uid && reasons.includes(reason))
    .toSorted((a, b) => (a.lastTimestamp ?? '').localeCompare(b.lastTimestamp ?? ''))
    .at(-1)?.message;
}

/** Shortens a message of Kubernetes to one line without a final full stop. */
function quote(message: string): string {
  const line = scrub(message).replaceAll(/\s+/g, ' ').trim().replace(/\.$/, '');
  return line.length > longestQuote ? `${line.slice(0, longestQuote)}…` : line;
}
