import type { DeliveredObject } from '../../api/delivered-objects.ts';
import { selects, type LabelSelector } from '../../api/label-selector.ts';
import { canonicalHash } from '../rollout/canonical-hash.ts';
import { controlPlaneTaintKey } from '../rollout/template-parts.ts';
import type { SeenNode } from './evictions.ts';

type Texts = Readonly<Record<string, string>>;
type Named = { readonly metadata: { readonly name: string; readonly uid: string; readonly annotations: Texts } };
type PodSpec = {
  readonly containers: readonly {
    readonly resources: object;
    readonly readinessProbe?: object | undefined;
    readonly ports: readonly { readonly hostPort?: number | undefined }[];
  }[];
  readonly hostNetwork?: boolean | undefined;
  readonly volumes: readonly object[];
  readonly affinity: { readonly nodeAffinity?: unknown; readonly podAntiAffinity?: object | undefined };
  readonly topologySpreadConstraints?: unknown;
};
type Deployment = Named & {
  readonly spec: {
    readonly replicas: number;
    readonly template: { readonly metadata: { readonly labels: Texts; readonly annotations: Texts }; readonly spec: PodSpec };
  };
};

/** The objects in kube-system that decide where CoreDNS runs. They have all their fields, also those that these types leave out. */
export type DnsFacts = {
  readonly namespace: Named | undefined;
  readonly deployment: Deployment | undefined;
  readonly service: { readonly spec: { readonly trafficDistribution?: string | undefined } } | undefined;
  readonly daemonSets: readonly Named[];
  readonly budgets: readonly {
    readonly spec: { readonly selector?: LabelSelector | undefined; readonly minAvailable?: number | string | undefined };
  }[];
};

export type ObjectChange = readonly ['apply' | 'patchObject' | 'deleteObject', DeliveredObject];

const namespace = 'kube-system';
export const nodeDnsName = 'coredns-per-node';
export const nodeDnsLabels = { 'slipway.dev/dns': 'per-node' };
const daemonSetHead = { apiVersion: 'apps/v1', kind: 'DaemonSet', metadata: { name: nodeDnsName, namespace } };
const deploymentHead = { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'coredns', namespace } };
const copiedAnnotation = 'slipway.dev/copied-template';
const sameNode = 'PreferSameNode';

/** The user's switch is on the Namespace, because `kubeadm upgrade` drops the annotations of CoreDNS's own objects. */
const isSwitchedOff = (facts: DnsFacts): boolean => facts.namespace?.metadata.annotations['slipway.dev/spread-dns'] === 'false';

/**
 * Decides whether a DaemonSet runs a copy of CoreDNS's Pod on each Node, and returns the changes that are missing for that. With it, no
 * query leaves its Node, so no query goes to a lost one. The Deployment stays as kubeadm or the user has made it.
 */
export function decideNodeDns(
  facts: DnsFacts,
  isAllowed: boolean,
): { readonly isOnEachNode: boolean; readonly changes: readonly ObjectChange[] } {
  const { deployment, service, daemonSets } = facts;
  const existing = daemonSets.find(({ metadata }) => metadata.name === nodeDnsName);
  const distribution = service?.spec.trafficDistribution;
  if (!isAllowed || isSwitchedOff(facts) || deployment === undefined || !staysOnNode(facts) || !canCopy(deployment, facts)) {
    const undo: readonly ObjectChange[] = [...(distribution === sameNode ? [distribute(null)] : []), ['deleteObject', daemonSetHead]];
    return { isOnEachNode: false, changes: existing === undefined ? [] : undo };
  }
  const wanted = copyToEachNode(deployment);
  const isCurrent = existing?.metadata.annotations[copiedAnnotation] === wanted.metadata.annotations[copiedAnnotation];
  const changes = [...(isCurrent ? [] : [['apply', wanted] as const]), ...(distribution === sameNode ? [] : [distribute(sameNode)])];
  return { isOnEachNode: true, changes };
}

const distribute = (trafficDistribution: string | null): ObjectChange => [
  'patchObject',
  { apiVersion: 'v1', kind: 'Service', metadata: { name: 'kube-dns', namespace }, spec: { trafficDistribution } },
];

/** True if the Service may prefer the Node's own Pod, and kube-proxy routes it. Cilium routes Services itself, also beside kube-proxy. */
function staysOnNode({ service, daemonSets }: DnsFacts): boolean {
  const names = new Set(daemonSets.map(({ metadata }) => metadata.name));
  return (
    service !== undefined && (service.spec.trafficDistribution ?? sameNode) === sameNode && names.has('kube-proxy') && !names.has('cilium')
  );
}

