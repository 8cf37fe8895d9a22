import type { DeliveredObject } from '../../api/delivered-objects.ts';
import { controlPlaneTaintKey } from '../rollout/template-parts.ts';

/**
 * Decides when Kubernetes evicts the Pods of an unreachable Node. Only a ReplicaSet's Pods leave early: a StatefulSet's Pod is not replaced
 * before its Node is fenced, a Job's would lose its work, and one without a controller would not come back.
 */

const unreachable = 'node.kubernetes.io/unreachable';
/** The toleration that the API server gives a Pod by default. Slipway takes any other value for the user's choice. */
const defaultSeconds = 300;

const policyHead = { apiVersion: 'admissionregistration.k8s.io/v1', metadata: { name: 'slipway-leave-lost-node' } };
export const tolerationPolicyHeads = [
  { ...policyHead, kind: 'MutatingAdmissionPolicy' },
  { ...policyHead, kind: 'MutatingAdmissionPolicyBinding' },
] as const;

/** Returns the admission policy that shortens the toleration of new Pods. Unlike an argument, it needs no restart of an API server. */
export function tolerationPolicy(seconds: number): readonly DeliveredObject[] {
  const [policy, binding] = tolerationPolicyHeads;
  const isDefault = `each.?key.orValue("") == "${unreachable}" && each.?tolerationSeconds.orValue(0) == ${defaultSeconds}`;
  const replace = `JSONPatch{op: "replace", path: "/spec/tolerations/" + string(index) + "/tolerationSeconds", value: ${seconds}}`;
  const spec = {
    matchConstraints: { resourceRules: [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['pods'] }] },
    matchConditions: [
      { name: 'replicated', expression: 'object.metadata.?ownerReferences.orValue([]).exists(owner, owner.kind == "ReplicaSet")' },
    ],
    mutations: [
      { patchType: 'JSONPatch', jsonPatch: { expression: `object.spec.tolerations.transformList(index, each, ${isDefault}, ${replace})` } },
    ],
    // A Pod with the long toleration is better than no Pod.
    failurePolicy: 'Ignore',
    reinvocationPolicy: 'Never',
  };
  return [
    { ...policy, spec },
    { ...binding, spec: { policyName: policy.metadata.name } },
  ];
}

export type TolerantPod = {
  readonly metadata: {
    readonly name: string;
    readonly namespace: string;
    readonly resourceVersion: string;
    readonly ownerReferences: readonly { readonly kind: string }[];
  };
  readonly spec: {
    readonly tolerations: readonly { readonly key?: string | undefined; readonly tolerationSeconds?: number | undefined }[];
  };
};

/** Returns the patch that does to an existing Pod what the policy does to a new one, if it needs one. The Pod keeps running. */
export function shortenToleration({ metadata, spec }: TolerantPod, seconds: number): DeliveredObject | undefined {
  const { ownerReferences, ...identity } = metadata;
  const long = spec.tolerations.filter(({ key, tolerationSeconds }) => key === unreachable && tolerationSeconds === defaultSeconds);
  if (long.length === 0 || !ownerReferences.some(({ kind }) => kind === 'ReplicaSet')) return undefined;
  const tolerations = spec.tolerations.map((each) => (long.includes(each) ? { ...each, tolerationSeconds: seconds } : each));
  return { apiVersion: 'v1', kind: 'Pod', metadata: identity, spec: { tolerations } };
}

export type SeenNode = {
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly taints: readonly { readonly key: string; readonly effect: string }[];
};

const excludedLabel = 'node.kubernetes.io/exclude-disruption';
/** Value of the label that marks it as Slipway's. Kubernetes ignores the value. */
const bySlipway = 'slipway';

/**
 * Returns patches that keep an outage of the endpoint from evicting Pods. Kubernetes evicts nothing while all Nodes are unreachable, but
 * the kubelets of control planes use their own API servers and stay Ready. The label leaves control planes that run no Pods out of that count.
 */
export function excludeControlPlanes(nodes: readonly SeenNode[]): readonly DeliveredObject[] {
  return nodes.flatMap(({ name, labels, taints }) => {
    const isReserved = taints.some(({ key, effect }) => key === controlPlaneTaintKey && effect === 'NoSchedule');
    if (labels[excludedLabel] !== (isReserved ? undefined : bySlipway)) return [];
    const metadata = { name, labels: { [excludedLabel]: isReserved ? bySlipway : null } };
    return [{ apiVersion: 'v1', kind: 'Node', metadata }];
  });
}
