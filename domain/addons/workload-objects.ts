import type { LabelSelector } from '../../api/label-selector.ts';

type Texts = Readonly<Record<string, string>>;
type Condition = { readonly type: string; readonly status: string; readonly reason?: string; readonly message?: string };
type Containers = readonly { readonly name: string; readonly image?: string }[];
type PodSpec = { readonly nodeName?: string; readonly containers?: Containers; readonly initContainers?: Containers };

/** The fields of a Deployment, DaemonSet or StatefulSet, in the API's JSON, that show how far its rollout is. */
export type WorkloadObject = {
  readonly metadata?: { readonly name?: string; readonly uid?: string; readonly generation?: number; readonly annotations?: Texts };
  readonly spec?: {
    readonly replicas?: number;
    readonly paused?: boolean;
    readonly updateStrategy?: {
      readonly type?: string;
      readonly rollingUpdate?: { readonly partition?: number; readonly maxUnavailable?: unknown };
    };
    readonly template?: { readonly spec?: PodSpec };
  };
  readonly status?: {
    readonly observedGeneration?: number;
    readonly conditions?: readonly Condition[];
    readonly replicas?: number;
    readonly updatedReplicas?: number;
    readonly readyReplicas?: number;
    readonly availableReplicas?: number;
    readonly desiredNumberScheduled?: number;
    readonly updatedNumberScheduled?: number;
    readonly numberAvailable?: number;
  };
};

export type SelectingWorkload = WorkloadObject & { readonly spec?: { readonly selector?: LabelSelector } };

export type ContainerStatus = {
  readonly name: string;
  readonly state?: { readonly waiting?: { readonly reason?: string; readonly message?: string }; readonly terminated?: Termination };
  readonly lastState?: { readonly terminated?: Termination };
};

type Termination = { readonly exitCode: number; readonly reason?: string };

/** The fields of a Pod that show whether it is ready, and why not. */
export type WorkloadPod = {
  readonly metadata?: {
    readonly name?: string;
    readonly namespace?: string;
    readonly uid?: string;
    readonly deletionTimestamp?: unknown;
    readonly labels?: Texts;
  };
  readonly spec?: PodSpec;
  readonly status?: {
    readonly phase?: string;
    readonly conditions?: readonly Condition[];
    readonly containerStatuses?: readonly ContainerStatus[];
    readonly initContainerStatuses?: readonly ContainerStatus[];
  };
};

export type WorkloadEvent = {
  readonly involvedObject: { readonly uid?: string };
  readonly reason?: string;
  readonly message?: string;
  readonly lastTimestamp?: string | null;
};

export function isPodReady({ status }: WorkloadPod): boolean {
  return status?.conditions?.some(({ type, status: is }) => type === 'Ready' && is === 'True') ?? false;
}
