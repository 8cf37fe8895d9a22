import { dataAtStake, claimsOn } from '../state/machine-data.ts';
import { isInitialized, type ClusterState } from '../state/cluster-state.ts';
import { isStaying, type Machine, workersOf } from '../state/machine.ts';
import { allStepKinds, stepKinds, workOf } from '../steps/step-kinds.ts';
import type { PlanFacts } from '../holds/facts.ts';
import type { Operation } from '../state/operation.ts';
import { isStepRunning, readyToBootstrap, type LanePlan, type Purpose, type WantedStep } from '../state/plan-parts.ts';
import { planPool, poolHeldUp, surgeWhileHeld } from './plan-pool.ts';
import { machinesToRemediate } from '../signals/signals.ts';
import { strandedWorkers } from '../recovery/plan-recovery.ts';
import { isRecovering } from '../state/recovery.ts';
import { addonsFirst, outdatedWorkers, behindTemplate, needsNewer, turnWait } from '../rollout/rollout-turn.ts';
import { selectWorkerVictims } from '../scale/select-worker-victims.ts';
import { isReadyLongEnough, viewWorker } from '../scale/view-worker.ts';
import { toRemoval, type PoolRemoval } from '../rollout/decide-worker-rollout.ts';
import { limitHandOver } from './hand-over.ts';
import { bringUp } from './new-machines.ts';
import { findHold } from '../holds/holds.ts';
import { nodesByName } from '../state/observation.ts';

/** Plans the steps of each MachineDeployment separately, including removed ones that still have Machines. */
export function planWorkerLanes(state: ClusterState, operation: Operation, facts: PlanFacts | undefined): readonly LanePlan[] {
  const owners = new Set([
    ...state.desired.machineDeployments.map(({ name }) => name),
    ...state.machines.filter(({ role }) => role === 'worker').map(({ owner }) => owner),
  ]);
  // Plans no worker removals during a recovery, because no API server answers to drain or check their Nodes.
  if (isRecovering(state)) return [planJoins(state)];
  return [
    planJoins(state),
    ...[...owners].map((name) => ({ ...planRemovals(state, name, operation, facts), owner: { role: 'worker' as const, name } })),
  ];
}

/** Plans the joins of workers. They run in parallel. */
function planJoins(state: ClusterState): LanePlan {
  const ready = readyToBootstrap(state, 'worker');
  if (!isInitialized(state)) {
    return { start: [], waiting: ready.map(({ name }) => ({ subject: name, reasons: ['the control plane is not initialized yet'] })) };
  }
  return {
    start: ready.map(({ name }) => bringUp(state, 'JoinWorker', name, ['the API server answers; workers join side by side'])),
    waiting: [],
  };
}

