import type { StepReport } from '../../domain/state/step.ts';
import type { StepContext, StepInput } from '../../domain/steps/step-input.ts';
import { infrastructureOf } from './api-server-backends.ts';
import { runStep } from './step-run.ts';
import type { StepRun } from './perform-step.ts';

/**
 * Creates a cluster's network, load balancer and keys. The cluster workflow first tries that itself, and starts this child workflow only if
 * the provider did not answer.
 */
export async function ensureInfrastructure(input: StepInput<'EnsureInfrastructure'>): Promise<StepReport> {
  return runStep(input, (run) => makeInfrastructure(input, run));
}

export function makeInfrastructure(input: StepContext, { phase }: StepRun): Promise<void> {
  return phase('network, load balancer and keys', ({ making }) => making.ensureInfrastructure(infrastructureOf(input)));
}
