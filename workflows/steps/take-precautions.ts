import { choosePrecautions } from '../../domain/lost-host/precautions.ts';
import type { StepContext } from '../../domain/steps/step-input.ts';
import type { StepRun } from './perform-step.ts';
import { clusterScope } from './step-context.ts';

/** Prepares a cluster on hosts for the loss of one. The health watch does that too, but Slipway may be stopped as soon as the step ends. */
export async function takePrecautions(input: StepContext, { skippable, warn }: StepRun<'precautions for a lost host'>): Promise<void> {
  const precautions = choosePrecautions(input);
  if (precautions === undefined) return;
  const warnings = await skippable('precautions for a lost host', ({ quick }) =>
    quick.takePrecautions({ ...clusterScope(input), precautions }),
  );
  warn(warnings ?? []);
}
