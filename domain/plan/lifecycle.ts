import { planReleases, isInstalled } from '../helm/plan-releases.ts';
import { planUncordons } from '../progress/cordons.ts';
import { planStopControlPlane, planFirstMachine, isOldControlPlaneStopped, planResets } from '../recovery/plan-recovery.ts';
import { planRestarts } from '../remediation/plan-restarts.ts';
import { etcdHasQuorum, etcdMembersKnown, etcdNoAlarms } from '../quorum/checks.ts';
import { planUpgradeAddons } from './control-plane-rollout.ts';
import { withheldMachines } from './withheld-machines.ts';
import { isInitialized, type ClusterState } from '../state/cluster-state.ts';
import { failingReasons } from '../state/conditions.ts';
import { joinedControlPlanes, isMade, type Machine } from '../state/machine.ts';
import type { Operation } from '../state/operation.ts';
import { controlPlaneWait, readyToBootstrap, type LanePlan, type WantedStep } from '../state/plan-parts.ts';
import { isRecovering, isReused } from '../state/recovery.ts';
import type { StepKind } from '../state/step.ts';
import { bootstraps } from '../steps/step-kinds.ts';
import { bootstrapNext, planControlPlaneLane, waitFor } from './control-plane-lane.ts';
import { mustLookFirst, viewControlPlane } from './plan-facts.ts';
import type { PlanFacts } from '../holds/facts.ts';
import { firewallFirst, planInPlace, planLogin } from './plan-in-place.ts';
import { startAll } from './step-plan.ts';
import { planWorkerLanes } from './worker-lanes.ts';
import { awaitsIsolation } from '../access/isolation.ts';
import { canonicalHash } from '../rollout/canonical-hash.ts';
import { addonsHash } from '../rollout/published.ts';
import { ownerOfControlPlane } from '../state/owner.ts';
import { endpointFirst, planEndpoint, waitForEndpoint } from './plan-endpoint.ts';
import { bringUp } from './new-machines.ts';
import { planRotation } from './plan-rotation.ts';

/**
 * A part of the cluster lifecycle, such as creating Machines or installing add-ons. `after` is its precondition. `plan` returns the steps
 * that may start now; it gets no `facts` until Nodes and etcd have been read.
 */
type Part = {
  readonly after?: (state: ClusterState) => boolean;
  readonly plan: (state: ClusterState, operation: Operation, facts: PlanFacts | undefined) => readonly LanePlan[];
};

const infrastructure = ({ infrastructureReady }: ClusterState): boolean => infrastructureReady;
const apiServer = isInitialized;

/**
 * The parts of a cluster's life, in order; scaling, upgrades and remediations use the same ones. The planner evaluates every part on each
 * pass, because different Machines have got to different ones.
 */
const life: readonly Part[] = [
  { plan: (state) => [startAll(planEndpoint(state))] },
  { plan: createInfrastructure },
  { after: infrastructure, plan: stopOldControlPlane },
  { after: infrastructure, plan: (state) => [startAll(planResets(state))] },
  { after: infrastructure, plan: createMachines },
  { after: infrastructure, plan: startFirstControlPlane },
  { after: infrastructure, plan: finishNodes },
  { after: apiServer, plan: installAddons },
  { after: apiServer, plan: (state, operation) => [{ ...planReleases(state, operation), owner: ownerOfControlPlane(state.desired) }] },
  { after: apiServer, plan: updateRunningCluster },
  { after: infrastructure, plan: (state, operation) => [planRestarts(state, operation)] },
  { after: apiServer, plan: changeControlPlanes },
  { after: infrastructure, plan: planWorkerLanes },
];

/** Returns all that is wanted to bring the cluster to its desired state. */
export function planLife(state: ClusterState, operation: Operation, facts: PlanFacts | undefined): readonly LanePlan[] {
  const withheld = withheldMachines(state, operation, { isBlind: facts === undefined });
  const isWanted = ({ kind, machine = '' }: WantedStep): boolean => kind === 'RemoveMachine' || !withheld.has(machine);
  const lanes = firewallFirst(state, endpointFirst(state, planLanes(state, operation, facts)));
  return lanes.map((lane) => ({ ...lane, start: lane.start.filter(isWanted) }));
}

/** Returns what each part of the cluster's life would start now, before the table of holds is asked. */
export function planLanes(state: ClusterState, operation: Operation, facts?: PlanFacts): readonly LanePlan[] {
  return life.flatMap(({ after, plan }) => (after === undefined || after(state) ? plan(state, operation, facts) : []));
}

/** Creates the network, the load balancer and the keys. */
function createInfrastructure({ infrastructureReady, identity }: ClusterState, { scope }: Operation): readonly LanePlan[] {
  if (infrastructureReady) return [];
  const reasons = ['network, endpoint and secrets come first'];
  // An operation limited to part of the cluster does not create the network and keys itself, so it waits for them.
  const waiting = scope === undefined ? [] : [{ subject: identity.name, reasons }];
  return [{ start: [{ kind: 'EnsureInfrastructure', purpose: 'creation', reasons }], waiting }];
}

/** Stops what is left of the control plane before a backup is restored. */
function stopOldControlPlane(state: ClusterState): readonly LanePlan[] {
  const stop = planStopControlPlane(state);
  return stop === undefined ? [] : [startAll([stop])];
}

/**
 * Plans the creation of missing Machines, in parallel and even before they may join. New control-plane Machines wait only while etcd has a
 * problem that a person must solve.
 */
