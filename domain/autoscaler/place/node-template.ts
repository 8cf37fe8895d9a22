import { UNINITIALIZED_TAINT } from '../../../api/cloud-controller.ts';
import type { Taint } from '../../../api/taint.ts';
import type { AutoscalerInput, NodeFacts, NodeGroup } from '../input.ts';
import type { NodeTemplate } from '../memory.ts';
import { isOfDaemonSet, type Labels, type PodClass, type Resources } from '../pod-class.ts';
import { lacksDevice, readinessOf } from './node-readiness.ts';
import { refuseNodeAffinity } from './predicates/node-affinity.ts';
import { refuseTaints } from './predicates/taints.ts';
import type { AutoscalerSettings } from '../settings.ts';

/** Milliseconds for which a Node must be ready before its labels and resources count as complete. */
const settledAfter = 60_000;
const systemNodeCritical = 2_000_001_000;
/**
 * Labels and taints that are not copied to the template: they differ for each Node, or exist only while a Node starts
 * or is removed.
 */
const ownLabels: readonly string[] = ['kubernetes.io/hostname'];
const passingTaints: readonly string[] = [
  'ToBeDeletedByClusterAutoscaler',
  'DeletionCandidateOfClusterAutoscaler',
  UNINITIALIZED_TAINT,
  'node.cluster.x-k8s.io/uninitialized',
  'node.cluster.x-k8s.io/outdated-revision',
  'slipway.dev/breakfix',
];

/** Template of a group's next Node, with the classes of the DaemonSets' Pods that will run on it. */
export type KnownTemplate = NodeTemplate & { readonly daemonSets: readonly PodClass[]; readonly from: 'Node' | 'Memory' | 'Annotations' };

/** A real Node, with the classes of its Pods. */
export type Example = { readonly node: NodeFacts; readonly pods: readonly PodClass[] };

/** Returns the template of a group: from one of its Nodes, else from the remembered Node, else from the group's annotations. */
export function templateOf(
  group: NodeGroup,
  { daemonSets, settings }: Pick<AutoscalerInput, 'daemonSets' | 'settings'>,
  known: { readonly example: Example | undefined; readonly remembered: NodeTemplate | undefined },
): KnownTemplate | undefined {
  const template = withManifest(group, known.remembered ?? fromAnnotations(group));
  if (template === undefined) return undefined;
  const fitting = daemonSets.filter(
    ({ pods }) => refuseNodeAffinity(pods, template) === undefined && refuseTaints(pods, template.taints) === undefined,
  );
  if (known.example === undefined) {
    return { ...template, daemonSets: fitting.map(({ pods }) => pods), from: known.remembered === undefined ? 'Annotations' : 'Memory' };
  }
  const running = known.example.pods.filter(isOfDaemonSet);
  const missing = fitting.filter(
    ({ name, pods }) => !running.some(({ namespace, owner }) => owner?.name === name && namespace === pods.namespace),
  );
  const needed = missing.filter(({ pods: { priority = 0 } }) => settings.forceDs || priority >= systemNodeCritical);
  return { ...template, daemonSets: [...running, ...needed.map(({ pods }) => pods)], from: 'Node' };
}

/**
 * Picks the existing Node that serves as the template for a node group's new Nodes: the newest that has been Ready for a while and has all
 * its devices. A Node that has just started is the last resort.
 */
export function exampleOf({ name, capacity }: NodeGroup, input: AutoscalerInput): NodeFacts | undefined {
  const { nodes, now, memory } = input;
  const staying = nodes.filter(({ group, cordoned, deleting }) => group === name && cordoned !== true && deleting !== true);
  const settled = staying.filter(
    (node) => node.readySince !== undefined && node.readySince <= now - settledAfter && readinessOf(node, input) !== 'starting',
  );
  const complete = settled.filter((node) => !lacksDevice(node, input));
  const isKnown = settled.length > 0 || capacity !== undefined || memory.templates[name] !== undefined;
  return (complete.length > 0 ? complete : isKnown ? settled : staying).reduce<NodeFacts | undefined>(
    (best, node) =>
      best === undefined || node.createdAt > best.createdAt || (node.createdAt === best.createdAt && node.name < best.name) ? node : best,
    undefined,
  );
}

/**
 * Returns the Node template that the autoscaler stores to scale a group up from zero. It omits the manifest's labels, taints and resources,
 * because the manifest may change in the meantime.
 */
export function rememberNode({ node, pods }: Example, { manifest, labels, taints }: NodeGroup, settings: AutoscalerSettings): NodeTemplate {
  const said = new Set([...ownLabels, ...Object.keys(manifest.labels), ...Object.keys(labels)]);
  const unsaid = (all: Resources): Resources =>
    Object.fromEntries(Object.entries(all).filter(([name]) => manifest.resources?.[name] === undefined));
  const overhead: Record<string, number> = {};
  for (const { requests } of pods.filter(({ mirror }) => mirror === true)) {
    overhead['pods'] = (overhead['pods'] ?? 0) + 1;
    for (const [resource, amount] of Object.entries(requests)) overhead[resource] = (overhead[resource] ?? 0) + amount;
  }
  return {
    labels: Object.fromEntries(Object.entries(node.labels).filter(([key]) => !said.has(key))),
    taints: node.taints.filter(
      (taint) => !passes(taint, settings) && ![...manifest.taints, ...taints].some(({ key }) => key === taint.key),
    ),
    capacity: unsaid(node.capacity),
    allocatable: unsaid(node.allocatable),
    overhead,
    ...(node.volumeLimits && { volumeLimits: node.volumeLimits }),
  };
}

function fromAnnotations({ capacity, reserved = {}, volumeLimits }: NodeGroup): NodeTemplate | undefined {
  if (capacity === undefined) return undefined;
  const allocatable: Resources = Object.fromEntries(
    Object.entries(capacity).map(([resource, amount]) => [resource, Math.max(0, amount - (reserved[resource] ?? 0))]),
  );
  const labels = { 'kubernetes.io/arch': 'amd64', 'kubernetes.io/os': 'linux' };
  return { labels, taints: [], capacity, allocatable, overhead: {}, ...(volumeLimits && { volumeLimits }) };
}

function withManifest({ manifest, labels, taints }: NodeGroup, template: NodeTemplate | undefined): NodeTemplate | undefined {
  if (template === undefined) return undefined;
  const said = manifest.taints.filter(({ key, effect }) => !taints.some((taint) => taint.key === key && taint.effect === effect));
  return {
    ...template,
    labels: { ...template.labels, ...manifest.labels, ...labels } satisfies Labels,
    taints: [...template.taints, ...said, ...taints],
    capacity: { ...template.capacity, ...manifest.resources },
    allocatable: { ...template.allocatable, ...manifest.resources },
  };
}

/** Returns whether a taint is temporary: one of a Node condition, of a starting Node, or of a Node that is being removed. */
function passes({ key }: Taint, { startupTaint, statusTaint }: AutoscalerSettings): boolean {
  if (/^(?:node\.kubernetes\.io\/|(?:startup|ignore|status)-taint\.cluster-autoscaler\.kubernetes\.io\/)/.test(key)) return true;
  return [...passingTaints, ...startupTaint, ...statusTaint].includes(key);
}