/** False if the user has stopped CoreDNS, or has customised it so that copies would keep its own Pods from starting or from being drained. */
function canCopy({ spec: { replicas, template } }: Deployment, { budgets }: DnsFacts): boolean {
  const { hostNetwork, containers, volumes, affinity } = template.spec;
  const needsOwnNode =
    hostNetwork === true ||
    containers.some(({ ports }) => ports.some(({ hostPort }) => hostPort !== undefined)) ||
    'requiredDuringSchedulingIgnoredDuringExecution' in (affinity.podAntiAffinity ?? {});
  // A budget over a DaemonSet's Pods allows no eviction, unless its minAvailable is a number.
  const breaksBudget = budgets.some(
    ({ spec }) => spec.selector !== undefined && selects(spec.selector, template.metadata.labels) && typeof spec.minAvailable !== 'number',
  );
  return replicas > 0 && !needsOwnNode && !breaksBudget && !volumes.some((volume) => 'persistentVolumeClaim' in volume);
}

/** A copy serves only its own Node. It asks for little, because with its priority it would displace other Pods from a full Node. */
const requests = { cpu: '10m', memory: '20Mi' };

function copyToEachNode({ metadata: { name, uid }, spec: { template } }: Deployment) {
  const { affinity, topologySpreadConstraints: _spread, containers, ...others } = template.spec;
  const spec = {
    selector: { matchLabels: nodeDnsLabels },
    // The default, one Pod at a time, takes ten seconds for each Node. The other half keeps serving DNS, also if the new Pods fail.
    updateStrategy: { rollingUpdate: { maxUnavailable: '50%' } },
    template: {
      metadata: { ...template.metadata, labels: { ...template.metadata.labels, ...nodeDnsLabels } },
      spec: {
        ...others,
        affinity: { nodeAffinity: affinity.nodeAffinity },
        tolerations: [{ operator: 'Exists' }],
        containers: containers.map((container) => ({
          ...container,
          resources: { ...container.resources, requests },
          // A new Node uses its own copy only after a probe has passed, and the first comes too early.
          ...(container.readinessProbe && { readinessProbe: { ...container.readinessProbe, periodSeconds: 2, failureThreshold: 15 } }),
        })),
      },
    },
  };
  // With this owner, Kubernetes deletes the copies when the user deletes the Deployment.
  const ownerReferences = [{ apiVersion: 'apps/v1', kind: 'Deployment', name, uid }];
  const annotations = { [copiedAnnotation]: canonicalHash({ uid, spec }) };
  return { ...daemonSetHead, metadata: { ...daemonSetHead.metadata, ownerReferences, annotations }, spec };
}

const spreadAnnotation = 'slipway.dev/spread-at';
/** Shortest time between two restarts that spread CoreDNS, because the scheduler may find no better Nodes. */
const spreadEveryMs = 60 * 60_000;

/**
 * For a cluster without CoreDNS on each Node: returns a patch that restarts the Deployment's Pods on different Nodes, if they share one.
 * Also moves them to workers, because Kubernetes needs 20 s longer to notice the loss of the control plane that leads it.
 * @param seen `placed`: the Node of each of the Deployment's Pods; undefined for a Pod that is not ready
 */
export function decideSpread(
  facts: DnsFacts,
  seen: { readonly placed: readonly (string | undefined)[]; readonly nodes: readonly SeenNode[]; readonly now: number },
): DeliveredObject | undefined {
  const { placed, nodes, now } = seen;
  if (facts.deployment === undefined || isSwitchedOff(facts)) return undefined;
  const { replicas, template } = facts.deployment.spec;
  const spreadAt = template.metadata.annotations[spreadAnnotation];
  const isPlacedByUser =
    spreadAt === undefined && (template.spec.affinity.nodeAffinity ?? template.spec.topologySpreadConstraints) !== undefined;
  const isSettled = placed.length === replicas && !placed.includes(undefined);
  if (isPlacedByUser || !isSettled || now - Date.parse(spreadAt ?? '') < spreadEveryMs) return undefined;
  // Kubernetes taints every Node that is cordoned or not Ready.
  const usable = nodes.filter(({ taints }) => taints.every(({ key }) => key === controlPlaneTaintKey));
  const controlPlanes = nodes.filter(({ labels }) => controlPlaneTaintKey in labels);
  const shareNode = replicas > 1 && new Set(placed).size === 1 && usable.length > 1;
  const fitOnWorkers = usable.filter((node) => !controlPlanes.includes(node)).length >= replicas;
  if (!shareNode && !(fitOnWorkers && controlPlanes.some(({ name }) => placed.includes(name)))) return undefined;
  const preference = { matchExpressions: [{ key: controlPlaneTaintKey, operator: 'DoesNotExist' }] };
  const constraint = {
    topologyKey: 'kubernetes.io/hostname',
    maxSkew: 1,
    whenUnsatisfiable: 'DoNotSchedule',
    nodeTaintsPolicy: 'Honor',
    labelSelector: { matchLabels: template.metadata.labels },
    // The Pods that the restart replaces do not count.
    matchLabelKeys: ['pod-template-hash'],
  };
  const spread = {
    metadata: { annotations: { [spreadAnnotation]: new Date(now).toISOString() } },
    spec: {
      affinity: { nodeAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, preference }] } },
      topologySpreadConstraints: [constraint],
    },
  };
  return { ...deploymentHead, spec: { template: spread } };
}
