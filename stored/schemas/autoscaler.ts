import { z } from 'zod';
import type { ScaleUpOption } from '../../domain/autoscaler/decision.ts';
import type { LedgerEntry } from '../../domain/autoscaler/explain/ledger-entry.ts';
import type {
  AutoscalerInput,
  DaemonSet,
  NodeFacts,
  NodeGroup,
  PodDisruptionBudget,
  PodRow,
  VolumeClaim,
} from '../../domain/autoscaler/input.ts';
import type { AutoscalerMemory, BackOff, NodeTemplate } from '../../domain/autoscaler/memory.ts';
import type {
  HostPort,
  NodeSelectorRequirement,
  NodeSelectorTerm,
  PodAffinityTerm,
  PodClass,
  PodSelector,
  SpreadConstraint,
  Toleration,
} from '../../domain/autoscaler/pod-class.ts';
import type { DrainRule, Stay } from '../../domain/autoscaler/refusal.ts';
import type { GroupChange } from '../../domain/commands/autoscale.ts';
import { autoscalerSettings } from './autoscaler-settings.ts';
import { labelSelector, taint } from './common.ts';
import { bytes, exactly, flag, lines, millicores, numbers, objectOf, texts, typedAs } from './parts.ts';

const nodeGroup = objectOf<NodeGroup>()({
  minSize: z.number(),
  maxSize: z.number(),
  capacity: numbers.exactOptional(),
  labels: texts,
  taints: z.array(taint),
  volumeLimits: numbers.exactOptional(),
  options: z.strictObject({
    maxNodeProvisionTime: z.number().exactOptional(),
    maxNodeStartupTime: z.number().exactOptional(),
    scaleDownUnneededTime: z.number().exactOptional(),
    scaleDownUnreadyTime: z.number().exactOptional(),
    scaleDownUtilizationThreshold: z.number().exactOptional(),
    scaleDownGpuUtilizationThreshold: z.number().exactOptional(),
  }),
  namespace: z.string(),
  name: z.string(),
  target: z.number(),
  rollingOut: flag,
  busy: z.strictObject({ message: z.string(), holdsGrowth: flag }).exactOptional(),
  manifest: z.strictObject({ labels: texts, taints: z.array(taint), resources: numbers.exactOptional() }),
  reserved: numbers.exactOptional(),
  unregistered: z.array(z.strictObject({ machine: z.string(), since: z.number() })),
  spareHosts: z.number().exactOptional(),
  pool: z.strictObject({ name: z.string(), maxMachines: z.number() }).exactOptional(),
  ordered: z.number().exactOptional(),
  failure: z
    .strictObject({ at: z.number(), message: z.string(), machine: z.string().exactOptional(), undelivered: z.number().exactOptional() })
    .exactOptional(),
});

const nodeFacts = objectOf<NodeFacts>()({
  name: z.string(),
  group: z.string().exactOptional(),
  labels: texts,
  taints: z.array(taint),
  allocatable: numbers,
  capacity: numbers,
  createdAt: z.number(),
  readySince: z.number().exactOptional(),
  cordoned: flag,
  deleting: flag,
  scaleDownDisabled: z.union([z.literal(true), z.string()]).exactOptional(),
  holds: lines.exactOptional(),
  volumeLimits: numbers.exactOptional(),
});

const nodeSelectorRequirement = objectOf<NodeSelectorRequirement>()({
  key: z.string(),
  operator: z.enum(['In', 'NotIn', 'Exists', 'DoesNotExist', 'Gt', 'Lt']),
  values: lines.exactOptional(),
});

const nodeSelectorTerm = objectOf<NodeSelectorTerm>()({
  expressions: z.array(nodeSelectorRequirement).exactOptional(),
  fields: z.array(nodeSelectorRequirement).exactOptional(),
});

const toleration = objectOf<Toleration>()({
  key: z.string().exactOptional(),
  // Kubernetes has more operators than the autoscaler knows.
  operator: typedAs<'Exists' | 'Equal'>(z.string()).exactOptional(),
  value: z.string().exactOptional(),
  effect: z.string().exactOptional(),
});

