import { defined } from '../../api/defined.ts';
import { describeClaims } from '../state/machine-data.ts';
import { recordRolloutControl, type Accepted, type Caller } from './command.ts';
import { currentOperation } from '../state/cluster-state.ts';
import { isOpen } from '../state/operation.ts';
import { withOperation } from '../state/update-state.ts';

/** Records a user's agreement to lose data on the operation that the command has started or attached to, and in the journal. */
export function allowDataLoss(accepted: Accepted, { mayLose = [], actor, reason }: Caller, now: number): Accepted {
  const { state, answer } = accepted;
  const operation = currentOperation(state, answer.operationId);
  const { mayLose: before = [] } = operation ?? {};
  const known = new Set(before);
  const claims = mayLose.filter((claim) => !known.has(claim));
  if (operation === undefined || !isOpen(operation) || claims.length === 0) return accepted;
  const saying = {
    actor,
    at: now,
    subject: operation.id,
    action: `allow the loss of ${describeClaims(claims, 100)}`,
    ...defined({ reason }),
  };
  return { ...accepted, state: recordRolloutControl(withOperation(state, { ...operation, mayLose: [...before, ...claims] }), { saying }) };
}
