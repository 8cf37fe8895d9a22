import { defined } from '../../api/defined.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { isOpen, type Operation } from '../state/operation.ts';
import { forgetSavedRequests } from '../state/update-state.ts';
import { plannedOperations } from '../state/operations-of.ts';
import type { RolloutRequest } from '../state/rollout-control.ts';
import type { PhaseRecord, Step, StepKind } from '../state/step.ts';

/** An entry of a cluster's append-only journal: an accepted command, a step that has ended, or an outage's beginning or end. */
export type JournalEntry = {
  /** ID of the event. The same event always has the same ID, so that it is stored only once. */
  readonly id: string;
  /** When the event happened (epoch milliseconds). */
  readonly at: number;
  readonly kind: 'command' | 'step' | 'outage';
  readonly operation: string;
  readonly actor?: string;
  readonly subject: string;
  readonly action: string;
  readonly reason: string;
  /**
   * Changed fields of a command, one line each, for example "KubeadmControlPlane/demo-cp.spec.replicas: 1 → 3". At most
   * 40.
   */
  readonly changes?: readonly string[];
  readonly startedAt?: number;
  readonly endedAt?: number;
  /** Number of attempts that the step's most retried activity or kubeadm command needed. Undefined if unknown. */
  readonly attempts?: number;
  readonly outcome: 'accepted' | 'done' | 'blocked' | 'cancelled' | 'failed';
  /** Why a step was blocked or an operation has failed. Contains no secrets. */
  readonly evidence?: string;
  /** Phases of a step in the order of their start. At most the newest 40. */
  readonly phases?: readonly PhaseRecord<string>[];
};

const keptPhases = 40;
const keptChanges = 40;

/** Of these kinds the state keeps only the newest steps that are done, because every save and every query carries all of them. */
const ofEachMachine: readonly StepKind[] = ['ProvisionMachine', 'JoinWorker', 'RemoveMachine', 'UpgradeMachine', 'ConfigureMachine'];
const keptSteps = 150;

/** Returns the journal entries for the commands and ended steps in the cluster workflow's state that are not stored yet, oldest first. */
export function journalOf(state: ClusterState, isJournaled: (id: string) => boolean = () => false): readonly JournalEntry[] {
  const requests = requestEntries(state).filter(({ id }) => !isJournaled(id));
  const ended = state.steps.filter((step) => step.state !== 'Running' && !isJournaled(stepEntryId(step)));
  return [...requests, ...ended.map((step) => stepEntry(state, step))].toSorted((a, b) => a.at - b.at);
}

/** Returns the journal entries for users' commands and decisions and for the newest outage, without those for steps. */
export function requestEntries(state: ClusterState): readonly JournalEntry[] {
  return [
    ...state.operations.flatMap((operation) => commandEntries(state, operation)),
    ...(state.rollouts?.said?.unsaved ?? []).map(rolloutRequestEntry),
    ...outageEntries(state),
  ];
}

function outageEntries({ identity, outage }: ClusterState): readonly JournalEntry[] {
  if (outage === undefined) return [];
  const { reason, message, since, endedAt } = outage;
  const operation = `outage-${new Date(since).toISOString().slice(0, 19).replaceAll(/\D/g, '')}`;
  const common = { operation, subject: `cluster/${identity.name}`, action: 'outage', reason: `${reason}: ${message}`, startedAt: since };
  const began: JournalEntry = { ...common, kind: 'outage', id: `${operation}/began`, at: since, outcome: 'accepted' };
  return endedAt === undefined ? [began] : [began, { ...began, id: `${operation}/ended`, at: endedAt, endedAt, outcome: 'done' }];
}

