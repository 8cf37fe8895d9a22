import type { DeliveredObject } from '../../api/delivered-objects.ts';

const kinds = ['Deployment', 'DaemonSet', 'StatefulSet'] as const;

export type WorkloadReference = { readonly kind: (typeof kinds)[number]; readonly namespace: string; readonly name: string };

/** Returns the Deployments, DaemonSets and StatefulSets among the objects, each once. Custom kinds with the same names do not count. */
export function workloadsOf(objects: readonly DeliveredObject[], defaultNamespace: string): readonly WorkloadReference[] {
  const found = objects.flatMap(({ apiVersion, kind: given, metadata: { name, namespace } }) => {
    const kind = kinds.find((each) => each === given);
    if (kind === undefined || apiVersion !== 'apps/v1') return [];
    return [{ kind, namespace: typeof namespace === 'string' && namespace !== '' ? namespace : defaultNamespace, name }];
  });
  return [...new Map(found.map((workload) => [describeWorkload(workload), workload])).values()];
}

/** For example "DaemonSet kube-flannel/flannel". */
export function describeWorkload({ kind, namespace, name }: WorkloadReference): string {
  return `${kind} ${namespace}/${name}`;
}

/** Why the Pods of a workload do not run. */
export type Problem = {
  readonly message: string;
  /**
   * `final`: only a change of the workload or its Namespace helps. `pull`: a retry may pull the image. `taint`: a Pod needs a Node without
   * taints. Undefined: the problem may pass at any time.
   */
  readonly cause?: 'final' | 'pull' | 'taint';
};

export type WorkloadStatus = {
  readonly workload: WorkloadReference;
  readonly wanted: number;
  readonly available: number;
  /** What the rollout lacks, for example "0 of 2 Pods available". Undefined: the workload is rolled out and available. */
  readonly lacks?: string;
  readonly problem?: Problem;
};
