import { recordRecovered } from '../state/record-remediation.ts';
import { revocableReplacement } from '../signals/well-again.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { Machine } from '../state/machine.ts';
import { automatic, type Operation } from '../state/operation.ts';
import type { PhaseName } from '../state/phase.ts';
import { isStepRunning } from '../state/plan-parts.ts';
import { touchesOwner } from '../state/scope.ts';
import type { Step } from '../state/step.ts';
import { withOperation } from '../state/update-state.ts';
import { ownerOf, isSameOwner } from '../state/owner.ts';

/**
 * Phases of a removal after which the Machine can still return to service. Later phases remove a control plane from the load balancer, or
 * delete a worker's container.
 */
const harmless: readonly PhaseName[] = ['still not Ready', 'cordon', 'drain', 'volumes detached', 'preflight'];

/**
 * Records the phase that the Machine returns to if its removal is taken back. A removal that is started again keeps the
 * recorded phase.
 */
export function rememberWhereFrom(machines: readonly Machine[], name: string | undefined): readonly Machine[] {
  return machines.map((machine) => {
    if (machine.name !== name || (machine.phase !== 'Joined' && machine.phase !== 'Running')) return machine;
    const { takenBack: _before, postponed: _postponed, ...rest } = machine;
    return { ...rest, returnsTo: machine.phase };
  });
}

/** Marks a Machine's interrupted removal as irreversible if it got past cordon, drain and checks, or if its progress is unknown. */
export function forgetIfTooFar(machines: readonly Machine[], { machine: subject, phases }: Step): readonly Machine[] {
  const isHarmless = phases.length > 0 && phases.every(({ name }) => harmless.includes(name));
  if (isHarmless) return machines;
  return machines.map((machine) => (machine.name === subject ? withoutReturn(machine) : machine));
}

/** Makes a Machine's removal irreversible by forgetting the phase that an abort would restore. */
export function withoutReturn({ returnsTo: _before, ...machine }: Machine): Machine {
  return machine;
}

export type Removals = { readonly back: readonly Machine[]; readonly running: readonly Machine[]; readonly tooFar: readonly Machine[] };

/**
 * Groups the Machines that are being removed for an abort: removals that can be reverted, that are still running, and that have gone too
 * far to revert.
 */
export function sortRemovals(state: ClusterState, { scope }: Pick<Operation, 'scope'>): Removals {
  const leaving = state.machines.filter(({ phase, role, owner }) => phase === 'Deleting' && touchesOwner(scope, { role, name: owner }));
  const running = leaving.filter((machine) => isStepRunning(state, machine, ['RemoveMachine']));
  const stopped = leaving.filter((machine) => !running.includes(machine));
  const back = stopped.filter(({ returnsTo }) => returnsTo !== undefined);
  return { back, running, tooFar: stopped.filter((machine) => !back.includes(machine)) };
}

/**
 * Returns Machines in Deleting to service, unless their removal is already irreversible. They count towards the replicas again at once, and
 * an UncordonNode step makes their Nodes schedulable.
 */
export function takeBack(
  machines: readonly Machine[],
  { names, now, postponed }: { readonly names: readonly (string | undefined)[]; readonly now: number; readonly postponed?: boolean },
): readonly Machine[] {
  return machines.map((machine) => {
    const { returnsTo, drained: _drained, ...rest } = machine;
    return returnsTo === undefined || !names.includes(machine.name)
      ? machine
      : { ...rest, phase: returnsTo, phaseSince: now, takenBack: true as const, ...(postponed && { postponed }) };
  });
}

/**
 * Cancels the replacement of a Machine that has recovered. The operation continues, even if it was Blocked, to uncordon the Node and remove
 * the unneeded new Machine.
 */
export function keepMachine(state: ClusterState, name: string, now: number): ClusterState {
  const remediation = revocableReplacement(state, name);
  if (remediation === undefined) return state;
  const { owner, tried } = remediation;
  const decidedAt = tried.at(-1)?.at ?? now;
  const machines = takeBack(state.machines, { names: [name], now }).map((machine): Machine => {
    const { deletion: _decided, ...staying } = machine;
    if (machine.name === name) return staying;
    const isNew = isSameOwner(ownerOf(machine), owner) && machine.createdAt >= decidedAt;
    return isNew ? { ...machine, madeInVain: true } : machine;
  });
  const kept = recordRecovered({ ...state, machines }, remediation, now);
  const blocked = kept.operations.find(({ id, phase }) => id === remediation.operation && phase === 'Blocked');
  const decision = { at: now, actor: automatic, how: 'retry', reason: `Machine ${name} is healthy again, and stays` } as const;
  if (blocked === undefined) return kept;
  const { evidence: _outdated, decisions = [], ...operation } = blocked;
  return withOperation(kept, { ...operation, phase: 'Running', decisions: [...decisions, decision] });
}

/** Clears the flags that make a Machine the first or last choice for removal after an abort. They apply only until the operation ends. */
export function settleAborted(machine: Machine): Machine {
  const { takenBack, postponed: _postponed, madeInVain, ...rest } = machine;
  return takenBack === undefined && madeInVain === undefined ? machine : rest;
}
