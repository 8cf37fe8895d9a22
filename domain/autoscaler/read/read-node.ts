import { defined } from '../../../api/defined.ts';
import type { Taint } from '../../../api/taint.ts';
import type { NodeFacts } from '../input.ts';
import { parseResources, type Quantities } from './quantity.ts';

/** The fields of a Node, in the API's JSON, that the autoscaler uses. */
export type KubernetesNode = {
  readonly metadata: {
    readonly name: string;
    readonly creationTimestamp: string;
    readonly labels?: Readonly<Record<string, string>>;
    readonly annotations?: Readonly<Record<string, string>>;
  };
  readonly spec?: { readonly taints?: readonly Taint[]; readonly unschedulable?: boolean };
  readonly status?: {
    readonly allocatable?: Quantities;
    readonly capacity?: Quantities;
    readonly conditions?: readonly { readonly type: string; readonly status: string; readonly lastTransitionTime?: string }[];
  };
};

/** Converts a Node of the Kubernetes API to the autoscaler's form of a Node. */
export function readNode({ metadata, spec = {}, status = {} }: KubernetesNode): NodeFacts {
  const disabled = metadata.annotations?.['cluster-autoscaler.kubernetes.io/scale-down-disabled'];
  const ready = status.conditions?.find(({ type }) => type === 'Ready');
  return {
    name: metadata.name,
    labels: metadata.labels ?? {},
    taints: (spec.taints ?? []).map(({ key, value, effect }) => ({ key, effect, ...defined({ value }) })),
    allocatable: parseResources(status.allocatable),
    capacity: parseResources(status.capacity),
    createdAt: Date.parse(metadata.creationTimestamp),
    ...(ready?.status === 'True' && { readySince: Date.parse(ready.lastTransitionTime ?? metadata.creationTimestamp) }),
    ...(spec.unschedulable === true && { cordoned: true }),
    ...(disabled !== undefined && disabled !== 'false' && { scaleDownDisabled: disabled === 'true' || disabled }),
  };
}