const podSelector = objectOf<PodSelector>()({
  labels: labelSelector.exactOptional(),
  namespaces: lines,
  namespaceLabels: labelSelector.exactOptional(),
});

const podAffinityTerm = objectOf<PodAffinityTerm>()({ topologyKey: z.string(), pods: podSelector });

const spreadConstraint = objectOf<SpreadConstraint>()({
  topologyKey: z.string(),
  maxSkew: z.number(),
  minDomains: z.number().exactOptional(),
  labels: labelSelector.exactOptional(),
  ignoresNodeAffinity: flag,
  honorsTaints: flag,
});

const hostPort = objectOf<HostPort>()({ protocol: z.string(), port: z.number(), ip: z.string().exactOptional() });

const podClass = objectOf<PodClass>()({
  namespace: z.string(),
  labels: texts,
  owner: z.strictObject({ kind: z.string(), name: z.string(), group: z.string().exactOptional() }).exactOptional(),
  daemonSetPod: flag,
  priority: z.number().exactOptional(),
  requests: numbers,
  nodeSelector: texts.exactOptional(),
  nodeAffinity: z.array(nodeSelectorTerm).exactOptional(),
  tolerations: z.array(toleration).exactOptional(),
  affinity: z.array(podAffinityTerm).exactOptional(),
  antiAffinity: z.array(podAffinityTerm).exactOptional(),
  spread: z.array(spreadConstraint).exactOptional(),
  hostPorts: z.array(hostPort).exactOptional(),
  claims: lines.exactOptional(),
  dynamicResources: flag,
  mirror: flag,
  safeToEvict: z.enum(['false', 'true', 'on-completion']).exactOptional(),
  localVolumes: lines.exactOptional(),
  scaleUpDelay: z.number().exactOptional(),
  unreadable: z
    .strictObject({
      'safe-to-evict': z.string().exactOptional(),
      'daemonset-pod': z.string().exactOptional(),
      'pod-scale-up-delay': z.string().exactOptional(),
    })
    .exactOptional(),
});

const podRow = exactly<PodRow>()(z.tuple([z.string(), z.number(), z.number(), z.number(), z.number().exactOptional()]));

const podDisruptionBudget = objectOf<PodDisruptionBudget>()({
  namespace: z.string(),
  name: z.string(),
  selector: labelSelector.exactOptional(),
  disruptionsAllowed: z.number(),
});

const daemonSet = objectOf<DaemonSet>()({ name: z.string(), pods: podClass });

const volumeClaim = objectOf<VolumeClaim>()({
  state: z.enum(['Bound', 'WaitForFirstConsumer', 'Unbound']),
  driver: z.string().exactOptional(),
  forOnePod: flag,
  nodeAffinity: z.array(nodeSelectorTerm).exactOptional(),
  zones: z.record(z.string(), lines).exactOptional(),
});

const drainRefusal = exactly<DrainRule>()(
  z.union([
    z.strictObject({ code: z.enum(['ControllerGone', 'NoController', 'NotSafeToEvict', 'OnCompletion']) }),
    z.strictObject({ code: z.literal('TooFewReplicas'), replicas: z.number(), min: z.number() }),
    z.strictObject({ code: z.literal('SystemPod'), until: z.number() }),
    z.strictObject({ code: z.literal('LocalStorage'), volume: z.string() }),
    z.strictObject({ code: z.literal('Budget'), budget: z.string() }),
    z.strictObject({ code: z.literal('SeveralBudgets'), budgets: lines }),
    z.strictObject({ code: z.literal('CustomController'), kind: z.string() }),
    z.strictObject({ code: z.literal('UnreadableAnnotation'), value: z.string() }),
  ]),
);

