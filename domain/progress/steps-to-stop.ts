import { findRelease, releaseHash } from '../helm/plan-releases.ts';
import { awaitsOldSets } from '../rollout/await-sets.ts';
import { hooksOf } from '../state/machine-annotations.ts';
import { drainRulesOf, hashRules } from '../drain/drain-rules.ts';
import { deletionPolicy, limitOfPhase } from '../state/deletion-policy.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { isStaying } from '../state/machine.ts';
import { isMaintenanceStep } from '../state/maintenance.ts';
import { isDeleting } from '../state/operation.ts';
import { runningStepsOf, unfinishedOperations, operationServedBy } from '../state/operations-of.ts';
import { machinesToPatch, openPatch } from '../state/patch.ts';
import { runningSteps } from '../state/plan-parts.ts';
import { isGivenUp } from '../remediation/late-starts.ts';
import { isWellAgain } from '../remediation/well-again.ts';
import type { Step, StepKind } from '../state/step.ts';
import { planUpgrade } from '../rollout/upgrade-way.ts';
import { causeOf } from '../state/wait.ts';
import { findOwner } from '../state/owner.ts';

/**
 * Returns the running steps that must be stopped before their operation can continue, because they are no longer wanted
 * or cannot succeed.
 */
export function stepsToStop(state: ClusterState): readonly Step[] {
  const ofOwners = unfinishedOperations(state).flatMap((operation) => {
    const running = runningStepsOf(state, operation).filter(({ kind }) => kind !== 'DeleteCluster');
    if (operation.phase === 'Cancelling' || operation.phase === 'Undoing') return running;
    if (operation.phase !== 'Running') return running.filter((step) => removesRecovered(state, step) || hasNewHook(state, step));
    if (isDeleting(operation)) return running;
    // Steps that were running when the quorum was lost would wait for an API server that never returns.
    return running.filter((step) =>
      [isOfBefore, isInVain, removesRecovered, hasOldLimit, hasNewHook, upgradesInVain, updatesInVain, awaitsOldSets, installsInVain].some(
        (holds) => holds(state, step),
      ),
    );
  });
  return [
    ...ofOwners,
    ...runningSteps(state).filter((step) => step.kind === 'PatchMachine' && (!isPatchWanted(state, step) || hasOldLimit(state, step))),
    ...runningSteps(state).filter((step) => isMaintenanceStep(step) && operationServedBy(state, step)?.phase !== 'Running'),
  ];
}

/** True if a PatchMachine step may continue: its patch is still Running, and its Machine is not about to be removed. */
function isPatchWanted(state: ClusterState, { machine }: Step): boolean {
  const patch = openPatch(state);
  return patch?.phase === 'Running' && machinesToPatch(state, patch).some(({ name }) => name === machine);
}

/**
 * True if a removal waits for Pods or volumes, and the manifest has changed its timeout or its MachineDrainRules since it started. The
 * planner then restarts the removal with the new values.
 */
function hasOldLimit(state: ClusterState, { longWait, machine: name }: Step): boolean {
  const drain = causeOf(longWait, 'drain');
  if (drain === undefined) return false;
  const machine = state.machines.find((each) => each.name === name);
  if (machine === undefined) return false;
  return (
    drain.limitMs !== limitOfPhase(deletionPolicy(state, machine), drain.phase) || drain.rules !== hashRules(drainRulesOf(state, machine))
  );
}

/** True if a Machine has got a pre-terminate hook since its removal started. The planner then restarts the removal, to end after the drain. */
function hasNewHook(state: ClusterState, { kind, machine: name, endsAfterDrain }: Step): boolean {
  const machine = kind === 'RemoveMachine' && endsAfterDrain !== true ? state.machines.find((each) => each.name === name) : undefined;
  return machine !== undefined && machine.deletion?.keep !== true && hooksOf(state, machine, 'pre-terminate').length > 0;
}

function removesRecovered(state: ClusterState, { kind, machine = '' }: Step): boolean {
  return kind === 'RemoveMachine' && isWellAgain(state, machine);
}

/** True if the step upgrades a Machine that is now to be removed, or to get another version. */
function upgradesInVain(state: ClusterState, { kind, machine: name }: Step): boolean {
  const machine = kind === 'UpgradeMachine' ? state.machines.find((each) => each.name === name) : undefined;
  return machine !== undefined && (!isStaying(machine) || planUpgrade(state, machine)?.upgrade?.template !== machine.upgrading?.template);
}

/** True if the step updates the image of a Machine that is now to be removed, or to get another image. */
function updatesInVain({ desired, machines }: ClusterState, { kind, machine: name, brings }: Step): boolean {
  const machine = kind === 'UpdateImage' ? machines.find((each) => each.name === name) : undefined;
  return machine !== undefined && (!isStaying(machine) || findOwner(desired, machine)?.hostImage?.commit !== brings);
}

/** True if the manifest no longer wants what the step installs. The step may be waiting for Pods that never start. */
function installsInVain({ desired }: ClusterState, { kind, release, brings }: Step): boolean {
  if (kind !== 'InstallRelease') return false;
  const wanted = findRelease(desired.helmReleases, release);
  return wanted === undefined || releaseHash(wanted) !== brings;
}

const toBecomeNode: readonly StepKind[] = ['ProvisionMachine', 'JoinWorker', 'PrepareControlPlane', 'JoinControlPlane'];

/**
 * True if the step is pointless because its Machine is to be removed: a restart, or a join that a remediation has given up on. Other joins
 * may finish.
 */
function isInVain(state: ClusterState, { kind, machine = '' }: Step): boolean {
  const isStopped = kind === 'RestartMachine' || (toBecomeNode.includes(kind) && isGivenUp(state, machine));
  return isStopped && !state.machines.some((each) => each.name === machine && isStaying(each));
}

/**
 * True if the step started before the current recovery was accepted. A recovery starts everything again, so the results
 * of earlier steps do not count.
 */
export function isOfBefore({ recovery }: ClusterState, step: Pick<Step, 'startedAt'>): boolean {
  return recovery !== undefined && step.startedAt < recovery.acceptedAt;
}
