import { ApplicationFailure, isCancellation } from '@temporalio/workflow';
import { machineDownError } from '../../domain/progress/outlast-failure.ts';
import { hasJoined, isStaying, joinedControlPlanes, type Machine } from '../../domain/state/machine.ts';
import type { StepReport } from '../../domain/state/step.ts';
import type { StepContext, StepInput } from '../../domain/steps/step-input.ts';
import type { StepRun } from './perform-step.ts';
import { clusterScope } from './step-context.ts';
import { runStep } from './step-run.ts';

/** Number of workers whose kubelets are checked in parallel. */
const workersAtOnce = 20;

/**
 * Renews the certificates of all running control planes in place, also after they have expired. Every etcd member gets its new certificates
 * before the first API server restarts, because members with expired ones may have no quorum, and no API server gets ready without it.
 */
export async function renewCertificates(input: StepInput<'RenewCertificates'>): Promise<StepReport> {
  return runStep(input, async (run) => {
    const { desired, generation } = input;
    const task = { ...clusterScope(input), generation };
    const { apiServerPort } = desired.network;
    const controlPlanes = await findRunning(input, run);
    for (const machine of controlPlanes) {
      await run.phase(`${machine.name}: certificates of etcd`, async ({ remote }, retries) => {
        await remote.renewCertificates({ ...task, machine, desired, retries, part: 'etcd' });
        // A kubelet with an expired certificate does not start, and then etcd does not either.
        await remote.renewExpiredKubelet({ ...task, machine, apiServerPort, retries });
      });
    }
    for (const machine of controlPlanes) {
      await run.phase(`${machine.name}: certificates of Kubernetes`, ({ remote }, retries) =>
        remote.renewCertificates({ ...task, machine, desired, retries, part: 'kubernetes' }),
      );
    }
    run.gaveUp(await renewWorkers(input, run));
    const renewed = controlPlanes.map(({ name }) => name);
    return { renewed, did: `renewed the certificates of ${renewed.join(', ')}` };
  });
}

/**
 * Returns the control planes that run. The health watch starts another renewal for a stopped one when it is back.
 * @throws ApplicationFailure if none runs
 */
async function findRunning(input: StepContext, run: StepRun): Promise<readonly Machine[]> {
  const all = joinedControlPlanes(input.machines);
  return run.phase('find control planes', async ({ quick }) => {
    const found = await Promise.all(all.map((machine) => quick.lookAtMachine({ ...clusterScope(input), machine })));
    const running = all.filter((_, index) => found[index]?.state === 'running');
    if (running.length > 0) return running;
    throw ApplicationFailure.nonRetryable(
      'no control-plane Machine runs, so no certificate was renewed. Start one, then retry.',
      machineDownError,
    );
  });
}

/** Renews the expired certificates of the workers' kubelets. Returns a line for each worker on which that failed. Remediation sees to those. */
async function renewWorkers(input: StepContext, run: StepRun): Promise<readonly string[]> {
  const workers = input.machines.filter((machine) => machine.role === 'worker' && hasJoined(machine) && isStaying(machine));
  const task = { ...clusterScope(input), generation: input.generation, retries: 0, apiServerPort: input.desired.network.apiServerPort };
  return run.phase('certificates of kubelets', async ({ brief }) => {
    const failed: string[] = [];
    const renew = (machine: Machine) =>
      brief.renewExpiredKubelet({ ...task, machine }).catch((error: unknown) => {
        if (isCancellation(error)) throw error;
        failed.push(`the kubelet of ${machine.name}`);
      });
    for (let from = 0; from < workers.length; from += workersAtOnce) {
      await Promise.all(workers.slice(from, from + workersAtOnce).map(renew));
    }
    return failed.toSorted();
  });
}
