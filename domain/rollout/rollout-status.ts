import { defined } from '../../api/defined.ts';
import type { DesiredControlPlane, DesiredMachineDeployment } from '../../api/desired-cluster.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { concerns } from '../state/hold-up.ts';
import { isStaying, type Machine } from '../state/machine.ts';
import type { Observed, ObservedNode } from '../state/observation.ts';
import { isOpen } from '../state/operation.ts';
import { roleOf, type OwnerKind } from '../state/owner.ts';
import { pauseReasons } from './hold-rollout.ts';
import { noDetector, publishedBefore, wantedPublished } from './published.ts';
import { isAvailable } from '../scale/view-worker.ts';
import { addonsFirst, behindTemplate, turnReasons, type Outdated } from './rollout-turn.ts';
import { describePause } from '../state/pause-cluster.ts';

/** Progress of one owner's rollout. */
export type OwnerRollout = {
  readonly kind: OwnerKind;
  readonly name: string;
  readonly version: string;
  /** Number of Machines that the owner should have. */
  readonly replicas: number;
  /**
   * Number of Machines from the current template. This and the following numbers leave out Machines that are being
   * removed.
   */
  readonly updated: number;
  readonly outdated: number;
  /** Number of Machines whose Node is Ready. Undefined: the Nodes could not be read. */
  readonly ready?: number;
  /** Number of Machines whose Node has been Ready for minReadySeconds. Undefined: the Nodes could not be read. */
  readonly available?: number;
  /** Name of the first Machine of the new template, until it is available. */
  readonly canary?: string;
  readonly complete: boolean;
  /** What the rollout waits for, as text for people. Empty if it is complete. */
  readonly waitsFor: readonly string[];
};

export type RolloutStatus = { readonly owners: readonly OwnerRollout[]; readonly complete: boolean; readonly waitsFor: readonly string[] };

/** @param nodes current Nodes; if they could not be read, no Machine counts as Ready */
export function rolloutStatus(state: ClusterState, nodes: Observed<readonly ObservedNode[]>): RolloutStatus {
  const { controlPlane, machineDeployments } = state.desired;
  const owners = [
    ownerRollout(state, { kind: 'KubeadmControlPlane', wanted: controlPlane, outdated: behindTemplate(state, controlPlane) }, nodes),
    ...machineDeployments.map((wanted) =>
      ownerRollout(state, { kind: 'MachineDeployment', wanted, outdated: behindTemplate(state, wanted) }, nodes),
    ),
  ];
  const waitsFor = [...stopped(state), ...unpublished(state)];
  return { owners, complete: waitsFor.length === 0 && owners.every(({ complete }) => complete), waitsFor };
}

type RolloutOwner = {
  readonly kind: OwnerKind;
  readonly wanted: DesiredControlPlane | DesiredMachineDeployment;
  readonly outdated: Outdated;
};

function ownerRollout(state: ClusterState, owner: RolloutOwner, nodes: Observed<readonly ObservedNode[]>): OwnerRollout {
  const { kind, wanted, outdated } = owner;
  const { name, version, replicas } = wanted;
  const role = roleOf(kind);
  const machines = state.machines.filter((machine) => machine.owner === name && machine.role === role);
  const staying = machines.filter(isStaying);
  const fresh = staying.filter((machine) => !outdated.has(machine.name));
  const nodeOf = (machine: Machine): ObservedNode | undefined =>
    nodes.known ? nodes.value.find((node) => node.name === machine.name) : undefined;
  const pool = 'nodeRegistration' in wanted ? wanted : undefined;
  const available = nodes.known
    ? staying.filter((machine) => isAvailable(machine, nodeOf(machine), { pool, seenAt: nodes.at }))
    : undefined;
  const canary = outdated.size > 0 && available?.some((machine) => fresh.includes(machine)) !== true ? fresh[0]?.name : undefined;
  const isWhole = outdated.size === 0 && machines.length === replicas && fresh.length === replicas && available?.length === replicas;
  const waitsFor = isWhole ? [] : waitReasons(state, owner, { machines, available, nodes });
  return {
    kind,
    name,
    version,
    replicas,
    updated: fresh.length,
    outdated: outdated.size,
    ...(available === undefined
      ? {}
      : {
          ready: staying.filter((machine) => machine.phase === 'Running' && nodeOf(machine)?.ready === 'True').length,
          available: available.length,
        }),
    ...defined({ canary }),
    complete: isWhole,
    waitsFor,
  };
}

type Found = {
  readonly machines: readonly Machine[];
  readonly available: readonly Machine[] | undefined;
  readonly nodes: Observed<readonly ObservedNode[]>;
};

/** Lists pauses first, then the reasons of the planner, then the Machines that are not available. */
function waitReasons(
  state: ClusterState,
  { kind, wanted, outdated }: RolloutOwner,
  { machines, available, nodes }: Found,
): readonly string[] {
  const isOutdated = outdated.size > 0;
  const owner = { role: roleOf(kind), name: wanted.name };
  const held = (state.holdUps ?? []).filter((each) => concerns(each, owner)).flatMap(({ reasons }) => reasons);
  const turn = isOutdated && 'nodeRegistration' in wanted ? whoIsFirst(state, wanted) : [];
  const onDelete = isOutdated && isOnDelete(wanted) ? ['OnDelete: its Machines are replaced only when you delete them'] : [];
  const unseen = nodes.known ? [] : [`could not check which Nodes are Ready: ${nodes.reason}`];
  const coming = machines.filter((machine) => available?.includes(machine) === false).map(describe);
  return [...new Set([...(isOutdated ? pauseReasons(state, owner) : []), ...held, ...turn, ...onDelete, ...unseen, ...coming])];
}

function whoIsFirst(state: ClusterState, deployment: DesiredMachineDeployment): readonly string[] {
  const turn = turnReasons(state, deployment);
  return turn.length > 0 ? turn : addonsFirst(state, deployment);
}

function isOnDelete(wanted: RolloutOwner['wanted']): boolean {
  return 'nodeRegistration' in wanted && wanted.rollout?.strategy === 'OnDelete';
}

function describe({ name, phase }: Machine): string {
  return phase === 'Running' ? `${name}: its Node is not available` : `${name} is ${phase}`;
}

/** Returns why the rollout does not continue by itself: the cluster is paused, or an operation has stopped. */
function stopped(state: ClusterState): readonly string[] {
  const { paused, identity } = state;
  const by = paused === undefined ? [] : [`cluster ${identity.name} is ${describePause(paused)}`];
  const atRest = state.operations.filter((operation) => isOpen(operation) && operation.phase !== 'Running');
  return [...by, ...atRest.map(({ id, phase }) => `operation ${id} is ${phase}`)];
}

/**
 * Returns the other parts of a rollout that are not up to date: kubeadm's configuration, the add-ons, labels and taints
 * of Nodes, and node-problem-detector.
 */
function unpublished(state: ClusterState): readonly string[] {
  if (state.published === undefined) return [];
  const wanted = wantedPublished(state.desired, state.desired.controlPlane);
  const { config, addons, nodes, detector = noDetector } = publishedBefore(state);
  return [
    ...(config === wanted.config ? [] : ["kubeadm's configuration in the cluster is not updated yet"]),
    ...(addons === wanted.addons ? [] : ['CoreDNS and kube-proxy are not upgraded yet']),
    ...(nodes === wanted.nodes ? [] : ['labels and taints of Nodes are not updated yet']),
    ...(detector === wanted.detector ? [] : ['node-problem-detector is not updated yet']),
  ];
}
