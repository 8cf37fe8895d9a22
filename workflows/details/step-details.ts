import type { PhaseRecord, StepOutcome } from '../../domain/state/step.ts';
import { clock, lastLine, paragraphs, plain, verbatim, table } from './markdown.ts';

type Outcome = StepOutcome<{ readonly notHelped?: string }>;

/** Returns the "current details" of a step in Temporal's Web UI: its phases and its result, as Markdown. */
export function renderStepDetails({
  phases,
  outcome,
}: {
  readonly phases: readonly PhaseRecord<string>[];
  readonly outcome?: Outcome;
}): string {
  const open = phases.filter((phase) => phase.endedAt === undefined);
  const rows = phases.map((phase) => {
    const { name, startedAt, endedAt } = phase;
    if (endedAt === undefined) return [`**${plain(name)}**`, clock(startedAt), '', 'under way'];
    return [plain(name), clock(startedAt), `${((endedAt - startedAt) / 1000).toFixed(1)} s`, describeEnd(phase)];
  });
  return paragraphs(
    outcome === undefined ? undefined : `## ${describeOutcome(outcome)}`,
    phases.length === 0 ? undefined : table(['phase', 'began', 'took', ''], rows),
    outcome?.kind === 'blocked' ? verbatim(`${outcome.evidence.error}: ${outcome.evidence.message}`) : undefined,
    open.length === 0 ? undefined : "*The heartbeat details of a phase's pending activity show what it waits for.*",
    lastLine,
  );
}

function describeEnd({ failed, gaveUp }: PhaseRecord<string>): string {
  if (failed === true) return '**failed**';
  return gaveUp === undefined ? 'done' : plain(`gave up waiting for ${gaveUp.join('; ')}`);
}

function describeOutcome(outcome: Outcome): string {
  switch (outcome.kind) {
    case 'provisioning':
    case 'provisioned':
    case 'waiting':
      return 'Under way';
    case 'joined':
      return 'Joined: other steps may continue; waiting for its Node';
    case 'done':
      if ('notHelped' in outcome) return plain(`Done, but it has not helped: ${outcome.notHelped}`);
      return outcome.did === undefined ? 'Done' : plain(`Done: ${outcome.did}`);
    case 'blocked':
      return `Blocked at attempt ${outcome.evidence.attempts}`;
    case 'cancelled':
      return outcome.reasons === undefined ? 'Cancelled' : plain(`Put off: ${outcome.reasons.join('; ')}`);
  }
}
