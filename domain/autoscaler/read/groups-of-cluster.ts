import { selectNodeLabels } from '../../../api/node-labels.ts';
import { podsPerNode, readNodeGroup, type GroupAnnotations } from '../../../api/node-group.ts';
import { defined } from '../../../api/defined.ts';
import { parseQuantity } from '../../../api/quantity.ts';
import type { DesiredMachineDeployment, ExtraArgs } from '../../../api/desired-cluster.ts';
import { operationAt } from '../../commands/autoscale.ts';
import { countHostsFor, listArchitectures } from '../../hosts/choose-hosts.ts';
import type { HostEntry } from '../../hosts/host.ts';
import { outdatedWorkers } from '../../rollout/rollout-turn.ts';
import type { ClusterState } from '../../state/cluster-state.ts';
import { isStaying } from '../../state/machine.ts';
import { operationOfOwner, unfinishedOperations } from '../../state/operations-of.ts';
import { machinesOf, type Owner } from '../../state/owner.ts';
import { touchesOwner } from '../../state/scope.ts';
import type { NodeGroup } from '../input.ts';
import type { Resources } from '../pod-class.ts';
import { readExtendedResources } from '../../../api/extended-resources.ts';
import { withoutEmpty } from '../../../api/generate/without-empty.ts';
import { kubeletSettings, type HostSize } from '../../kubeadm/kubelet-drop-in.ts';
import { countRoom, findSpec, nodeLabelsOf, withSpec, type OrderSpec, type PoolState } from '../../hosts/order.ts';
import { restsUntilWindow } from '../../state/windows.ts';
import { podTrafficOf } from '../../hosts/pod-encryption.ts';

export type Installation = {
  /** Hosts in Slipway's inventory. Set only if the cluster's Machines run on hosts. */
  readonly hosts?: readonly HostEntry[];
  readonly pools?: readonly PoolState[];
  /** The worker's CPU architecture, as in the Node label kubernetes.io/arch. New Machines have it unless their hosts tell otherwise. */
  readonly architecture?: string;
};

type ClusterGroups = {
  readonly nodeGroups: readonly NodeGroup[];
  /** Messages about annotations that cannot be read. */
  readonly warnings: readonly string[];
};

/** Returns the MachineDeployments that are node groups, with their current state. */
export function groupsOfCluster(state: ClusterState, installation: Installation = {}): ClusterGroups {
  const read = state.desired.machineDeployments.map((deployment) => ({
    deployment,
    ...readNodeGroup(deployment.metadata?.annotations ?? {}),
  }));
  return {
    nodeGroups: read.flatMap(({ deployment, group }) => {
      if (group === undefined) return [];
      const whole = { ...groupFactsOf(state, deployment, installation), ...group };
      return [{ ...whole, reserved: reservedBy(deployment, sizeOf(whole)) }];
    }),
    warnings: read.flatMap(({ deployment, group, problems, notes }) => [
      ...problems.map(
        ({ annotation, wrong: { message, expected } }) =>
          `MachineDeployment/${deployment.name}: annotation ${annotation}: ${message}; ${expected}${group === undefined ? '. Until then it is not scaled' : ''}`,
      ),
      ...notes.map(({ message }) => `MachineDeployment/${deployment.name}: ${message}`),
    ]),
  };
}

function groupFactsOf(
  state: ClusterState,
  deployment: DesiredMachineDeployment,
  { hosts = [], pools = [], architecture }: Installation,
): Omit<NodeGroup, keyof GroupAnnotations> & Pick<NodeGroup, 'capacity'> {
  const owner = { role: 'worker', name: deployment.name } as const;
  const machines = machinesOf(state.machines, owner).filter(isStaying);
  const { infrastructure, failureDomain } = deployment;
  const request = infrastructure.ssh && {
    requirements: infrastructure.ssh,
    ...defined({ failureDomain, podTraffic: podTrafficOf(state) }),
  };
  const unplaced = Math.max(0, deployment.replicas - machines.length);
  // Number of hosts left for a scale-up, after the Machines that still wait for a host.
  const spareHosts = request && Math.max(0, countRoom(request, state.identity, { hosts, pools }) - unplaced);
  const { pool, spec } = (request && findSpec(request, state.identity, pools)) ?? {};
  const free = request === undefined ? 0 : countHostsFor(withSpec(request, state.identity, pools), hosts);
  const used = request === undefined ? [] : listArchitectures(withSpec(request, state.identity, pools), hosts);
  const only = used.length === 1 ? used[0] : undefined;
  const failure = lastFailure(state, owner, Math.max(0, unplaced - free));
  return {
    namespace: state.desired.namespace,
    name: deployment.name,
    target: deployment.replicas,
    ...(outdatedWorkers(state, deployment).size > 0 && !restsUntilWindow(state, owner) && { rollingOut: true as const }),
    ...defined({ busy: findBusy(state, owner) }),
    manifest: {
      labels: { ...labelsOf(deployment, used.length === 0 ? architecture : only), ...(spec && nodeLabelsOf(spec)) },
      taints: [...(deployment.nodeRegistration.taints ?? []), ...(deployment.taints ?? []).map(({ propagation: _how, ...taint }) => taint)],
      ...withoutEmpty({ resources: readExtendedResources(deployment.machineMetadata.annotations) }),
    },
    unregistered: machines.filter(({ phase }) => phase !== 'Running').map(({ name, createdAt }) => ({ machine: name, since: createdAt })),
    ...(spec !== undefined && operationOfOwner(state, owner)?.phase === 'Running' && { ordered: unplaced }),
    ...(pool && { pool: { name: pool.name, maxMachines: pool.maxMachines } }),
    ...defined({ spareHosts, failure, capacity: spec && capacityOf(spec) }),
  };
}

