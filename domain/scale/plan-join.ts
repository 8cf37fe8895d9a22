import { hasJoined, isUntouched } from '../state/machine.ts';
import { memberOf, type ControlPlaneMachine, type ControlPlaneView } from '../quorum/control-plane-view.ts';
import { preflight } from '../quorum/preflight.ts';
import { waitBecause, type QuorumStep } from './control-plane-plan.ts';
import { isBroken } from './plan-leaving.ts';
import type { Sorted } from './sort-machines.ts';

/** Returns the next Machine to join, or what it waits for. Undefined: all Machines that stay have joined. */
export function planJoin(view: ControlPlaneView, sorted: Sorted, replicas: number): QuorumStep | undefined {
  const [machine] = sorted.joining;
  if (machine === undefined) {
    const coming = sorted.staying.filter((other) => !hasJoined(other));
    return coming.length === 0 ? undefined : waitBecause(...coming.map(({ name, phase }) => `${name} is ${phase}`));
  }
  const { action, checks, reasons } = preflight(view, {
    kind: 'scaleUp',
    machine,
    isMissed: view.machines.filter((other) => hasJoined(other) && !isToBeReplaced(other)).length < replicas,
  });
  if (action === 'wait') return { action, checks, reasons };
  if (isUntouched(machine) && machine.prepared !== true) return waitBecause(`${machine.name} is prepared first`);
  const own = memberOf(view, machine);
  const reason =
    own === undefined
      ? "no other change of etcd's membership is running"
      : own.learner
        ? 'its join continues with its existing etcd learner'
        : 'its etcd member votes, but its join has not finished';
  return { action: 'join', machine: machine.name, reasons: [reason] };
}

/**
 * True for a broken control-plane Machine that is to be removed. Its etcd member stays until the replacement has joined, so its bad health
 * must not block that join.
 */
function isToBeReplaced(machine: ControlPlaneMachine): boolean {
  return machine.deletion !== undefined && isBroken(machine);
}
