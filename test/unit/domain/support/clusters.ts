import { generateManifest } from '../../../../api/generate/manifest.ts';
import type { DesiredCluster, DesiredMachineDeployment } from '../../../../api/desired-cluster.ts';
import { parseManifest } from '../../../../api/read/parse-manifest.ts';
import type { Decision } from '../../../../domain/commands/command.ts';
import { startOperation } from '../../../../domain/state/accept-command.ts';
import { newCluster } from '../../../../domain/state/new-cluster.ts';
import { changeMachine, addMachines } from '../../../../domain/state/update-state.ts';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import type { Machine, MachinePhase, MachineRole } from '../../../../domain/state/machine.ts';
import type { OnFailure, Operation } from '../../../../domain/state/operation.ts';
import type { Step, StepKind } from '../../../../domain/state/step.ts';
import { stepId } from '../../../../domain/steps/step-kinds.ts';

export const now = Date.UTC(2026, 10, 20, 12);

export const placement = { installation: 'inst-1', uid: 'uid-demo', host: 'local' };

const small = parseManifest(
  generateManifest({ name: 'demo', kubernetesVersion: 'v1.34.4', controlPlaneMachineCount: 1, workerMachineCount: 1 }),
);

/** Returns a cluster specification with the given Machine counts. It allows an even number of control planes, as during a create. */
export function desired(controlPlanes = 1, workers = 1): DesiredCluster {
  if (!small.ok) throw new Error(JSON.stringify(small.problems));
  const { controlPlane, machineDeployments, ...rest } = small.cluster;
  const { podCIDRLeftOut: _mark, ...network } = rest.network;
  return {
    ...rest,
    network,
    controlPlane: { ...controlPlane, replicas: controlPlanes },
    machineDeployments: machineDeployments.map((deployment) => ({ ...deployment, replicas: workers })),
  };
}

/** A Machine with a short name: cp-1, cp-2 … for control planes, w-1, w-2 … for workers; addresses have the same order. */
export function machine(name: string, phase: MachinePhase = 'Pending', facts: Partial<Machine> = {}): Machine {
  const role: MachineRole = name.startsWith('cp') ? 'control-plane' : 'worker';
  const index = Number(name.split('-')[1]) + (role === 'worker' ? 100 : 0);
  return {
    name,
    uid: `uid-${name}`,
    role,
    owner: role === 'control-plane' ? 'demo-control-plane' : 'demo-md-0',
    version: 'v1.34.4',
    infrastructure: { extraMounts: [] },
    address: `172.30.4.${index + 9}`,
    sshPort: 22_000 + index,
    phase,
    createdAt: now,
    phaseSince: now,
    ...facts,
  };
}

/** Returns Pending control-plane Machines (cp-1, cp-2 …) and Pending workers (w-1, w-2 …). */
export function pendingMachines(controlPlanes: number, workers: number): readonly Machine[] {
  return [...numbered('cp', controlPlanes), ...numbered('w', workers)];
}

function numbered(prefix: string, count: number): readonly Machine[] {
  return Array.from({ length: count }, (_, index) => machine(`${prefix}-${index + 1}`));
}

/** A cluster whose create was just accepted and whose Machines have names. */
export function acceptedCluster(
  options: { readonly controlPlanes?: number; readonly workers?: number; readonly onFailure?: OnFailure } = {},
): ClusterState {
  const { controlPlanes = 1, workers = 1, onFailure = 'block' } = options;
  const state = newCluster({ placement, desired: desired(controlPlanes, workers), now });
  return addMachines(
    startOperation(state, { verb: 'create', actor: 'ada@laptop', onFailure, now }),
    pendingMachines(controlPlanes, workers),
  );
}

/** Returns the state of a cluster that is being created: its network and keys exist, and it has the given Machines. */
export function clusterWith(machines: readonly Machine[], facts: Partial<ClusterState> = {}): ClusterState {
  const controlPlanes = machines.filter(({ role }) => role === 'control-plane').length;
  return { ...acceptedCluster({ controlPlanes, workers: machines.length - controlPlanes }), infrastructureReady: true, machines, ...facts };
}

export function machinesIn(phases: Readonly<Record<string, MachinePhase>>): readonly Machine[] {
  return Object.entries(phases).map(([name, phase]) => machine(name, phase));
}

export function withMachine(state: ClusterState, name: string, facts: Partial<Machine>): ClusterState {
  return changeMachine(state, name, (before) => ({ ...before, ...facts }));
}

export function without(state: ClusterState, ...names: readonly string[]): ClusterState {
  return { ...state, machines: state.machines.filter(({ name }) => !names.includes(name)) };
}

/** Returns the cluster's state with the given fields set on every operation. */
export function withOperations(state: ClusterState, facts: Partial<Operation>): ClusterState {
  return { ...state, operations: state.operations.map((operation) => ({ ...operation, ...facts })) };
}

export function firstPool({ machineDeployments: [pool] }: DesiredCluster): DesiredMachineDeployment {
  if (pool === undefined) throw new Error('the sample has no MachineDeployment');
  return pool;
}

/** Returns a generator of UIDs that differ in their first ten digits, the part from which Machine names are made. */
export function countingUids(): () => string {
  let count = 0;
  return () => `${String((count += 1)).padStart(10, '0')}${'0'.repeat(22)}`;
}

/**
 * Returns the state after an accepted command.
 * @throws if the command was refused
 */
export function accepted(decision: Decision): ClusterState {
  if (decision.action === 'refuse') throw new Error(decision.reasons.join('; '));
  return decision.state;
}

export function step(kind: StepKind, facts: Partial<Step> = {}): Step {
  return {
    id: stepId('demo', kind, facts.machine),
    kind,
    operation: 'demo-create-1',
    generation: 1,
    reasons: [],
    state: 'Running',
    startedAt: now,
    phases: [],
    ...facts,
  };
}

export const allocation = {
  host: 'local',
  subnet: '172.30.4.0/24',
  gateway: '172.30.4.1',
  loadBalancerAddress: '172.30.4.2',
  apiServerHostPort: 22_000,
};
