import type { DesiredCluster } from '../../api/desired-cluster.ts';
import type { Machine } from '../state/machine.ts';
import type { NodeTaint } from './node-update.ts';
import { findOwner } from '../state/owner.ts';
import { joinRegistrationOf } from '../kubeadm/node-registration.ts';
import { nodeMetadata } from './node-labels.ts';

type Labels = Readonly<Record<string, string>>;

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
