import { existsSync } from 'node:fs';
import { renderTemplates } from '../../activities/helm/render-templates.ts';
import { createHelmRunner } from '../../activities/helm/run-helm.ts';
import type { RenderTemplates } from '../../api/go-template.ts';
import { TEMPLATE_SECONDS } from '../../api/topology/budget.ts';
import { toolPath } from '../../config/tool-paths.mjs';
import { SetupError } from '../errors.ts';

/** Runs the set-up program and returns its exit code. The caller decides where its output goes. */
type RunSetup = (flags: readonly string[]) => Promise<number | undefined>;

async function findHelm(runSetup: RunSetup): Promise<string> {
  if (!existsSync(toolPath('helm')) && (await runSetup(['--only', 'helm'])) !== 0) {
    throw new SetupError({
      what: 'helm, which renders the templates of a ClusterClass, cannot be installed',
      unchanged: 'nothing was started',
    });
  }
  return toolPath('helm');
}

export const helmRenderer =
  (runSetup: RunSetup): RenderTemplates =>
  (jobs) =>
    renderTemplates(
      createHelmRunner(() => findHelm(runSetup)),
      jobs,
      { cpuSeconds: TEMPLATE_SECONDS, signal: new AbortController().signal },
    );