/** Returns a new machine's capacity from the provisioner's parameters `cpu` and `memory`. A group's capacity annotations override it. */
function capacityOf({ parameters }: OrderSpec): Resources | undefined {
  const [cpu, memory] = [parseQuantity(parameters.cpu ?? '', 1000), parseQuantity(parameters.memory ?? '')];
  return cpu === undefined || memory === undefined ? undefined : { cpu, memory, pods: podsPerNode };
}

/** Returns the labels that the kubelet and Slipway give to each Node of a MachineDeployment. */
function labelsOf(
  { nodeRegistration: { kubeletExtraArgs }, machineMetadata, failureDomain }: DesiredMachineDeployment,
  architecture: string | undefined,
): Readonly<Record<string, string>> {
  return {
    'kubernetes.io/os': 'linux',
    ...defined({ 'kubernetes.io/arch': architecture, 'topology.kubernetes.io/zone': failureDomain }),
    ...Object.fromEntries(pairsOf(kubeletExtraArgs['node-labels'], '=')),
    ...selectNodeLabels(machineMetadata.labels),
  };
}

function findBusy(state: ClusterState, owner: Owner): NodeGroup['busy'] {
  const operation = operationAt(state, owner, 'shrink');
  if (operation === undefined) return undefined;
  const { id, actor, phase } = operationAt(state, owner, 'grow') ?? operation;
  return {
    message: `operation ${id} of ${actor} ${phase === 'Running' ? 'is still changing it' : `is ${phase}`}`,
    ...(operationAt(state, owner, 'grow') !== undefined && { holdsGrowth: true }),
  };
}

function lastFailure(state: ClusterState, owner: Owner, undelivered: number): NodeGroup['failure'] {
  const blocked = unfinishedOperations(state).findLast(({ phase, scope }) => phase === 'Blocked' && touchesOwner(scope, owner));
  if (blocked?.evidence === undefined) return undefined;
  const { evidence, startedAt } = blocked;
  const machine = state.machines.find(({ name }) => evidence.step?.includes(`/machine/${name}/`) === true)?.name;
  return {
    at: state.steps.find(({ id }) => id === evidence.step)?.endedAt ?? startedAt,
    message: evidence.message,
    ...(machine !== undefined && { machine }),
    ...(evidence.error === 'NotProvisionedError' && { undelivered }),
  };
}

/** Default of the kubelet's hard eviction limit in bytes: it evicts Pods when less memory than this is free. */
const usualEviction = 100 * 2 ** 20;

function sizeOf({ capacity: { cpu, memory } = {} }: GroupAnnotations): HostSize | undefined {
  return cpu === undefined || memory === undefined ? undefined : { cpu, memory };
}

/** Returns the resources that a kubelet reserves. As in the kubelet, a flag replaces the field of the same meaning. */
function reservedBy(deployment: DesiredMachineDeployment, size: HostSize | undefined): Resources {
  const flags = deployment.nodeRegistration.kubeletExtraArgs;
  const { kubeReserved, systemReserved, evictionHard } = kubeletSettings(deployment, size);
  const read = (flag: string, sign: '=' | '<', field: Readonly<Record<string, string>> = {}) =>
    flag in flags ? pairsOf(flags[flag], sign) : Object.entries(field);
  const lists = [read('kube-reserved', '=', kubeReserved), read('system-reserved', '=', systemReserved)];
  const [[, evicted] = []] = read('eviction-hard', '<', evictionHard).filter(([signal]) => signal === 'memory.available');
  const reserved: Record<string, number> = { memory: parseQuantity(evicted ?? '') ?? usualEviction };
  for (const [resource, amount] of lists.flat()) {
    reserved[resource] = (reserved[resource] ?? 0) + (parseQuantity(amount, resource === 'cpu' ? 1000 : 1) ?? 0);
  }
  return reserved;
}

function pairsOf(flag: ExtraArgs[string] | undefined, sign: '=' | '<'): readonly (readonly [string, string])[] {
  return [flag ?? []]
    .flat()
    .flatMap((list) => list.split(','))
    .flatMap((pair) => {
      const at = pair.indexOf(sign);
      return at < 1 ? [] : [[pair.slice(0, at).trim(), pair.slice(at + 1).trim()] as const];
    });
}
