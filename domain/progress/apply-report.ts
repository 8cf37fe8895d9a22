import { defined } from '../../api/defined.ts';
import { recordReleaseDone } from '../helm/record-releases.ts';
import { recordAwaitedSets } from '../rollout/await-sets.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { isMaintenanceStep } from '../state/maintenance.ts';
import { type Operation, isDeleting } from '../state/operation.ts';
import { operationServedBy } from '../state/operations-of.ts';
import { advanceMachine } from './machine-phases.ts';
import { addonsHash, recordPublished } from '../rollout/published.ts';
import { openTicket } from '../remediation/breakfix.ts';
import { recordRestart } from '../remediation/record-remediation.ts';
import { hostUpdates, stepKinds, type Step, type StepReport } from '../state/step.ts';
import { recordMaintenance } from './record-maintenance.ts';
import { recordPatchEnd, recordUncordoned } from './record-patch.ts';
import { isOfBefore } from './steps-to-stop.ts';
import { passingErrors } from './outlast-failure.ts';
import { forgetIfTooFar, keepMachine, takeBack } from './take-back.ts';
import { blockOperation, bump, withOperation } from '../state/update-state.ts';
import { recordUpgradeEnded } from './record-upgrade.ts';
import type { MachinePhase } from '../state/machine.ts';
import { recordDuration } from '../state/durations.ts';

/** Applies a step's report to the state. Reports of an earlier generation or of a finished step change nothing. */
export function applyReport(state: ClusterState, report: StepReport, now: number): ClusterState {
  const step = state.steps.find((candidate) => candidate.id === report.stepId);
  if (step === undefined || step.generation !== report.generation || step.state !== 'Running') return state;
  if (hostUpdates.includes(step.kind)) return applyOutcome(recordPatchEnd(state, step, report, now), step, report, now);
  const machines = recordUpgradeEnded(state.machines, step, report, now);
  return applyOutcome(machines === state.machines ? state : { ...state, machines }, step, report, now);
}

function applyOutcome(state: ClusterState, step: Step, report: StepReport, now: number): ClusterState {
  const { outcome, phases, attempts } = report;
  const reported = { ...step, phases, ...defined({ attempts }) };
  const ended = (result: Step['state']): Step => ({ ...reported, state: result, endedAt: now });
  const advanced = (phase: MachinePhase | undefined) => advanceMachine(state.machines, { name: step.machine, phase, now });
  // The result of a RestartMachine step changes neither the Machine's phase nor the operation's phase.
  if (step.kind === 'RestartMachine') {
    return recordRestart(withStep(state, ended(outcome.kind === 'cancelled' ? 'Cancelled' : 'Done')), step, outcome, now);
  }
  const machines = report.joined === true ? advanced('Joined') : state.machines;
  switch (outcome.kind) {
    case 'provisioning':
      return withStep(state, { ...step, provisioning: true });
    case 'provisioned':
      return withStep(state, { ...step, provisioning: false, provisionedAt: now });
    case 'waiting': {
      const { longWait: _before, ...rest } = step;
      return withStep(state, { ...rest, ...defined({ longWait: outcome.wait }) });
    }
    case 'joined':
      return recordServing(withStep({ ...state, machines: advanced('Joined') }, reported), step);
    case 'done': {
      const { journal, did, backup } = outcome;
      const measured = recordDuration(state, reported, now);
      const ticketed = step.kind === 'RemoveMachine' ? openTicket(measured, step.machine, { now, ...defined({ journal }) }) : measured;
      const done = { ...ended('Done'), reasons: did === undefined ? step.reasons : [did] };
      const recorded = withStep({ ...ticketed, machines: advanced(stepKinds[step.kind].done) }, done);
      if (isMaintenanceStep(step)) return recordMaintenance(recorded, step, outcome, now);
      if (step.release !== undefined) return recordReleaseDone(recorded, step, outcome.workloads);
      return recordBackup(recordFact(recordAwaitedSets(recorded, step, outcome.hasWorkloads === true), step), step, backup);
    }
    case 'blocked': {
      const { error, message } = outcome.evidence;
      const blocked = { ...ended('Blocked'), evidence: shorten(`${error}: ${message}`) };
      const recorded = withStep({ ...state, machines: forgetIfTooFar(machines, step, report) }, blocked);
      const operation = operationServedBy(state, step);
      // A connection error does not block the operation if the cluster workflow ran the step itself. The step is retried as a child
      // workflow, which can wait for the connection to return.
      const isBegunAgain = step.runsIn === 'cluster' && passingErrors.includes(error);
      if (operation === undefined || isBegunAgain || !mattersToOperation(recorded, operation, step)) return recorded;
      return blockOperation(recorded, operation.id, outcome.evidence);
    }
    case 'cancelled': {
      const { reasons, recovered, drained } = outcome;
      const evidence = reasons === undefined ? undefined : shorten(`postponed: ${reasons.join('; ')}`);
      // A Machine whose removal was postponed returns to service meanwhile, because it may be the only healthy Machine.
      const returns = reasons !== undefined && drained !== true;
      const stopped = returns ? takeBack(machines, { names: [step.machine], now }) : forgetIfTooFar(machines, step, report);
      const left =
        drained === true ? stopped.map((machine) => (machine.name === step.machine ? { ...machine, drained } : machine)) : stopped;
      const recorded = withStep({ ...state, machines: left }, { ...ended('Cancelled'), ...defined({ evidence }) });
      return recovered === true ? keepMachine(recorded, step.machine ?? '', now) : recorded;
    }
  }
}

