import { ApplicationFailure } from '@temporalio/workflow';
import { timeoutOf } from '../../domain/helm/decide-helm.ts';
import { findRelease } from '../../domain/helm/plan-releases.ts';
import type { StepReport } from '../../domain/state/step.ts';
import type { StepInput } from '../contracts/contracts.ts';
import { clusterScope, malformed } from './step-context.ts';
import { runStep } from './step-run.ts';

/** Installs or upgrades a Helm release, and waits until its workloads are available. */
export async function installRelease(input: StepInput): Promise<StepReport> {
  return runStep(input, async (run) => {
    const { desired } = input;
    const scope = clusterScope(input);
    const release = findRelease(desired.helmReleases, input.release);
    if (release === undefined) throw malformed(input, 'names no release of the manifest');
    const { did, workloads, warnings } = await run.phase('helm upgrade --install', ({ helm }) =>
      helm.installRelease({ ...scope, desired, release }),
    );
    run.warn(warnings);
    const waited = await run.skippable('workloads available', async ({ draining }) => {
      const { left } = await draining.waitForWorkloads({ ...scope, workloads, timeoutMs: timeoutOf(release.options) });
      if (left.length === 0) return true;
      const message = `Helm release ${input.release} is installed, but its workloads are not available: ${left.join('\n')}`;
      throw ApplicationFailure.nonRetryable(message, 'WorkloadsNotAvailableError');
    });
    return { did: waited === true ? did : `${did}; its workloads were not checked`, workloads };
  });
}

/** Takes back a Helm release that has left the manifest. If a person skips that, Slipway only forgets the release. */
export async function uninstallRelease(input: StepInput): Promise<StepReport> {
  return runStep(input, async (run) => {
    const { desired, installed } = input;
    if (installed === undefined) throw malformed(input, 'names no installed release');
    return run.skippable('helm uninstall', ({ helm }) => helm.uninstallRelease({ ...clusterScope(input), desired, installed }));
  });
}
