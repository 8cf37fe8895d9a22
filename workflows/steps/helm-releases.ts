import { ApplicationFailure } from '@temporalio/workflow';
import { releaseKey } from '../../api/helm-release.ts';
import { timeoutOf } from '../../domain/helm/decide-helm.ts';
import type { StepReport } from '../../domain/state/step.ts';
import type { StepInput } from '../../domain/steps/step-input.ts';
import { clusterScope } from './step-context.ts';
import { runStep } from './step-run.ts';

/** Installs or upgrades a Helm release, and waits until its workloads are available. */
export async function installRelease(input: StepInput<'InstallRelease'>): Promise<StepReport> {
  return runStep(input, async (run) => {
    const { desired, release, mayLose } = input;
    const scope = clusterScope(input);
    const { did, workloads, warnings } = await run.phase('helm upgrade --install', ({ helm }) =>
      helm.installRelease({ ...scope, desired, release, mayLose }),
    );
    run.warn(warnings);
    const waited = await run.skippable('workloads available', async ({ draining }) => {
      const { left } = await draining.waitForWorkloads({ ...scope, workloads, timeoutMs: timeoutOf(release.options) });
      if (left.length === 0) return true;
      const message = `Helm release ${releaseKey(release)} is installed, but its workloads are not available: ${left.join('\n')}`;
      throw ApplicationFailure.nonRetryable(message, 'WorkloadsNotAvailableError');
    });
    return { did: waited === true ? did : `${did}; its workloads were not checked`, workloads };
  });
}

/** Takes back a Helm release that has left the manifest. If a person skips that, Slipway only forgets the release. */
export async function uninstallRelease(input: StepInput<'UninstallRelease'>): Promise<StepReport> {
  return runStep(input, async (run) => {
    const { desired, installed, mayLose } = input;
    const done = await run.skippable('helm uninstall', ({ helm }) =>
      helm.uninstallRelease({ ...clusterScope(input), desired, installed, mayLose }),
    );
    run.warn(done?.warnings ?? []);
    return done && { did: done.did };
  });
}
