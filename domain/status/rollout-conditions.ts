import { APPROVAL_GATES } from '../../api/approval-gates.ts';
import { currentOperation, type ClusterState } from '../state/cluster-state.ts';
import { condition, type Condition } from '../state/conditions.ts';
import { describeOwner, roleOf, type Owner } from '../state/owner.ts';
import { concerns } from '../state/wait.ts';
import { pauseOf, pauseReasons } from '../state/pause-cluster.ts';
import { waitingAt } from '../holds/by-person.ts';
import type { OwnerRollout } from './rollout-status.ts';
import { ownerOfStep } from '../state/operations-of.ts';
import { runningSteps } from '../state/plan-parts.ts';

/**
 * Returns the conditions of an owner's rollout. Empty: no Machine is outdated, and the rollout is not paused.
 * RollingOut is Cluster API's: True means in progress, which is neither good nor bad.
 */
export function rolloutConditions(state: ClusterState, rollout: OwnerRollout): readonly Condition[] {
  const owner = { role: roleOf(rollout.kind), name: rollout.name };
  const progress = rollout.outdated === 0 ? [] : [rollingOut(state, { ...rollout, ...owner })];
  const pause = pauseOf(state, owner);
  if (pause === undefined) return progress;
  const message = `${pauseReasons(state, owner).join('; ')}. To resume: slipway rollout resume ${describeOwner(owner)}`;
  return [...progress, condition('RolloutPaused', 'True', { reason: 'Paused', message, since: pause.at })];
}

function rollingOut(state: ClusterState, { role, name, updated, outdated, canary, waitsFor }: OwnerRollout & Owner): Condition {
  const holdUp = (state.holdUps ?? []).find((each) => concerns(each, { role, name }));
  const isPaused = pauseOf(state, { role, name }) !== undefined;
  const waitsForApproval = APPROVAL_GATES.some((gate) => waitingAt(state, gate).some((each) => concerns(each, { role, name })));
  const held = holdUp?.cause?.type === 'window' ? 'WaitingForWindow' : 'HeldUp';
  // A rollout that waits for a Machine which it is still making goes on as it should.
  const goesOn =
    holdUp === undefined || (holdUp.cause === undefined && runningSteps(state).some((step) => ownerOfStep(state, step).name === name));
  const reason = isPaused ? 'RolloutPaused' : waitsForApproval ? 'WaitingForApproval' : goesOn ? 'RollingOut' : held;
  const progress = `${outdated} outdated, ${updated} up to date`;
  const first = canary === undefined ? [] : [`${canary} is the first Machine with the new template`];
  const since = holdUp?.since ?? currentOperation(state)?.startedAt;
  return condition('RollingOut', 'True', { reason, message: [progress, ...first, ...waitsFor].join('; '), since });
}
