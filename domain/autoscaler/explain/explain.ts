import { describeClaims } from '../../state/machine-data.ts';
import { describeTimeLeft } from '../../state/time-left.ts';
import type { DrainRule, LimitHit, NoScaleUp, Refusal, Skip, Stay } from '../refusal.ts';

const namedDomain = (domain: string | undefined): string => (domain === undefined ? '' : ` ${domain}`);

/** Returns as a sentence why a group or a Node cannot take a Pod. */
export function explainRefusal(refusal: Refusal | Skip, now: number): string {
  switch (refusal.code) {
    case 'Insufficient':
      return `too little ${refusal.resource}: ${writeAmount(refusal.resource, refusal.requested)} requested, ${writeAmount(refusal.resource, refusal.free)} free`;
    case 'NodeSelector':
      return `node selector asks for ${refusal.key}=${refusal.wanted}, the Node has ${refusal.found === undefined ? 'no such label' : JSON.stringify(refusal.found)}`;
    case 'NodeAffinity':
      return 'no term of its node affinity matches';
    case 'Taint':
      return `taint ${refusal.taint} is not tolerated`;
    case 'PodAffinity':
      return `no Pod that its affinity asks for is in ${refusal.topologyKey}${namedDomain(refusal.domain)}`;
    case 'PodAntiAffinity':
      return `anti-affinity keeps it apart from a Pod in ${refusal.topologyKey}${namedDomain(refusal.domain)}`;
    case 'TopologySpread':
      if (refusal.pods === undefined) return `topology spread needs the label ${refusal.topologyKey}`;
      return `topology spread: ${refusal.topologyKey}${namedDomain(refusal.domain)} has ${refusal.pods} Pods, the emptiest has ${refusal.lowest ?? 0}, maxSkew is ${refusal.maxSkew}`;
    case 'HostPort':
      return `host port ${refusal.port}/${refusal.protocol} is in use`;
    case 'VolumeZone':
      return `the volume of claim ${refusal.claim} is not reachable from that Node`;
    case 'VolumeInUse':
      return `the volume of claim ${refusal.claim} allows only one Pod, and another Pod uses it`;
    case 'VolumeUnbound':
      return `claim ${refusal.claim} has no volume`;
    case 'DynamicResources':
      return 'it uses ResourceClaims, which are not supported';
    case 'MaxSize':
      return `the node group is at its maximum size, ${refusal.max}`;
    case 'NoHost':
      return refusal.spare === 0
        ? 'no host of the inventory is free for it'
        : `the inventory has free hosts for only ${refusal.spare} more`;
    case 'MaxMachines':
      return `pool ${refusal.pool} may have at most ${refusal.max} machines (maxMachines)`;
    case 'BackedOff':
      return `the node group failed to deliver a Node, and is retried ${describeTimeLeft(refusal.until, now)}: ${refusal.message}`;
    case 'RollingOut':
      return 'Machines of the group are being replaced';
    case 'Busy':
      return `the group waits: ${refusal.message}`;
    case 'NoTemplate':
      return "the size of the group's Nodes is unknown: it has no Node, and no capacity annotations for cpu and memory";
    case 'Limit':
      return `another Node would exceed the limit ${refusal.limit} of ${writeLimit(refusal.limit, refusal.max)}`;
    case 'NotChosen':
      return `the Pod would fit, but the autoscaler chose to grow ${refusal.chosen}`;
  }
}

/** Returns as a sentence why no Node is added for a Pod. */
export function explainNoScaleUp(reason: NoScaleUp, now: number): string {
  switch (reason.code) {
    case 'Held':
    case 'NodesUnready':
      return explainStay(reason, now);
    case 'Expendable':
      return `its priority ${reason.priority} is below ${reason.cutoff}: no Node is added for it`;
    case 'TooYoung':
      return `the Pod is new: unless the scheduler places it, the autoscaler considers it ${describeTimeLeft(reason.until, now)}`;
    case 'DaemonSet':
      return 'the Pod belongs to a DaemonSet, so it is bound to one Node';
    case 'FitsNow':
      return 'an existing Node has room for the Pod';
    case 'FitsUpcoming':
      return 'a Node that is being created has room for the Pod';
  }
}