function planRemovals(state: ClusterState, owner: string, operation: Operation, facts: PlanFacts | undefined): LanePlan {
  const machines = workersOf(state.machines, owner);
  const wanted = machines.filter((machine) => !isStaying(machine)).filter((machine) => !isBusyJoining(state, machine));
  const start = wanted.map(removeLeaving);
  const staying = machines.filter(isStaying);
  const deployment = state.desired.machineDeployments.find(({ name }) => name === owner);
  const outdated = outdatedWorkers(state, deployment);
  const isByHand = deployment?.rollout?.strategy === 'OnDelete';
  const isRolling = outdated.size > 0 && !isByHand;
  const heldUp = isRolling && deployment !== undefined ? poolHeldUp(state, deployment) : undefined;
  const isLater = !isRolling && !isByHand && deployment && needsNewer(state, deployment) && behindTemplate(state, deployment).size > 0;
  const later = isLater ? turnWait(state, deployment) : undefined;
  const waiting = [heldUp, later].filter((wait) => wait !== undefined);
  const excess =
    staying.length -
    (deployment?.replicas ?? 0) -
    (deployment === undefined || heldUp === undefined ? 0 : surgeWhileHeld(state, deployment));
  const isBack = state.recovery?.restored === true;
  if (excess <= 0 && (!isRolling || heldUp !== undefined) && !isBack) return { start, waiting };
  const scaleHeld = findHold(state, { purpose: 'scale', owner: { role: 'worker', name: owner } });
  if (scaleHeld !== undefined) return { start, waiting: [scaleHeld] };
  if (facts === undefined) return { start, waiting, needsFacts: true };
  // Removes no worker while the Nodes cannot be read, because a healthy Machine might be removed and a broken one kept.
  if (!facts.nodes.known) {
    const reasons = [`the health of its Machines could not be checked: ${facts.nodes.reason}`];
    return { start, waiting: [...waiting, { subject: owner, role: 'worker', reasons, recheck: true }] };
  }
  const nodes = facts.nodes.value;
  const sick = machinesToRemediate(state);
  const stranded = strandedWorkers(state, staying, nodes);
  if (stranded.length > 0) return { start: [...start, ...stranded], waiting };
  if (isRolling && heldUp === undefined && deployment !== undefined) {
    const { remove, ...pool } = planPool(state, {
      operation,
      deployment,
      machines: staying,
      leaving: machines.length - staying.length,
      outdated,
      sick,
      nodes,
      seenAt: facts.nodes.at,
      data: facts.data,
    });
    const held = addonsFirst(state, deployment);
    if ((remove.length > 0 || pool.start.length > 0) && held.length > 0) {
      return { ...pool, start, waiting: [...pool.waiting, { subject: owner, role: 'worker', reasons: held, cause: { type: 'turn' } }] };
    }
    const removals = removeInTurn('rollout', state, { pool: owner, removals: remove }, facts.nodes);
    return { ...pool, start: [...start, ...pool.start, ...removals.start], waiting: [...pool.waiting, ...removals.waiting] };
  }
  // A Node that became Ready less than minReadySeconds ago counts as not Ready, so that it is removed before established Nodes.
  const settled = nodes.map((node) =>
    node.ready !== 'True' || isReadyLongEnough(node, deployment, facts.nodes.at) ? node : { ...node, ready: 'False' as const },
  );
  const selected = selectWorkerVictims(
    staying.map((machine) => ({
      ...viewWorker(machine, {
        node: nodesByName(settled).get(machine.name),
        sick,
        data: dataAtStake(claimsOn(state, machine, facts.data)),
      }),
      outdated: isByHand && outdated.has(machine.name),
    })),
    { count: excess, deletePolicy: deployment?.deletePolicy ?? 'Random' },
  );
  const removals = removeInTurn('scale', state, { pool: owner, removals: selected.map(toRemoval) }, facts.nodes);
  return { start: [...start, ...removals.start], waiting: [...waiting, ...removals.waiting] };
}

/** Plans the removals that wait neither for the workers of another pool nor for the end of their own join. */
function removeInTurn(purpose: Purpose, ...wanted: Parameters<typeof limitHandOver>): LanePlan {
  const [state] = wanted;
  const { remove, waiting } = limitHandOver(...wanted);
  const isBusy = ({ machine: name }: PoolRemoval): boolean => isBusyJoining(state, { name });
  const reasons = ['the Machine will be removed once its join has ended'];
  return {
    start: remove.filter((victim) => !isBusy(victim)).map((victim): WantedStep => ({ kind: 'RemoveMachine', purpose, ...victim })),
    waiting: [...waiting, ...remove.filter(isBusy).map(({ machine }) => ({ subject: machine, reasons }))],
  };
}

const joining = allStepKinds.filter(
  (kind) => workOf(kind).adds !== undefined || ['remediation', 'upgrade', 'settings'].includes(stepKinds[kind].onMachine),
);

/**
 * True while the Machine is being created, joined, restarted or upgraded. Its removal waits, because an interrupted
 * kubeadm leaves more to clean up.
 */
function isBusyJoining(state: ClusterState, machine: Pick<Machine, 'name'>): boolean {
  return isStepRunning(state, machine, joining);
}

function removeLeaving({ name: machine, deletion }: Machine): WantedStep {
  if (deletion === undefined) return { kind: 'RemoveMachine', purpose: 'scale', machine, reasons: ['its removal had begun'] };
  const reason = `${deletion.actor} requested its removal${deletion.reason === undefined ? '' : `: ${deletion.reason}`}`;
  return { kind: 'RemoveMachine', purpose: 'replacement', machine, reasons: [reason] };
}
