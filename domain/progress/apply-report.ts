import { defined } from '../../api/defined.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { Evidence } from '../state/evidence.ts';
import type { Operation } from '../state/operation.ts';
import { operationServedBy } from '../state/operations-of.ts';
import { advanceMachine, phaseWhenDone } from '../state/machine-phases.ts';
import { addonsHash, recordPublished } from '../rollout/published.ts';
import { openTicket } from '../remediation/breakfix.ts';
import { recordRestart } from '../remediation/record-remediation.ts';
import type { Step, StepReport } from '../state/step.ts';
import { recordPatchEnd, recordUncordoned } from './record-patch.ts';
import { isOfBefore } from './steps-to-stop.ts';
import { passingErrors } from './outlast-failure.ts';
import { forgetIfTooFar, keepMachine, takeBack } from './take-back.ts';
import { blockOperation, bump, withOperation } from '../state/update-state.ts';
import { recordUpgradeEnded } from './record-upgrade.ts';

/** Applies a step's report to the state. Reports of an earlier generation or of a finished step change nothing. */
export function applyReport(state: ClusterState, report: StepReport, now: number): ClusterState {
  const step = state.steps.find((candidate) => candidate.id === report.stepId);
  if (step === undefined || step.generation !== report.generation || step.state !== 'Running') return state;
  if (step.kind === 'PatchMachine') return applyOutcome(recordPatchEnd(state, step, report, now), step, report, now);
  const machines = recordUpgradeEnded(state.machines, step, { ...report, now });
  return applyOutcome(machines === state.machines ? state : { ...state, machines }, step, report, now);
}

function applyOutcome(state: ClusterState, step: Step, report: StepReport, now: number): ClusterState {
  const { outcome } = report;
  if (step.kind === 'RestartMachine') return recordRestart(endStep(state, step, report, now), step, outcome, now);
  const machines = report.joined === true ? advanceMachine(state.machines, { name: step.machine, phase: 'Joined', now }) : state.machines;
  switch (outcome.kind) {
    case 'provisioning':
      return bump({ ...state, steps: replaceStep(state.steps, { ...step, provisioning: true }) });
    case 'provisioned':
      return bump({ ...state, steps: replaceStep(state.steps, { ...step, provisioning: false, provisionedAt: now }) });
    case 'waiting': {
      const { longWait: _before, ...rest } = step;
      return bump({ ...state, steps: replaceStep(state.steps, { ...rest, ...defined({ longWait: outcome.wait }) }) });
    }
    case 'joined':
      return bump(
        recordServing(
          {
            ...state,
            steps: replaceStep(state.steps, { ...step, ...factsOf(report) }),
            machines: advanceMachine(state.machines, { name: step.machine, phase: 'Joined', now }),
          },
          step,
        ),
      );
    case 'done':
      return bump(
        recordBackup(
          recordFact(
            {
              ...(step.kind === 'RemoveMachine'
                ? openTicket(state, step.machine, { now, ...defined({ journal: outcome.journal }) })
                : state),
              steps: replaceStep(state.steps, {
                ...step,
                state: 'Done',
                endedAt: now,
                ...factsOf(report),
                ...withResult(step, outcome.did),
              }),
              machines: advanceMachine(state.machines, { name: step.machine, phase: phaseWhenDone(step.kind), now }),
            },
            step,
          ),
          step,
          outcome.backup,
        ),
      );
    case 'blocked': {
      const ended = {
        ...state,
        machines: forgetIfTooFar(machines, step, report),
        steps: replaceStep(state.steps, {
          ...step,
          state: 'Blocked' as const,
          endedAt: now,
          ...factsOf(report),
          evidence: summarize(outcome.evidence),
        }),
      };
      const operation = operationServedBy(state, step);
      // A connection error of a step inside the cluster workflow does not block the operation. The planner starts the step again as a child
      // workflow, which can wait for the connection.
      const isBegunAgain = step.runsIn === 'cluster' && passingErrors.includes(outcome.evidence.error);
      return bump(
        operation === undefined || isBegunAgain || !mattersToOperation(ended, operation, step)
          ? ended
          : blockOperation(ended, operation.id, outcome.evidence),
      );
    }
    case 'cancelled': {
      const ended = bump({
        ...state,
        // If the step has postponed the Machine's removal, the Machine returns to service meanwhile, because it may be the only healthy
        // one.
        machines:
          outcome.reasons === undefined ? forgetIfTooFar(machines, step, report) : takeBack(machines, { names: [step.machine], now }),
        steps: replaceStep(state.steps, { ...step, state: 'Cancelled', endedAt: now, ...factsOf(report), ...putOff(outcome.reasons) }),
      });
      return outcome.recovered === true ? keepMachine(ended, step.machine ?? '', now) : ended;
    }
  }
}

/** Ends a restart step. It changes neither the phase of its Machine nor its operation. */
function endStep(state: ClusterState, step: Step, report: StepReport, now: number): ClusterState {
  return bump({
    ...state,
    steps: replaceStep(state.steps, {
      ...step,
      state: report.outcome.kind === 'cancelled' ? 'Cancelled' : 'Done',
      endedAt: now,
      ...factsOf(report),
    }),
  });
}

function factsOf({ phases, attempts }: StepReport): Pick<Step, 'phases' | 'attempts'> {
  return attempts === undefined ? { phases } : { phases, attempts };
}

function withResult({ reasons }: Step, did: string | undefined): Pick<Step, 'reasons'> {
  return { reasons: did === undefined ? reasons : [did] };
}

function putOff(reasons: readonly string[] | undefined): Pick<Step, 'evidence'> {
  return reasons === undefined ? {} : { evidence: `put off: ${reasons.join('; ')}`.slice(0, 1000) };
}

/** Returns a step's error as a text of at most 1000 characters. The operation keeps the full evidence of its first failure. */
function summarize({ error, message }: Evidence): string {
  return `${error}: ${message}`.slice(0, 1000);
}

/**
 * True if a failed step blocks the operation. Failures do not matter while the cluster is being deleted, for Machines
 * that are to be removed, and for steps from before a recovery.
 */
function mattersToOperation(state: ClusterState, { verb, phase }: Operation, step: Step): boolean {
  if (isOfBefore(state, step)) return false;
  if (step.kind !== 'RemoveMachine' && state.machines.some(({ name, deletion }) => name === step.machine && deletion !== undefined)) {
    return false;
  }
  return step.kind === 'DeleteCluster' || (verb !== 'delete' && phase !== 'Undoing');
}

/**
 * Marks a recovery as restored when its RestoreControlPlane step is done, which means that the API server answers with the backup's data.
 */
function recordServing(state: ClusterState, { kind }: Step): ClusterState {
  const { recovery } = state;
  return kind === 'RestoreControlPlane' && recovery !== undefined ? { ...state, recovery: { ...recovery, restored: true } } : state;
}

/** Stores the ID of the backup in the operation. When an undo is no longer possible, its message names this backup. */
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
  // The manifest may have changed while the step ran. Steps that an older release began have no hash.
  if (step.kind === 'InstallAddons') return { ...state, addonsReady: [undefined, addonsHash(state.desired)].includes(step.brings) };
  // The Machine is forgotten only now that its etcd member, Node and infrastructure are gone, so that its address is not reused earlier.
  if (step.kind === 'RemoveMachine') return { ...state, machines: state.machines.filter(({ name }) => name !== step.machine) };
  return recordPublished(state, step);
}

function replaceStep(steps: readonly Step[], step: Step): readonly Step[] {
  return steps.map((other) => (other.id === step.id ? step : other));
}