/** Returns as a sentence why a Node is not removed. */
export function explainStay(stay: Stay, now: number): string {
  switch (stay.code) {
    case 'Held':
      return stay.message;
    case 'NodesUnready':
      return `${stay.unready} of ${stay.nodes} Nodes are not ready: nothing is scaled`;
    case 'NoGroup':
      return 'it belongs to no node group';
    case 'RollingOut':
      return 'Machines of its group are being replaced';
    case 'Busy':
      return `its group waits: ${stay.message}`;
    case 'HoldsData':
      return `it holds the data of ${describeClaims(stay.claims)}`;
    case 'ScaleDownDisabled':
      return 'its annotation scale-down-disabled is "true"';
    case 'ScaleDownUnreadable':
      return `its annotation scale-down-disabled is ${JSON.stringify(stay.value)}, and can only be "true" or "false"`;
    case 'ScaleDownOff':
      return 'scale-down is turned off';
    case 'Deleting':
      return 'it is being removed';
    case 'NotStarted':
      return 'the Node is new, and not Ready yet';
    case 'MinSize':
      return `its node group is at its minimum size, ${stay.min}`;
    case 'Limit':
      return `without it, the cluster would fall below the minimum ${stay.limit} of ${writeLimit(stay.limit, stay.min)}`;
    case 'Utilized':
      return `${percent(stay.utilization)} of its ${stay.resource} is requested; only Nodes below ${percent(stay.threshold)} are removed`;
    case 'Pod':
      return `Pod ${stay.pod} prevents its removal: ${explainDrainRule(stay.rule, now)}`;
    case 'NoPlace':
      return `no other Node has room for its Pod ${stay.pod}`;
    case 'Unneeded':
      return `it is unneeded, and is removed ${describeTimeLeft(stay.until, now)}`;
    case 'Delay':
      return `it is unneeded; after a ${stay.after}, scale-down resumes ${describeTimeLeft(stay.until, now)}`;
    case 'NextTurn':
      return `it is unneeded; at most ${stay.atOnce} Nodes are removed at once`;
  }
}

function explainDrainRule(rule: DrainRule, now: number): string {
  switch (rule.code) {
    case 'ControllerGone':
      return 'its controller is gone';
    case 'NoController':
      return 'no controller would recreate it on another Node';
    case 'NotSafeToEvict':
      return 'its annotation safe-to-evict is "false"';
    case 'OnCompletion':
      return 'its annotation safe-to-evict is "on-completion", and it has not finished';
    case 'TooFewReplicas':
      return `its controller has ${rule.replicas} replicas, min-replica-count is ${rule.min}`;
    case 'SystemPod':
      return `it runs in kube-system and has no PodDisruptionBudget: it may be moved ${describeTimeLeft(rule.until, now)}`;
    case 'LocalStorage':
      return `its volume ${rule.volume} would be lost`;
    case 'Budget':
      return `PodDisruptionBudget ${rule.budget} allows no disruption`;
    case 'SeveralBudgets':
      return `PodDisruptionBudgets ${rule.budgets.join(' and ')} select it, and Kubernetes evicts no Pod that has more than one`;
    case 'CustomController':
      return `its controller is a ${rule.kind}, which is not built into Kubernetes; skipNodesWithCustomControllerPods: false allows its eviction`;
    case 'UnreadableAnnotation':
      return `its annotation safe-to-evict is ${JSON.stringify(rule.value)}, and can only be "true", "false" or "on-completion"`;
  }
}

function percent(share: number): string {
  return `${(share * 100).toFixed(0)} %`;
}

/** Formats a limit: cores and memory as Kubernetes quantities, Nodes as a number. */
function writeLimit(limit: LimitHit['limit'], value: LimitHit['max']): string {
  return writeAmount(limit === 'cores-total' ? 'cpu' : limit === 'memory-total' ? 'memory' : 'nodes', Number(value));
}

/** Formats an amount as a Kubernetes quantity: cpu in cores or thousandths, bytes in the largest suitable unit. */
export function writeAmount(resource: string, value: number): string {
  if (resource === 'cpu') return value % 1000 === 0 ? String(value / 1000) : `${value}m`;
  if (!/^(?:memory|ephemeral-storage|hugepages-.*)/.test(resource)) return String(value);
  const units = ['', 'Ki', 'Mi', 'Gi', 'Ti'];
  const unit = Math.min(units.length - 1, Math.max(0, Math.floor(Math.log2(Math.max(1, Math.abs(value))) / 10)));
  return `${Number((value / 2 ** (10 * unit)).toPrecision(4))}${units[unit]}`;
}
