import { decideMovedOn, type Shown } from '../../domain/adopt/moved-on.ts';
import { adoptedState, type AdoptableCluster } from '../../domain/recovery/adopt.ts';
import { continuedState, decideContinuation, withMovedOn, type Continuation } from '../../domain/recovery/decide-continuation.ts';
import { endOf, type ClusterState } from '../../domain/state/cluster-state.ts';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import type { Machine } from '../../domain/state/machine.ts';
import { automatic } from '../../domain/state/operation.ts';
import { runningSteps } from '../../domain/state/plan-parts.ts';
import type { Store } from '../seams/store.ts';
import type { Services } from '../services/services.ts';
import { recordOf, stateOf, type ClusterRecord } from '../../stored/cluster-record.ts';
import { ifDamaged } from '../store/errors.ts';
import type { WorkflowRuns } from '../temporal/workflow-runs.ts';
import { readLastRun } from './read-last-run.ts';
import { inBatches } from '../runtime/until-all-ended.ts';

export type ContinueDeps = Pick<Services, 'records' | 'now'> & {
  readonly store: Store;
  readonly runs: WorkflowRuns;
  readonly workflow: {
    readonly type: string;
    readonly idOf: (cluster: string) => string;
    /** Workflow types of steps. */
    readonly steps: readonly string[];
  };
  /** Reads the cluster of a record that has only a part of the state. Undefined: this worker cannot reach the cluster. */
  readonly findAdoptable: (record: ClusterRecord) => Promise<AdoptableCluster | undefined>;
  /** Reads what a cluster shows of itself. Undefined: it was compared with the store already, or this worker cannot reach it. */
  readonly look: (state: ClusterState) => Promise<Shown | undefined>;
  /** Returns whether this worker runs on each Machine's host, by the Machine's name. Undefined: workers on several hosts share the store. */
  readonly findOwnHosts?: ((cluster: ClusterIdentity) => Promise<ReadonlyMap<string, boolean>>) | undefined;
  /** Removes the schedules and secrets of a cluster that has ended, and writes its tombstone. */
  readonly forget: (identity: ClusterIdentity, how?: 'released') => Promise<void>;
};

/** Who asks for a continuation. It shows only in the adoption of a record that has a part of the state. */
export type Asker = { readonly actor: string; readonly reason?: string };

/** `wasOlder`: an older version has run the cluster until now. */
export type Continued = { readonly reasons: readonly string[]; readonly wasOlder: boolean };

/**
 * Gives a cluster a workflow of this generation that has its newest state, unless it has one (ADR 52). It can be interrupted anywhere,
 * because the former workflow's history and the store still have all that the next call needs.
 * @returns undefined if no workflow was started
 */
export async function continueCluster(
  deps: ContinueDeps,
  name: string,
  asker: Asker = { actor: automatic },
): Promise<Continued | undefined> {
  await repairRecord(deps, name);
  const first = await inspect(deps, name, asker);
  const movedOn = await findMovedOn(deps, first, () => inspect(deps, name, asker));
  const ownHosts = (first.state && (await deps.findOwnHosts?.(first.state.identity).catch(ifDamaged(undefined)))) ?? new Map();
  const isKept = first.decision.action === 'leave' && movedOn === undefined;
  if (isKept && (first.state === undefined || withOwnHosts(first.state, ownHosts) === first.state)) return undefined;
  const why = isKept ? ['Slipway runs on another host'] : first.decision.reasons;
  const reasons = movedOn === undefined ? why : ['the cluster has moved on'];
  const reason = reasons.join('; ');
  // Ends the workflow before its steps, which it would take for failed, and before the last read, so that it answers nothing after that.
  if (first.run?.isOpen === true) await deps.runs.end(first.run, reason);
  const { decision, state, run, record } = first.run?.isOpen === true ? await inspect(deps, name, asker) : first;
  if (state === undefined || run?.isOpen === true) return undefined;
  if (movedOn !== undefined || (decision.action === 'continue' && decision.stopsSteps)) await endSteps(deps, state, run, reason);
  const held = movedOn === undefined ? state : withMovedOn(state, movedOn, deps.now());
  const saved = await save(deps, withOwnHosts(held, ownHosts), record);
  const end = endOf(state);
  if (end !== undefined) {
    await deps.forget(state.identity, end === 'released' ? end : undefined);
    return undefined;
  }
  const args = [{ name, state: saved, stored: saved.version }];
  await deps.runs.begin({ workflowId: deps.workflow.idOf(name), type: deps.workflow.type }, { args, reason });
  return { reasons, wasOlder: first.run?.generation === 'older' && first.run.isOpen };
}

const flip = ({ runsSlipway, ...machine }: Machine): Machine => (runsSlipway ? machine : { ...machine, runsSlipway: true });

