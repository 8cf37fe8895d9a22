import { z } from 'zod';
import type { ApprovalGate } from '../../api/approval-gates.ts';
import type { Condition } from '../../domain/state/conditions.ts';
import type { Evidence } from '../../domain/state/evidence.ts';
import type { OperationVerb } from '../../domain/state/operation-kinds.ts';
import type { AgreedPlan, AgreedStep, OnFailure, Operation, OperationDecision, PlannedHosts } from '../../domain/state/operation.ts';
import type { ScopePart } from '../../domain/state/scope.ts';
import type { RemovalData, SkippedPhase, Step, StepKind } from '../../domain/state/step.ts';
import type { DatedWait, WaitCause, WindowWait } from '../../domain/state/wait.ts';
import { operationVerbs } from '../../domain/state/operation-kinds.ts';
import { allStepKinds } from '../../domain/steps/step-kinds.ts';
import { machineRole } from './common.ts';
import { exactly, flag, lines, objectOf, phaseName } from './parts.ts';

export const approvalGate = exactly<ApprovalGate>()(z.enum(['control-plane', 'after-canary', 'old-keys']));

const waitCause = exactly<WaitCause>()(
  z.union([
    z.strictObject({ type: z.literal('gate'), gate: approvalGate }),
    z.strictObject({ type: z.literal('pause') }),
    z.strictObject({ type: z.literal('cancel') }),
    z.strictObject({ type: z.literal('turn') }),
    z.strictObject({ type: z.literal('window') }),
    z.strictObject({ type: z.literal('operation'), id: z.string() }),
    z.strictObject({ type: z.literal('host') }),
    z.strictObject({ type: z.literal('unread') }),
    z.strictObject({ type: z.literal('data'), machines: lines }),
    z.strictObject({ type: z.literal('hook'), machines: lines }),
    z.strictObject({ type: z.literal('check'), machines: lines }),
    z.strictObject({
      type: z.literal('drain'),
      phase: z.enum(['drain', 'volumes detached']),
      limitMs: z.number(),
      rules: z.string().exactOptional(),
    }),
  ]),
);

const condition = objectOf<Condition>()({
  type: z.string(),
  status: z.enum(['True', 'False', 'Unknown']),
  reason: z.string(),
  message: z.string(),
  since: z.number().exactOptional(),
});

export const datedWait = objectOf<DatedWait>()({
  subject: z.string(),
  role: z.enum(['control-plane', 'worker']).exactOptional(),
  cause: waitCause.exactOptional(),
  reasons: lines,
  waitsFor: z.string().exactOptional(),
  person: flag,
  recheck: flag,
  checks: z.array(condition).exactOptional(),
  overdue: lines.exactOptional(),
  since: z.number(),
  until: z.number().exactOptional(),
});

export const windowWait = objectOf<WindowWait>()({
  subject: z.string(),
  role: z.enum(['control-plane', 'worker']).exactOptional(),
  cause: waitCause.exactOptional(),
  reasons: lines,
  waitsFor: z.string().exactOptional(),
  person: flag,
  recheck: flag,
  checks: z.array(condition).exactOptional(),
  overdue: lines.exactOptional(),
  since: z.number().exactOptional(),
  until: z.number().exactOptional(),
  finishing: flag,
  ofClusterSteps: flag,
});

export const operationVerb = exactly<OperationVerb>()(z.enum(operationVerbs));

export const evidence = objectOf<Evidence>()({
  at: z.string(),
  step: z.string().exactOptional(),
  phase: z.string().exactOptional(),
  error: z.string(),
  message: z.string(),
  attempts: z.number(),
  ofCheck: flag,
});

export const skippedPhase = objectOf<SkippedPhase>()({ step: z.string(), phase: z.string() });

const scopePart = objectOf<ScopePart>()({ role: machineRole, name: z.string(), machine: z.string().exactOptional() });

export const onFailure = exactly<OnFailure>()(z.enum(['undo', 'block', 'retain']));

export const plannedHosts = exactly<PlannedHosts>()(z.record(z.string(), lines));

const stepKind = exactly<StepKind>()(z.enum(allStepKinds));

const agreedStep = objectOf<AgreedStep>()({ kind: stepKind, change: z.string() });

const agreedPlan = objectOf<AgreedPlan>()({
  hash: z.string(),
  hosts: plannedHosts.exactOptional(),
  lanes: z.record(z.string(), z.array(agreedStep)),
  checked: flag,
  scaled: flag,
  takenBack: flag,
  begun: z.record(z.string(), agreedStep).exactOptional(),
});

const operationDecision = objectOf<OperationDecision>()({
  at: z.number(),
  actor: z.string(),
  how: z.enum(['abort', 'retry', 'skip']),
  reason: z.string().exactOptional(),
});

export const operation = objectOf<Operation>()({
  id: z.string(),
  verb: operationVerb,
  phase: z.enum(['Running', 'Blocked', 'Cancelling', 'Cancelled', 'Undoing', 'Undone', 'Failed', 'Superseded', 'Succeeded']),
  scope: z.array(scopePart).exactOptional(),
  supersedes: lines.exactOptional(),
  supersededBy: z.string().exactOptional(),
  actor: z.string(),
  reason: z.string().exactOptional(),
  onFailure,
  cancelled: z.strictObject({ actor: z.string(), at: z.number(), reason: z.string().exactOptional() }).exactOptional(),
  changes: lines.exactOptional(),
  plan: agreedPlan.exactOptional(),
  hosts: plannedHosts.exactOptional(),
  withoutSpareHost: lines.exactOptional(),
  unpatched: lines.exactOptional(),
  mayLose: lines.exactOptional(),
  outsideWindow: z.strictObject({ actor: z.string(), at: z.number(), reason: z.string() }).exactOptional(),
  skipsChecks: flag,
  snapshot: z.string().exactOptional(),
  startedAt: z.number(),
  endedAt: z.number().exactOptional(),
  evidence: evidence.exactOptional(),
  decisions: z.array(operationDecision).exactOptional(),
});

const removalData = objectOf<RemovalData>()({ givenUp: lines.exactOptional(), kept: lines.exactOptional(), lost: lines.exactOptional() });

export const step = objectOf<Step>()({
  id: z.string(),
  kind: stepKind,
  machine: z.string().exactOptional(),
  member: z.string().exactOptional(),
  release: z.string().exactOptional(),
  brings: z.string().exactOptional(),
  runsIn: z.literal('cluster').exactOptional(),
  data: removalData.exactOptional(),
  endsAfterDrain: flag,
  beforeCharts: flag,
  operation: z.string(),
  generation: z.number(),
  reasons: lines,
  state: z.enum(['Running', 'Blocked', 'Cancelled', 'Done']),
  startedAt: z.number(),
  provisioning: z.boolean().exactOptional(),
  provisionedAt: z.number().exactOptional(),
  longWait: datedWait.exactOptional(),
  endedAt: z.number().exactOptional(),
  phases: z.array(
    z.strictObject({
      name: phaseName,
      startedAt: z.number(),
      endedAt: z.number().exactOptional(),
      failed: flag,
      trouble: z.string().exactOptional(),
      gaveUp: lines.exactOptional(),
      warnings: lines.exactOptional(),
    }),
  ),
  attempts: z.number().exactOptional(),
  evidence: z.string().exactOptional(),
});