const stay = exactly<Stay>()(
  z.union([
    z.strictObject({ code: z.literal('Held'), message: z.string() }),
    z.strictObject({ code: z.literal('NodesUnready'), unready: z.number(), nodes: z.number() }),
    z.strictObject({ code: z.enum(['Deleting', 'NoGroup', 'RollingOut', 'ScaleDownDisabled', 'ScaleDownOff', 'NotStarted']) }),
    z.strictObject({ code: z.literal('Busy'), message: z.string() }),
    z.strictObject({ code: z.literal('HoldsData'), claims: lines }),
    z.strictObject({ code: z.literal('ScaleDownUnreadable'), value: z.string() }),
    z.strictObject({ code: z.literal('MinSize'), min: z.number() }),
    z.strictObject({ code: z.literal('Limit'), limit: z.literal('cores-total'), min: millicores }),
    z.strictObject({ code: z.literal('Limit'), limit: z.literal('memory-total'), min: bytes }),
    z.strictObject({ code: z.literal('Utilized'), resource: z.string(), utilization: z.number(), threshold: z.number() }),
    z.strictObject({ code: z.literal('Pod'), pod: z.string(), rule: drainRefusal }),
    z.strictObject({ code: z.literal('NoPlace'), pod: z.string() }),
    z.strictObject({ code: z.literal('Unneeded'), until: z.number() }),
    z.strictObject({ code: z.literal('Delay'), after: z.enum(['scale-up', 'scale-down', 'failed scale-down']), until: z.number() }),
    z.strictObject({ code: z.literal('NextTurn'), atOnce: z.number() }),
  ]),
);

const backOff = objectOf<BackOff>()({ until: z.number(), duration: z.number(), failedAt: z.number(), message: z.string() });

const nodeTemplate = objectOf<NodeTemplate>()({
  labels: texts,
  taints: z.array(taint),
  capacity: numbers,
  allocatable: numbers,
  overhead: numbers,
  volumeLimits: numbers.exactOptional(),
});

const autoscalerMemory = objectOf<AutoscalerMemory>()({
  unneededSince: numbers,
  unremovable: z.record(z.string(), z.strictObject({ at: z.number().exactOptional(), until: z.number(), stay })),
  backOffs: z.record(z.string(), backOff),
  requests: z.record(z.string(), z.strictObject({ at: z.number() })),
  templates: z.record(z.string(), nodeTemplate),
  lastScaleUp: numbers,
  lastScaleDown: numbers,
  lastScaleDownFailure: numbers,
});

export const autoscalerInput = objectOf<AutoscalerInput>()({
  now: z.number(),
  seed: z.string(),
  settings: autoscalerSettings,
  held: z.string().exactOptional(),
  nodeGroups: z.array(nodeGroup),
  nodes: z.array(nodeFacts),
  classes: z.array(podClass),
  pods: z.array(podRow),
  budgets: z.array(podDisruptionBudget),
  daemonSets: z.array(daemonSet),
  claims: z.record(z.string(), volumeClaim),
  namespaces: z.record(z.string(), texts),
  controllers: z.record(z.string(), z.number()).exactOptional(),
  memory: autoscalerMemory,
});

const groupChange = objectOf<GroupChange>()({
  group: z.string(),
  from: z.number(),
  to: z.number(),
  machines: lines.exactOptional(),
  reason: z.string(),
});

const scaleUpOption = objectOf<ScaleUpOption>()({
  group: z.string(),
  nodes: z.record(z.string(), z.number()),
  pods: z.number(),
  scores: z.strictObject({
    random: z.number().exactOptional(),
    'most-pods': z.number().exactOptional(),
    'least-waste': z.number().exactOptional(),
    'least-nodes': z.number().exactOptional(),
    price: z.number().exactOptional(),
    priority: z.number().exactOptional(),
  }),
});

export const ledgerEntry = objectOf<LedgerEntry>()({
  id: z.string(),
  at: z.number(),
  changes: z.array(groupChange),
  options: z.array(scaleUpOption),
  chosen: z.string().exactOptional(),
  calledOff: z.string().exactOptional(),
});
