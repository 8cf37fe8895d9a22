import type { StepReport } from '../../domain/state/step.ts';
import type { StepInput } from '../../domain/steps/step-input.ts';
import { clusterScope } from './step-context.ts';
import { runStep } from './step-run.ts';

/** How long a recovery waits for the webhooks' Pods. It then only warns, because they may have been broken before the backup. */
const waitMs = 2 * 60_000;

/** Puts back the admission webhooks that a recovery has set aside. */
export async function putWebhooksBack(input: StepInput<'PutWebhooksBack'>): Promise<StepReport> {
  return runStep(input, async ({ phase, warn }) => {
    const { unready } = await phase('webhooks put back', ({ wait }) => wait.putWebhooksBack({ ...clusterScope(input), waitMs }));
    warn(
      unready.map(
        (service) => `Service ${service} has no ready Pod, so its admission webhook refuses requests: check its Pods with kubectl`,
      ),
    );
  });
}
