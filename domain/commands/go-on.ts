import { defined } from '../../api/defined.ts';
import { behindTemplate } from '../rollout/rollout-turn.ts';
import { startOperation } from '../state/accept-command.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { operationOfOwner, unfinishedOperations } from '../state/operations-of.ts';
import { ownerOfControlPlane, ownersIn, type Owner } from '../state/owner.ts';
import { concerns } from '../state/wait.ts';
import { agreedBefore, mayBeSideBySide, type ChangeRequest } from './change-cluster.ts';
import { replacedPools } from '../plan/hand-over.ts';

/**
 * Continues rollouts after a pause ends or a gate is approved. If a rollout's operation has already ended, starts a new operation with the
 * plan that the user confirmed.
 */
export function goOn(state: ClusterState, changeRequest: ChangeRequest): ClusterState {
  const left = rolloutsLeft(state);
  if (left.length === 0) return state;
  const scope = mayBeSideBySide(state) && unfinishedOperations(state).length > 0 ? left : undefined;
  return startOperation(state, { verb: 'apply', ...changeRequest, ...defined({ scope, plan: agreedBefore(state, scope) }) });
}

/**
 * Returns the control plane and MachineDeployments whose rollout stopped at a pause or an approval gate and needs a new operation. Includes
 * MachineDeployments that wait for the control plane's rollout.
 */
function rolloutsLeft(state: ClusterState): readonly Owner[] {
  const { holdUps = [], desired } = state;
  const isHeld = (owner: Owner): boolean => holdUps.some((holdUp) => holdUp.recheck !== true && concerns(holdUp, owner));
  const isControlPlaneHeld = isHeld(ownerOfControlPlane(desired));
  const waiting = desired.machineDeployments.filter((deployment) => isControlPlaneHeld && behindTemplate(state, deployment).size > 0);
  const waits = ({ role, name }: Owner): boolean => role === 'worker' && waiting.some((deployment) => deployment.name === name);
  return [...ownersIn(desired), ...replacedPools(state)].filter(
    (owner) => operationOfOwner(state, owner) === undefined && (isHeld(owner) || waits(owner)),
  );
}
