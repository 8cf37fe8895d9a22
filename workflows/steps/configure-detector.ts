import { defined } from '../../api/defined.ts';
import { hasJoined, isStaying } from '../../domain/state/machine.ts';
import type { StepReport } from '../../domain/state/step.ts';
import type { StepContext, StepInput } from '../../domain/steps/step-input.ts';
import { runStep } from './step-run.ts';
import type { StepRun } from './perform-step.ts';
import { clusterScope } from './step-context.ts';

/** Installs, updates or removes node-problem-detector on all Machines, according to the manifest. */
export async function configureDetector(input: StepInput<'ConfigureDetector'>): Promise<StepReport> {
  return runStep(input, (run) =>
    configureDetectorOn(
      input,
      run,
      input.machines.filter((machine) => hasJoined(machine) && isStaying(machine)),
    ),
  );
}

export async function configureDetectorOn(input: StepContext, run: StepRun, machines: StepContext['machines']): Promise<void> {
  const detector = input.desired.remediation?.problemDetector;
  const { left } = await run.phase('node-problem-detector', ({ remote }) =>
    remote.configureDetector({ ...clusterScope(input), machines, ...defined({ detector }) }),
  );
  run.gaveUp(left);
}
