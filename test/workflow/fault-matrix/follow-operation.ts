import { setTimeout as delay } from 'node:timers/promises';
import { type WorkflowHandle, ServiceError, WorkflowUpdateFailedError } from '@temporalio/client';
import { APPROVAL_GATES } from '../../../api/approval-gates.ts';
import { waitingAt } from '../../../domain/holds/by-person.ts';
import type { ClusterState } from '../../../domain/state/cluster-state.ts';
import { isOpen, type Operation } from '../../../domain/state/operation.ts';
import type { Owner } from '../../../domain/state/owner.ts';
import { concerns } from '../../../domain/state/wait.ts';
import type { clusterWorkflow } from '../../../workflows/cluster/cluster.ts';
import type { ResumeHow } from '../../../domain/commands/resume.ts';
import { clusterQuery } from '../../../workflows/contracts/messages.ts';
import { clusterHandle, sendTo } from '../cluster-fixture.ts';
import { injectedMessage, isInjectedText } from './faults.ts';
import type { MatrixWorld } from './matrix-world.ts';

/** Time without any change after which the test fails, long enough for a slow machine and many killed workers. */
const patienceMs = 8 * 60_000;
/** Number of attempts that show that an error is retried without limit. */
const enoughAttempts = 3;

type Followed = {
  readonly world: MatrixWorld;
  readonly cluster: string;
  /** Checks the cluster's invariants that hold while the operation is Blocked. */
  readonly onBlocked: (state: ClusterState) => Promise<void>;
  readonly decide: (operation: Operation) => ResumeHow;
  /** Number of times the scenario itself makes the operation Blocked. */
  readonly blocks: number;
};

/**
 * Waits until an operation has ended. If the test has made it Blocked, removes the cause and resumes it as a user would.
 * @returns the cluster's last state, and whether the operation was aborted (the state is then the one after the abort has finished)
 * @throws if the operation is Blocked for another reason, or the cluster's state stops changing
 */
export async function followOperation(
  followed: Followed,
  operationId: string,
): Promise<{ readonly state: ClusterState; readonly aborted: boolean }> {
  const { world, cluster } = followed;
  const handle = clusterHandle(world.env, cluster);
  let [version, changedAt] = [-1, Date.now()];
  let current = operationId;
  let { blocks } = followed;
  let seen: ClusterState | undefined;
  while (Date.now() - changedAt < patienceMs) {
    const state = await readState(world, handle);
    seen = state ?? seen;
    if (state !== undefined && state.version !== version) [version, changedAt] = [state.version, Date.now()];
    const operation = state?.operations.find(({ id }) => id === current);
    // A fault can also block an operation that Slipway has started beside this one, such as a repair.
    const blocked = state?.operations.find(({ phase }) => phase === 'Blocked');
    if (state !== undefined && blocked !== undefined) {
      const lasting = lastingFailures(world);
      // Also checks the error's text, because the operation may be Blocked by an injected fault that the test has removed since.
      const isStruck = lasting.length > 0 || isInjectedText(blocked.evidence?.message ?? '');
      if (!isStruck && blocks === 0) {
        throw new Error(`${blocked.id} is Blocked, and no fault was to stop it: ${JSON.stringify(blocked.evidence)}`);
      }
      if (!isStruck) blocks -= 1;
      await followed.onBlocked(state);
      for (const subject of lasting) await world.worker.lift(subject);
      const how = followed.decide(blocked);
      const accepted = await sendTo(handle)('resume', { how, operationId: blocked.id, reason: 'the cause was taken away' });
      if (blocked === operation) current = accepted.operationId;
    } else if (state !== undefined && operation !== undefined && !state.operations.some(isOpen)) {
      return { state, aborted: current !== operationId };
    } else if (state !== undefined) {
      await letRolloutsGoOn(handle, state);
    }
    await liftEndless(world);
    await delay(100);
  }
  throw new Error(`${current} did not end, and nothing has changed for ${patienceMs / 1000} s: ${JSON.stringify(seen, undefined, 1)}`);
}

/** Returns undefined if no worker answers, because a fault may just have killed it. */
async function readState({ env }: MatrixWorld, handle: WorkflowHandle<typeof clusterWorkflow>): Promise<ClusterState | undefined> {
  try {
    return await env.client.withDeadline(Date.now() + 5000, () => handle.query(clusterQuery));
  } catch {
    return undefined;
  }
}

/** Returns the activities whose permanent fault was triggered and has not been removed yet. */
export function lastingFailures({ worker }: MatrixWorld): readonly string[] {
  return [...new Set(worker.lasting().map(({ subject }) => subject))];
}

async function liftEndless({ worker }: MatrixWorld): Promise<void> {
  for (const { subject, endless } of worker.lasting()) {
    const attempts = worker.struck.filter((struck) => struck.subject === subject).length;
    if (endless && attempts >= enoughAttempts) await worker.lift(subject);
  }
}

/** True if an injected fault caused the error. */
export function isInjected(error: unknown, subject: string): boolean {
  for (let cause = error; cause instanceof Error; cause = cause.cause) if (cause.message.includes(injectedMessage(subject))) return true;
  return false;
}

/** Approves gates and resumes paused rollouts, as a person would. */
async function letRolloutsGoOn(handle: WorkflowHandle<typeof clusterWorkflow>, state: ClusterState): Promise<void> {
  try {
    for (const gate of APPROVAL_GATES.filter((each) => waitingAt(state, each).length > 0)) {
      await sendTo(handle)('approve', { gate, reason: 'looked at' });
    }
    for (const owner of heldOwners(state)) {
      await sendTo(handle)('pauseRollout', { owner, paused: false, reason: 'go on' });
    }
  } catch (error) {
    // Ignores a refused approval or resume, because the rollout may have moved on since the last poll. The caller polls again.
    if (!(error instanceof WorkflowUpdateFailedError || error instanceof ServiceError)) throw error;
  }
}

/** Returns the control plane and MachineDeployments whose rollout is waiting because it is paused. */
function heldOwners({ rollouts, holdUps = [] }: ClusterState): readonly Owner[] {
  const paused = (rollouts?.paused ?? []).map(({ role, owner: name }): Owner => ({ role, name }));
  return paused.filter((owner) => holdUps.some((holdUp) => concerns(holdUp, owner)));
}
