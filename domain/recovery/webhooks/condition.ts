/**
 * A webhook that fails closed refuses the Pods that its own Pod needs. A recovery therefore adds one match condition to it, and later
 * removes the condition by this name (ADR 10).
 */
export const conditionName = 'slipway.dev/recovery';

export const webhookKinds = ['MutatingWebhookConfiguration', 'ValidatingWebhookConfiguration'] as const;

/** One webhook, `name`, of a webhook configuration. */
export type WebhookReference = { readonly kind: (typeof webhookKinds)[number]; readonly configuration: string; readonly name: string };

/** API groups in which a recovery writes. A webhook without a rule for any of them is left alone. */
export const writtenGroups: readonly string[] = [
  '*',
  '',
  'apps',
  'certificates.k8s.io',
  'coordination.k8s.io',
  'discovery.k8s.io',
  'rbac.authorization.k8s.io',
  'storage.k8s.io',
];

export type NeededPods = {
  /** Namespaces of the network add-on's DaemonSets. */
  readonly networkNamespaces: readonly string[];
  /** Services of all webhooks that are set aside, because two webhooks may each refuse the other's Pods. */
  readonly services: readonly { readonly namespace: string; readonly selector: Readonly<Record<string, string>> }[];
};

/** A JSON string or list is also a literal of CEL. */
const literal = (value: string | readonly string[]): string => JSON.stringify(value);
const anyOf = (...terms: readonly string[]): string => `(${terms.join(' || ')})`;
const allOf = (...terms: readonly string[]): string => `(${terms.join(' && ')})`;
const isUser = (...names: readonly string[]): string => `request.userInfo.?username.orValue("") in ${literal(names)}`;
const isInGroup = (...names: readonly string[]): string => `request.userInfo.?groups.orValue([]).exists(g, g in ${literal(names)})`;
const isIn = (...namespaces: readonly string[]): string => `request.?namespace.orValue("") in ${literal(namespaces)}`;
const accountsOf = (namespace: string): string => `system:serviceaccounts:${namespace}`;

/** True unless the request creates a Pod, changes what it runs, or enters it. */
const admitsNoPod = anyOf(
  'request.resource.resource != "pods"',
  'request.operation == "DELETE"',
  'request.?subResource.orValue("") in ["binding", "status"]',
);

const isSystemPod = anyOf('object.?spec.?hostNetwork.orValue(false)', 'object.?spec.?priorityClassName.orValue("").startsWith("system-")');

/** Returns a CEL expression that is false for the requests that a recovery needs. All other requests still go to the webhook. */
export function conditionExpression({ networkNamespaces, services }: NeededPods): string {
  const system = [...new Set(['kube-system', ...networkNamespaces])];
  const byKubernetes = anyOf(
    isUser('system:apiserver', 'system:kube-controller-manager', 'system:kube-scheduler'),
    isInGroup('system:bootstrappers', ...system.map(accountsOf)),
  );
  const forWebhooks = services.map(({ namespace, selector }) => {
    const labels = Object.entries(selector).map(
      ([key, value]) => `object.?metadata.?labels[?${literal(key)}] == optional.of(${literal(value)})`,
    );
    return allOf(
      isIn(namespace),
      anyOf(
        allOf(anyOf(byKubernetes, isInGroup(accountsOf(namespace))), admitsNoPod),
        ...(labels.length === 0 ? [] : [allOf(byKubernetes, ...labels)]),
      ),
    );
  });
  return `!${anyOf(
    // A kubelet can create no Pods other than mirror Pods.
    isInGroup('system:nodes'),
    // Slipway and kubeadm have these names.
    allOf(isUser('kubernetes-admin', 'kubernetes-super-admin'), admitsNoPod),
    allOf(
      byKubernetes,
      anyOf(
        isIn('', 'kube-public', 'kube-node-lease'),
        allOf(isIn(...system), anyOf(admitsNoPod, isSystemPod)),
        // Pods find the API server and trust it through these objects.
        'request.resource.resource in ["endpoints", "endpointslices"]',
        allOf('request.resource.resource == "configmaps"', 'request.?name.orValue("") == "kube-root-ca.crt"'),
      ),
    ),
    ...new Set(forWebhooks),
  )}`;
}

/** Returns a strategic merge patch that gives a webhook the condition, or removes the condition if `expression` is undefined. */
export function conditionPatch(webhook: string, expression: string | undefined) {
  const condition = { name: conditionName, ...(expression === undefined ? { $patch: 'delete' } : { expression }) };
  return { webhooks: [{ name: webhook, matchConditions: [condition] }] };
}