export function createMachines(state: ClusterState, operation: Operation, facts: PlanFacts | undefined): readonly LanePlan[] {
  const owner = ownerOfControlPlane(state.desired);
  const missing = state.machines.filter((machine) => machine.deletion === undefined && !isMade(machine) && !isReused(state, machine.name));
  const further =
    isInitialized(state) && mustLookFirst(operation)
      ? missing.filter(({ role, phase }) => role === 'control-plane' && phase === 'Pending')
      : [];
  const provision = ({ name }: Machine) => bringUp(state, 'ProvisionMachine', name, ['Machines are provisioned side by side']);
  const others = missing.filter((machine) => !further.includes(machine)).map(provision);
  if (further.length === 0) return [{ owner, start: others, waiting: [] }];
  if (facts === undefined) return [{ owner, start: others, waiting: [], needsFacts: true }];
  const view = viewControlPlane(state, facts);
  const checks = [etcdMembersKnown(view), ...(view.etcd.known ? [etcdHasQuorum(view.etcd.value), etcdNoAlarms(view.etcd.value)] : [])];
  const reasons = failingReasons(checks);
  if (reasons.length === 0) return [{ owner, start: [...others, ...further.map(provision)], waiting: [] }];
  return [{ owner, start: others, waiting: [controlPlaneWait(state, { reasons, checks })] }];
}

/** Starts the API server on one Machine: with kubeadm init, or from a backup. */
function startFirstControlPlane(state: ClusterState, operation: Operation): readonly LanePlan[] {
  if (isInitialized(state)) return [];
  const lane = isOldControlPlaneStopped(state)
    ? bootstrapNext(state, operation, { unprepared: [], begin: (machine) => planFirstMachine(state, machine) })
    : { start: [], waiting: waitFor(readyToBootstrap(state, 'control-plane'), 'the old control plane is stopped first') };
  return [{ ...lane, owner: ownerOfControlPlane(state.desired) }];
}

/** Plans a step that waits for the Node of each Machine that has joined but has not been Ready yet. */
function finishNodes(state: ClusterState): readonly LanePlan[] {
  // During a recovery, the Node of a worker can be read only after the API server answers again.
  const joined = state.machines.filter(
    ({ deletion, phase, role }) => deletion === undefined && phase === 'Joined' && (role === 'control-plane' || !isRecovering(state)),
  );
  const reasons = ['its Node has not been Ready yet'];
  return [startAll(joined.map((machine) => bringUp(state, bootstrapKind(state, machine), machine.name, reasons)))];
}

/**
 * Returns the kind of step that bootstrapped the Machine, such as JoinWorker. Waiting for its Node uses the same kind of step, because that
 * determines which API server is asked.
 */
function bootstrapKind(state: ClusterState, machine: Machine): StepKind {
  if (machine.role === 'worker') return 'JoinWorker';
  const own = state.steps.findLast(({ kind, machine: name }) => name === machine.name && bootstraps.includes(kind));
  if (own !== undefined) return own.kind;
  const initializer = state.steps.find((step) => step.kind === 'InitControlPlane');
  if (initializer !== undefined) return initializer.machine === machine.name ? 'InitControlPlane' : 'JoinControlPlane';
  // The record of the `kubeadm init` step was dropped with an earlier operation. If no other control plane has joined, this Machine must
  // have run it.
  const isAlone = joinedControlPlanes(state.machines).every(({ name }) => name === machine.name);
  return isAlone ? 'InitControlPlane' : 'JoinControlPlane';
}

/**
 * Installs the network add-on and the manifest's resources. Without a network, no Node becomes Ready. If a set has to follow the Helm
 * releases, or tenants have to wait for their isolation, the step runs twice: first without them.
 */
function installAddons(state: ClusterState): readonly LanePlan[] {
  const { addonsReady, desired, helmReleases, steps } = state;
  if (addonsReady) return [];
  const followsCharts = desired.resourceSets?.some(({ afterCharts }) => afterCharts) === true;
  const beforeCharts = followsCharts && !(desired.helmReleases ?? []).every((release) => isInstalled(helmReleases, release));
  const withoutTenants = awaitsIsolation(state);
  const brings = withoutTenants ? canonicalHash([addonsHash(desired), 'without tenants']) : addonsHash(desired);
  const isDone = steps.some((each) => each.brings === brings && (each.beforeCharts === true) === beforeCharts && each.state === 'Done');
  if (isDone && (beforeCharts || withoutTenants)) return [];
  const reasons = [
    followsCharts && !beforeCharts ? 'the Helm releases are installed' : 'the API server answers',
    ...(withoutTenants ? ['tenants get their rights later, when all Machines have the new safeguards'] : []),
  ];
  return [startAll([{ kind: 'InstallAddons', purpose: 'settings', brings, reasons, ...(beforeCharts && { beforeCharts }) }])];
}

/** Plans the changes that need no new Machine: uncordons, the upgrade of the add-ons, and labels and taints of Nodes. */
function updateRunningCluster(state: ClusterState, operation: Operation): readonly LanePlan[] {
  const addons = planUpgradeAddons(state);
  return [
    startAll([...planUncordons(state), ...(addons === undefined ? [] : [addons])]),
    { ...planInPlace(state, operation), owner: ownerOfControlPlane(state.desired) },
    { ...planLogin(state, operation), owner: ownerOfControlPlane(state.desired) },
    { ...planRotation(state, operation), owner: ownerOfControlPlane(state.desired) },
  ];
}

/** Joins, replaces, removes and upgrades control-plane Machines, with one etcd membership change at a time. */
function changeControlPlanes(state: ClusterState, operation: Operation, facts: PlanFacts | undefined): readonly LanePlan[] {
  const wait = waitForEndpoint(state);
  const lane = wait === undefined ? planControlPlaneLane(state, operation, facts) : { start: [], waiting: [wait] };
  return [{ ...lane, owner: ownerOfControlPlane(state.desired) }];
}