function commandEntries(state: ClusterState, operation: Operation): readonly JournalEntry[] {
  const common = {
    kind: 'command' as const,
    operation: operation.id,
    actor: operation.actor,
    subject: `cluster/${state.identity.name}`,
    action: operation.verb,
    reason: operation.reason ?? '',
    startedAt: operation.startedAt,
  };
  const changes = operation.changes === undefined ? {} : { changes: operation.changes.slice(0, keptChanges) };
  const accepted: JournalEntry = { ...common, ...changes, id: `${operation.id}/accepted`, at: operation.startedAt, outcome: 'accepted' };
  const later = (id: string, action: string, { at, actor, reason = '' }: NonNullable<Operation['cancelled']>): JournalEntry => {
    return { ...common, id: `${operation.id}/${id}`, at, actor, action, reason, startedAt: at, outcome: 'accepted' };
  };
  const decisions = [
    ...(operation.decisions ?? []).map((decision, index) => later(`decision-${index + 1}`, `resume --${decision.how}`, decision)),
    ...(operation.outsideWindow === undefined ? [] : [later('outside-window', 'run outside the window', operation.outsideWindow)]),
  ];
  const cancel = operation.cancelled === undefined ? [] : [later('cancel', 'cancel', operation.cancelled)];
  if (isOpen(operation) || operation.endedAt === undefined) return [accepted, ...decisions, ...cancel];
  const evidence = operation.evidence === undefined ? {} : { evidence: operation.evidence.message };
  const ended: JournalEntry = {
    ...common,
    ...changes,
    ...evidence,
    id: `${operation.id}/ended`,
    at: operation.endedAt,
    endedAt: operation.endedAt,
    outcome: outcomeOf(operation),
  };
  return [accepted, ...decisions, ...cancel, ended];
}

function rolloutRequestEntry({ reason = '', ...saying }: RolloutRequest): JournalEntry {
  return { ...saying, kind: 'command', reason, startedAt: saying.at, outcome: 'accepted' };
}

/**
 * Returns the journal's outcome for an ended operation. If a newer command superseded the operation, the outcome is "cancelled", or
 * "blocked" if it was Blocked at that time.
 */
function outcomeOf({ phase, evidence, cancelled }: Operation): JournalEntry['outcome'] {
  if (phase === 'Succeeded') return 'done';
  const wasOvertaken = overtaken.includes(phase) && cancelled === undefined;
  if (wasOvertaken && evidence !== undefined) return 'blocked';
  return wasOvertaken || phase === 'Cancelled' ? 'cancelled' : 'failed';
}

const overtaken: readonly string[] = ['Superseded', 'Cancelled'];

/**
 * Returns the error text for a step's journal entry. Steps store a truncated text, so the full text is taken from the operation if this
 * step blocked it.
 */
function evidenceOf(state: ClusterState, step: Step): string | undefined {
  const evidence = step.state === 'Blocked' ? state.operations.find(({ id }) => id === step.operation)?.evidence : undefined;
  const isOfStep = evidence !== undefined && (evidence.at === step.id || evidence.at.startsWith(`${step.id}: `));
  return isOfStep ? evidence.message : step.evidence;
}

/** Returns the ID of a step's journal entry. Each restart of a step gets a separate entry. */
function stepEntryId({ operation, id, generation }: Step): string {
  return `${operation}/${id}/${generation}`;
}

/**
 * Drops old steps and users' decisions from the cluster workflow's state once they are in the journal. Otherwise the state would grow with
 * every operation.
 */
export function forgetJournaled(state: ClusterState, isJournaled: (id: string) => boolean): ClusterState {
  // The CLI has yet to show the steps of an operation that has just left the rest of its work to the newest one.
  const justEnded = state.operations.filter(
    ({ phase, endedAt }) => phase === 'Succeeded' && endedAt === state.operations.at(-1)?.startedAt,
  );
  const kept = new Set([...plannedOperations(state), ...justEnded, ...state.operations.slice(-1)].map(({ id }) => id));
  const early = new Set(state.steps.filter((step) => step.state === 'Done' && ofEachMachine.includes(step.kind)).slice(0, -keptSteps));
  const isNeeded = (step: Step): boolean => step.state === 'Running' || (kept.has(step.operation) && !early.has(step));
  const steps = state.steps.filter((step) => isNeeded(step) || !isJournaled(stepEntryId(step)));
  return forgetSavedRequests(steps.length === state.steps.length ? state : { ...state, steps }, isJournaled);
}

function stepEntry(state: ClusterState, step: Step): JournalEntry {
  const outcome = { Running: 'accepted', Done: 'done', Blocked: 'blocked', Cancelled: 'cancelled' } as const;
  return {
    id: stepEntryId(step),
    at: step.endedAt ?? step.startedAt,
    kind: 'step',
    operation: step.operation,
    subject: step.machine ?? step.id,
    action: step.kind,
    reason: step.reasons.join('; '),
    startedAt: step.startedAt,
    ...defined({ endedAt: step.endedAt, attempts: step.attempts }),
    outcome: outcome[step.state],
    ...defined({ evidence: evidenceOf(state, step) }),
    ...(step.phases.length === 0 ? {} : { phases: step.phases.slice(-keptPhases) }),
  };
}
