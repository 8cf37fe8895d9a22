import type { StepReport } from '../../domain/state/step.ts';
import type { StepInput } from '../contracts/contracts.ts';
import { infrastructureOf } from './api-server-backends.ts';
import { runStep } from './step-run.ts';
import type { StepRun } from './perform-step.ts';

/**
 * Creates the network, the load balancer and the keys. The cluster workflow tries this itself first; this workflow runs
 * if the provider did not answer then.
 */
export async function ensureInfrastructure(input: StepInput): Promise<StepReport> {
  return runStep(input, (run) => makeInfrastructure(input, run));
}

export function makeInfrastructure(input: StepInput, { phase }: StepRun): Promise<void> {
  return phase('network, load balancer and keys', ({ making }) => making.ensureInfrastructure(infrastructureOf(input)));
}