/** Truncates a step's error text to 1000 characters. The operation keeps the full text of its first failure. */
function shorten(evidence: string): string {
  return evidence.slice(0, 1000);
}

/**
 * True if a failed step blocks the operation. Failures do not matter while the cluster is being deleted, for Machines
 * that are to be removed, and for steps from before a recovery.
 */
function mattersToOperation(state: ClusterState, operation: Operation, step: Step): boolean {
  if (isOfBefore(state, step)) return false;
  if (step.kind !== 'RemoveMachine' && state.machines.some(({ name, deletion }) => name === step.machine && deletion !== undefined)) {
    return false;
  }
  return step.kind === 'DeleteCluster' || !isDeleting(operation);
}

/**
 * Marks a recovery as restored when its RestoreControlPlane step is done, which means that the API server answers with the backup's data.
 */
function recordServing(state: ClusterState, { kind }: Step): ClusterState {
  const { recovery } = state;
  return kind === 'RestoreControlPlane' && recovery !== undefined ? { ...state, recovery: { ...recovery, restored: true } } : state;
}

/** Stores the backup's ID in the operation, so that the error message can name the backup when an undo is no longer possible. */
function recordBackup(state: ClusterState, step: Step, backup: string | undefined): ClusterState {
  const operation = state.operations.find(({ id }) => id === step.operation);
  return step.kind !== 'TakeBackup' || backup === undefined || operation === undefined
    ? state
    : withOperation(state, { ...operation, snapshot: backup });
}

function recordFact(state: ClusterState, step: Step): ClusterState {
  if (step.kind === 'StopControlPlane' && state.recovery !== undefined) return { ...state, recovery: { ...state.recovery, stopped: true } };
  if (step.kind === 'RestoreControlPlane') return recordServing(state, step);
  if (step.kind === 'EnsureInfrastructure') return { ...state, infrastructureReady: true };
  if (step.kind === 'UncordonNode') return recordUncordoned(state, step.machine);
  // The add-ons count as installed only if their manifest did not change during the installation. Older releases recorded no hash to
  // compare, so their result is accepted.
  if (step.kind === 'InstallAddons') return { ...state, addonsReady: [undefined, addonsHash(state.desired)].includes(step.brings) };
  // Drops the Machine from the state only after its etcd member, Node and infrastructure are gone, so that its address is not reused too
  // early.
  if (step.kind === 'RemoveMachine') return { ...state, machines: state.machines.filter(({ name }) => name !== step.machine) };
  return recordPublished(state, step);
}

function withStep(state: ClusterState, step: Step): ClusterState {
  return bump({ ...state, steps: state.steps.map((other) => (other.id === step.id ? step : other)) });
}
