import { defined } from '../../api/defined.ts';
import type { DesiredControlPlane, DesiredMachineDeployment } from '../../api/desired-cluster.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { isStaying, type Machine } from '../state/machine.ts';
import type { Observed, ObservedNode } from '../state/observation.ts';
import { isOpen } from '../state/operation.ts';
import { kindOf, machinesOf, type OwnerKind, type Owner } from '../state/owner.ts';
import { concerns } from '../state/wait.ts';
import { isLoginOutdated, noDetector, publishedBefore, wantedPublished, noEgress, noFirewall } from '../rollout/published.ts';
import { isAvailable } from '../scale/view-worker.ts';
import { addonsFirst, behindTemplate, isBeforeTurn, turnWait } from '../rollout/rollout-turn.ts';
import { describePause } from '../state/pause-cluster.ts';
import { listImageUpdates } from '../rollout/host-images.ts';
import { replacedPools } from '../plan/hand-over.ts';
import { findHolds } from '../holds/holds.ts';
import { nextRotation } from '../rollout/rotate-keys.ts';

/** Progress of one owner's rollout. */
export type OwnerRollout = {
  readonly kind: OwnerKind;
  readonly name: string;
  readonly version: string;
  /** Number of Machines that the owner should have. */
  readonly replicas: number;
  /** Number of Machines with the current template. Machines that are being removed are left out of all Machine counts. */
  readonly updated: number;
  readonly outdated: number;
  /** Number of Machines whose Node is Ready. Undefined: the Nodes could not be read. */
  readonly ready?: number;
  /** Number of Machines whose Node has been Ready for minReadySeconds. Undefined: the Nodes could not be read. */
  readonly available?: number;
  /** Name of the rollout's first new Machine (the canary). Undefined once that Machine is available. */
  readonly canary?: string;
  readonly complete: boolean;
  /** What the rollout waits for, as text for people. Empty if it is complete. */
  readonly waitsFor: readonly string[];
};

export type RolloutStatus = { readonly owners: readonly OwnerRollout[]; readonly complete: boolean; readonly waitsFor: readonly string[] };

/** @param nodes current Nodes; if they could not be read, no Machine counts as Ready */
export function rolloutStatus(state: ClusterState, nodes: Observed<readonly ObservedNode[]>): RolloutStatus {
  const { controlPlane, machineDeployments } = state.desired;
  const owners = [controlPlane, ...machineDeployments].map((wanted) => ownerRollout(state, wanted, nodes));
  const waitsFor = [
    ...stopped(state),
    ...unpublished(state),
    ...behindImage(state),
    ...replacedPools(state).map(({ name }) => `the workers of ${name} are not removed yet`),
  ];
  return { owners, complete: waitsFor.length === 0 && owners.every(({ complete }) => complete), waitsFor };
}

type Wanted = DesiredControlPlane | DesiredMachineDeployment;

function ownerRollout(state: ClusterState, wanted: Wanted, nodes: Observed<readonly ObservedNode[]>): OwnerRollout {
  const { name, version, replicas } = wanted;
  const pool = 'nodeRegistration' in wanted ? wanted : undefined;
  const owner: Owner = { role: pool === undefined ? 'control-plane' : 'worker', name };
  const outdated = behindTemplate(state, wanted);
  const machines = machinesOf(state.machines, owner);
  const staying = machines.filter(isStaying);
  const fresh = staying.filter((machine) => !outdated.has(machine.name));
  const nodeOf = (machine: Machine): ObservedNode | undefined =>
    nodes.known ? nodes.value.find((node) => node.name === machine.name) : undefined;
  const available = staying.filter((machine) => isAvailable(machine, nodeOf(machine), { pool, seenAt: nodes.at }));
  const ready = staying.filter((machine) => machine.phase === 'Running' && nodeOf(machine)?.ready === 'True');
  const canary = outdated.size > 0 && !available.some((machine) => fresh.includes(machine)) ? fresh[0]?.name : undefined;
  const complete = nodes.known && [machines, fresh, available].every(({ length }) => length === replicas);
  const waitsFor = [
    ...(outdated.size > 0
      ? [...findHolds(state, { purpose: 'rollout', owner })].flatMap(({ person, reasons }) => (person ? reasons : []))
      : []),
    ...(state.holdUps ?? []).filter((each) => concerns(each, owner)).flatMap(({ reasons }) => reasons),
    ...(outdated.size > 0 && pool !== undefined ? poolReasons(state, pool) : []),
    ...(nodes.known
      ? machines.filter((machine) => !available.includes(machine)).map(describe)
      : [`could not check which Nodes are Ready: ${nodes.reason}`]),
  ];
  return {
    kind: kindOf(owner.role),
    name,
    version,
    replicas,
    updated: fresh.length,
    outdated: outdated.size,
    ...(nodes.known ? { ready: ready.length, available: available.length } : {}),
    ...defined({ canary }),
    complete,
    waitsFor: complete ? [] : [...new Set(waitsFor)],
  };
}

/** Returns why the outdated Machines of a pool are not replaced yet. */
function poolReasons(state: ClusterState, deployment: DesiredMachineDeployment): readonly string[] {
  const onDelete = deployment.rollout?.strategy === 'OnDelete' ? ['OnDelete: its Machines are replaced only when you delete them'] : [];
  return [...(isBeforeTurn(state, deployment) ? turnWait(state, deployment).reasons : addonsFirst(state, deployment)), ...onDelete];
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
 * Lists what a rollout has yet to update besides Machines: kubeadm's configuration, add-ons, Node labels and taints, and
 * node-problem-detector.
 */
function unpublished(state: ClusterState): readonly string[] {
  if (state.published === undefined) return [];
  const wanted = wantedPublished(state.desired, state.desired.controlPlane);
  const { config, addons, nodes, detector = noDetector, egress = noEgress, firewall = noFirewall } = publishedBefore(state);
  return [
    ...(config === wanted.config ? [] : ["kubeadm's configuration in the cluster is not updated yet"]),
    ...(addons === wanted.addons ? [] : ['CoreDNS and kube-proxy are not upgraded yet']),
    ...(nodes === wanted.nodes ? [] : ['labels and taints of Nodes are not updated yet']),
    ...(detector === wanted.detector ? [] : ['node-problem-detector is not updated yet']),
    ...(egress === (wanted.egress ?? noEgress) ? [] : ['the proxy and the registries are not updated yet']),
    ...(firewall === (wanted.firewall ?? noFirewall) ? [] : ['the firewall is not updated yet']),
    ...(nextRotation(state) === undefined ? [] : ['the keys are not rotated yet']),
    ...(isLoginOutdated(state) ? ['the login by OIDC is not updated yet'] : []),
  ];
}

function behindImage(state: ClusterState): readonly string[] {
  return [...Map.groupBy(listImageUpdates(state), ({ kind }) => (kind === 'UpdateImage' ? 'image' : 'runtime'))].map(
    ([what, { length }]) => `the ${what} of ${length} ${length === 1 ? 'host' : 'hosts'} is not updated yet`,
  );
}