/** Returns the state with `runsSlipway` as it is now, after the installation has moved; the same object if that is right already. */
function withOwnHosts(state: ClusterState, ownHosts: ReadonlyMap<string, boolean>): ClusterState {
  const isWrong = ({ name, runsSlipway }: Machine): boolean => ownHosts.get(name) === (runsSlipway !== true);
  return state.machines.some(isWrong) ? { ...state, machines: state.machines.map((each) => (isWrong(each) ? flip(each) : each)) } : state;
}

/** Replaces a damaged record by the state that the cluster's workflow has saved last, if Temporal's history has that one or a later one. */
async function repairRecord({ store, records, runs, workflow }: ContinueDeps, name: string): Promise<void> {
  const [damaged] = await records.listDamaged(name);
  const run = damaged && (await runs.find(workflow.idOf(name)));
  const state = run && (await readLastRun({ store, runs }, run)).save?.state;
  if (damaged === undefined || state?.identity.uid !== damaged.uid || state.version < damaged.version) return;
  await records.replaceDamaged(recordOf(state));
}

type Inspected = Awaited<ReturnType<typeof inspect>>;

/** Returns the record of the live cluster with this name, else that of the last one. */
export async function findNewestRecord(records: Services['records'], name: string): Promise<ClusterRecord | undefined> {
  const live = await records.findByName(name);
  const [last] = live === undefined ? await records.listByName(name) : [];
  return last === undefined ? live : records.load(last.uid).catch(ifDamaged(undefined));
}

async function inspect(deps: ContinueDeps, name: string, asker: Asker) {
  const { records, runs, workflow, now } = deps;
  const before = await findNewestRecord(records, name);
  const found = await runs.find(workflow.idOf(name));
  const run = found && { ...found, ...(await readLastRun(deps, found)) };
  const record = await findNewestRecord(records, name);
  const [earlier, stored] = [before, record].map((each) => each && { ...each, state: stateOf(each) });
  const decision: Continuation =
    record?.fromBackup === true
      ? { action: 'leave', reasons: ['a recovery or an adoption from a backup starts its workflow'] }
      : decideContinuation({ before: earlier, after: stored }, run, now());
  const isRebuilt = decision.action === 'rebuild' && record !== undefined && record.deletedAt === undefined;
  const adoptable = isRebuilt ? await deps.findAdoptable(record) : undefined;
  const kept = decision.action === 'leave' && run?.isOpen === true && run.generation === 'same' ? stored?.state : undefined;
  const state =
    decision.action === 'continue' ? decision.state : (kept ?? (adoptable && adoptedState({ ...adoptable, ...asker, now: now() })));
  return { decision, state, run, record };
}

/** Returns how the cluster has changed since its state. Undefined: it has not, or that cannot be told. */
async function findMovedOn(deps: ContinueDeps, first: Inspected, again: () => Promise<Inspected>): Promise<readonly string[] | undefined> {
  // A rebuilt state counts its operations anew. Its record is older than any mark.
  const comparable = ({ state, decision }: Inspected) => state && (decision.action === 'rebuild' ? { ...state, operationCount: 0 } : state);
  const before = comparable(first);
  const shown = before && before.movedOn === undefined ? await deps.look(before) : undefined;
  if (before === undefined || shown === undefined || decideMovedOn([before, before], shown).action === 'trust') return undefined;
  const { action, reasons } = decideMovedOn([before, comparable(await again()) ?? before], shown);
  return action === 'hold' ? reasons : undefined;
}

/**
 * Terminates the step workflows of `run`'s generation. It takes their IDs from Temporal's list and from the cluster's state, because the
 * list lags behind. Steps of a later generation stay, because another worker has started them.
 */
async function endSteps({ runs, workflow }: ContinueDeps, state: ClusterState, run: Inspected['run'], reason: string): Promise<void> {
  const listed = (await runs.listOpen(`${workflow.idOf(state.identity.name)}/`)).filter(({ type }) => workflow.steps.includes(type));
  const known = [state, run?.save?.state ?? state].flatMap(runningSteps).filter(({ runsIn }) => runsIn === undefined);
  const ids = new Set([...listed.map(({ workflowId }) => workflowId), ...known.map(({ id }) => id)]);
  await inBatches([...ids], 50, async (id) => {
    const step = await runs.find(id);
    if (step?.isOpen === true && step.generation === run?.generation) await runs.end(step, reason);
  });
}

/** Saves the state under a version that no former workflow has, so that the store refuses what those may still send. */
async function save({ records, now }: ContinueDeps, state: ClusterState, record: ClusterRecord | undefined): Promise<ClusterState> {
  const { name, uid } = state.identity;
  const isOwn = record?.identity.uid === uid;
  // An older store may still have the name's former cluster. It counts as released, so that nothing of it is deleted on that guess.
  if (record !== undefined && !isOwn) await records.markDeleted(record.identity.uid, now(), 'released');
  if (!isOwn) await records.takeName(name, uid);
  const continued = continuedState(state, isOwn ? record.version : undefined);
  await records.saveState(continued);
  return continued;
}
