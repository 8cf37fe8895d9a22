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
