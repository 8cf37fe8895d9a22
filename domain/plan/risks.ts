import { type LabelSelector, selects } from '../../api/label-selector.ts';
import { minorsBetween, readVersion } from '../version/minors.ts';

/** Warnings of what has ended other people's upgrades. None of them stops a plan. */

type Labels = Readonly<Record<string, string>>;

export type AdmissionWebhook = {
  readonly name: string;
  readonly failurePolicy?: string;
  readonly namespaceSelector?: LabelSelector;
  readonly objectSelector?: LabelSelector;
  readonly rules?: readonly {
    readonly apiGroups?: readonly string[];
    readonly resources?: readonly string[];
    readonly operations?: readonly string[];
  }[];
  readonly clientConfig: { readonly service?: { readonly namespace: string; readonly name: string } };
};

/** Returns what a webhook refuses while it has no Pod. `system` are the labels of the Namespaces with system Pods. */
export function refusedWithoutPod(webhook: AdmissionWebhook, system: readonly Labels[]): readonly string[] {
  const { failurePolicy, namespaceSelector = {}, objectSelector = {}, rules = [] } = webhook;
  if (failurePolicy === 'Ignore' || !selects(objectSelector, {})) return [];
  const covers = (resource: string, verbs: readonly string[]): boolean =>
    rules.some(
      ({ apiGroups, resources, operations }) =>
        hasAny(apiGroups, ['']) && hasAny(resources, [resource, '*/*']) && hasAny(operations, verbs),
    );
  return [
    ...(covers('pods', ['CREATE']) && system.some((labels) => selects(namespaceSelector, labels)) ? ['system Pods'] : []),
    ...(covers('nodes', ['CREATE', 'UPDATE']) ? ['Nodes'] : []),
  ];
}

function hasAny(listed: readonly string[] | undefined, wanted: readonly string[]): boolean {
  return listed?.some((each) => each === '*' || wanted.includes(each)) === true;
}

/** `nodes` run the webhook's ready Pods. */
export function warnOfWebhook(facts: {
  readonly name: string;
  readonly refused: readonly string[];
  readonly nodes: readonly string[];
  readonly drained: readonly string[];
}): readonly string[] {
  const { name, refused, drained } = facts;
  const [node, ...others] = new Set(facts.nodes);
  if (others.length > 0 || (node !== undefined && !drained.includes(node))) return [];
  const loss = node === undefined ? 'has no ready Pod' : `loses its last Pod when ${node} is drained`;
  return [
    `webhook ${name} fails closed on ${refused.join(' and ')}, and ${loss}. Run it on two Nodes with a PodDisruptionBudget, exempt them, or set its failurePolicy to Ignore`,
  ];
}

/** Reads lines of the metric apiserver_requested_deprecated_apis. */
export function warnOfRemovedApis(metrics: string, version: string): readonly string[] {
  const warnings = metrics.split('\n').flatMap((line) => {
    const label = (name: string): string => new RegExp(`[{,]${name}="([^"]*)"`).exec(line)?.[1] ?? '';
    const release = label('removed_release');
    if (!/^1\.\d+$/.test(release) || minorsBetween(readVersion(`v${release}.0`), readVersion(version)) < 0) return [];
    const api = [label('group'), label('version')].filter((part) => part !== '').join('/');
    return `${label('resource')} of ${api} are in use, and Kubernetes ${release} removes that API. Update its clients first; audit events with k8s.io/removed-release name them`;
  });
  return [...new Set(warnings)];
}
