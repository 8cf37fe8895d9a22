import type { StepKind } from '../domain/state/step.ts';

/** One run of an activity, with the times of Temporal's history in epoch milliseconds. */
export type Span = {
  /** Kind of the step to which the activity belongs; "cluster" for activities of the cluster's own workflow. */
  readonly step: StepKind | 'cluster';
  readonly machine?: string;
  /** Name of the step's phase, or of the activity if it has no phase. */
  readonly phase: string;
  readonly scheduledAt: number;
  /** Time at which a worker started the activity's last attempt. */
  readonly startedAt: number;
  readonly endedAt: number;
};

/** An activity on the critical path, and the milliseconds that passed between the end of its predecessor and its own start. */
export type Link = { readonly span: Span; readonly waitedMs: number };

/**
 * Returns an operation's critical path: the chain of activities that determined its duration, oldest first. The chain is built backwards
 * from the activity that ended last.
 */
export function criticalPath(spans: readonly Span[], operation: { readonly startedAt: number }): readonly Link[] {
  const path: Link[] = [];
  // The critical path must end in a step, because the cluster workflow's own activities only prepare steps or write records.
  let current = latest(spans.filter(({ step }) => step !== 'cluster'));
  while (current !== undefined) {
    const { scheduledAt, startedAt } = current;
    const before = latest(spans.filter((other) => other !== current && other.endedAt <= scheduledAt && mayPrecede(other, current!)));
    path.unshift({ span: current, waitedMs: startedAt - (before?.endedAt ?? operation.startedAt) });
    current = before;
  }
  return path;
}

function latest(spans: readonly Span[]): Span | undefined {
  return spans.reduce<Span | undefined>((best, span) => (best === undefined || span.endedAt > best.endedAt ? span : best), undefined);
}

/** Names of the phases after which a dependent step can start, even though the current step is still running. */
const apiServerAnswers = 'API server';
const memberVotes = 'kubeadm join: etcd member';

/** Returns whether activity `later` may have had to wait for activity `earlier`, given the order in which Slipway runs steps. */
function mayPrecede(earlier: Span, later: Span): boolean {
  const sameMachine = earlier.machine === later.machine;
  if (earlier.step === later.step && sameMachine) return true;
  const provisioned = earlier.step === 'ProvisionMachine' && sameMachine;
  if (later.step === 'ProvisionMachine') return earlier.step === 'EnsureInfrastructure';
  if (later.step === 'InitControlPlane') return provisioned;
  if (later.step === 'InstallAddons' || later.step === 'JoinWorker') return isApiServer(earlier) || provisioned;
  if (later.step === 'PrepareControlPlane') return isApiServer(earlier) || provisioned;
  if (later.step === 'JoinControlPlane') return earlier.phase === memberVotes || (earlier.step === 'PrepareControlPlane' && sameMachine);
  return earlier.step === 'cluster';
}

function isApiServer({ step, phase }: Span): boolean {
  return step === 'InitControlPlane' && phase === apiServerAnswers;
}

export type PathSummary = {
  /** Milliseconds from the operation's start to the end of its critical path. */
  readonly totalMs: number;
  /** Milliseconds of the critical path in which no activity ran: time spent in Temporal, in workflow code or in a task queue. */
  readonly outsideMs: number;
  /** Milliseconds spent in each phase of the critical path, in order. Phases with the same name are added up. */
  readonly phases: readonly { readonly phase: string; readonly ms: number }[];
};

export function summarizePath(path: readonly Link[]): PathSummary {
  const phases = new Map<string, number>();
  for (const { span } of path) phases.set(span.phase, (phases.get(span.phase) ?? 0) + span.endedAt - span.startedAt);
  const inside = [...phases.values()].reduce((sum, ms) => sum + ms, 0);
  const outsideMs = path.reduce((sum, { waitedMs }) => sum + waitedMs, 0);
  return { totalMs: inside + outsideMs, outsideMs, phases: [...phases].map(([phase, ms]) => ({ phase, ms })) };
}
