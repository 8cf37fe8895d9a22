import type { DesiredCluster } from '../../api/desired-cluster.ts';
import type { HelmRelease } from '../../api/helm-release.ts';
import { describeLacking, valuesData, type Assigned } from '../../domain/helm/template-data.ts';
import { revealSecret } from '../store/reveal-secret.ts';
import { cancellationSignal } from '../runtime/progress.ts';
import type { HelmDeps } from './helm-deps.ts';
import { renderTemplate } from './render-templates.ts';
import { HelmFailedError } from './run-helm.ts';

/** Renders a release's valuesTemplate. `lacking` describes the fields that came out empty. @throws HelmFailedError */
export async function renderValues(
  deps: Pick<HelmDeps, 'withHelm' | 'secrets' | 'box'>,
  { desired, release }: { readonly desired: DesiredCluster; readonly release: HelmRelease },
  assigned: Assigned,
): Promise<{ readonly values: string; readonly lacking: string | undefined }> {
  const { valuesTemplate, templateObjects } = release;
  const template = valuesTemplate === undefined ? '' : await revealSecret(deps, valuesTemplate);
  const data = valuesData(desired, assigned, templateObjects && JSON.parse(await revealSecret(deps, templateObjects)));
  const lacking = describeLacking(template, data);
  try {
    return { values: await renderTemplate(deps.withHelm, template, data, cancellationSignal()), lacking };
  } catch (error) {
    throw error instanceof HelmFailedError && lacking !== undefined ? new HelmFailedError(`${error.message}. ${lacking}`) : error;
  }
}
