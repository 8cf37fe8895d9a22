import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { type LabelSelector, selects } from '../../api/label-selector.ts';
import type { Machine } from '../state/machine.ts';
import type { NodeTaint } from '../node/node-update.ts';
import { findOwner } from '../state/owner.ts';
import { joinRegistrationOf } from '../kubeadm/node-registration.ts';
import { minorsBetween, readVersion } from '../version/minors.ts';
import { nodeMetadata } from '../node/node-labels.ts';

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

export type MarkedNode = {
  readonly metadata: {
    readonly name: string;
    readonly labels?: Labels;
    readonly annotations?: Labels;
    readonly managedFields?: readonly {
      readonly manager?: string;
      readonly fieldsV1?: { readonly 'f:metadata'?: { readonly 'f:labels'?: object } };
    }[];
  };
  readonly spec?: { readonly taints?: readonly NodeTaint[] };
};

/** Field managers of the tools that people use. A controller would label the new Node too. */
const byHand = /^(?:kubectl|k9s|headlamp|Mozilla|node-fetch|Terraform|OpenAPI-Generator|curl)/;

/** Taints of Kubernetes, Slipway, autoscalers and network agents. Field managers cannot tell, because taints are one list. */
const automatic =
  /^node\.(?:cloudprovider\.)?kubernetes\.io\/|^node-role\.kubernetes\.io\/control-plane$|(?:slipway\.dev|cluster\.x-k8s\.io)\/|ClusterAutoscaler$|not-ready$/;

/** Returns the labels and taints that a person has given a Node, and that its replacement gets from none of these manifests. */
export function findMarksByHand({ metadata, spec }: MarkedNode, machine: Machine, manifests: readonly DesiredCluster[]): readonly string[] {
  const { labels = {}, managedFields = [] } = metadata;
  const owners = manifests.flatMap((desired) => findOwner(desired, machine) ?? []);
  const registrations = [
    ...owners.map(joinRegistrationOf),
    ...(machine.role === 'worker' ? [] : manifests.map((each) => each.controlPlane.initNodeRegistration)),
  ];
  const ownLabels = new Set([
    ...manifests.flatMap((desired) => Object.keys(nodeMetadata(desired, machine).labels)),
    ...registrations.flatMap(({ kubeletExtraArgs }) =>
      [kubeletExtraArgs['node-labels'] ?? []]
        .flat()
        .join()
        .split(/=[^,]*,?/),
    ),
  ]);
  const ownTaints = [
    ...[...owners, ...registrations].flatMap(({ taints = [] }): readonly NodeTaint[] => taints),
    ...(machine.conditionTaints ?? []),
  ];
  const written = managedFields.flatMap(({ manager = '', fieldsV1 }) =>
    byHand.test(manager) ? Object.keys(fieldsV1?.['f:metadata']?.['f:labels'] ?? {}) : [],
  );
  return [
    ...Object.entries(labels).flatMap(([key, value]) =>
      written.includes(`f:${key}`) && !ownLabels.has(key) ? `label ${key}=${value}` : [],
    ),
    ...(spec?.taints ?? []).flatMap(({ key, effect }) =>
      automatic.test(key) || ownTaints.some((own) => own.key === key) ? [] : `taint ${key}:${effect}`,
    ),
  ];
}

/** Makes one warning for all Nodes with the same marks. */
export function warnOfMarks(nodes: readonly { readonly name: string; readonly marks: readonly string[] }[]): readonly string[] {
  const marked = nodes.filter(({ marks }) => marks.length > 0);
  return [...Map.groupBy(marked, ({ marks }) => marks.join(', '))].slice(0, 20).map(([marks, [first, ...others]]) => {
    const which = `Node ${first?.name}${others.length === 0 ? '' : ` and ${others.length} more`}`;
    return `the replacement of ${which} will lack what was set by hand: ${marks}. Add that to the manifest, or set it again afterwards`;
  });
}
