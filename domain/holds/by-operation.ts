import { type HoldRule, waitOf } from './hold.ts';
import { followsSpecification } from '../state/operation-kinds.ts';
import { hostUpdates } from '../steps/step-kinds.ts';
import { operationOfOwner, operationOfStep } from '../state/operations-of.ts';
import { runningSteps } from '../state/plan-parts.ts';

/** A host's update, or an uncordon before a removal, would work on the same Node. */
export const otherStep: HoldRule = {
  wait(state, { step: { kind, machine } = {} }) {
    const other = runningSteps(state).find(
      (step) => step.machine === machine && (hostUpdates.includes(step.kind) || (step.kind === 'UncordonNode' && kind === 'RemoveMachine')),
    );
    return other?.machine === undefined ? undefined : { subject: other.machine, reasons: [`${other.id} ends first`] };
  },
};

export const otherOperation: HoldRule = {
  wait(state, { owner, step, operation }) {
    if (operation === undefined || owner === undefined || !followsSpecification(operation)) return undefined;
    const { id = '', phase } = (step === undefined ? operationOfOwner(state, owner) : operationOfStep(state, step)) ?? {};
    const reason = phase === 'Running' ? `${id} is changing it` : `it belongs to ${id}, which is ${phase}`;
    return id === operation.id ? undefined : waitOf(owner, { type: 'operation', id }, reason);
  },
};
