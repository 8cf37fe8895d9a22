import { defined } from '../../api/defined.ts';
import { sealSecrets } from '../../client/change/seal-secrets.ts';
import { hasChanges, hasDrifted } from '../../domain/plan/cluster-plan.ts';
import { exitCodeOf } from '../exit-codes.ts';
import { writeValue } from '../output.ts';
import { renderPlan, renderPlanNotes } from '../render/plan.ts';
import { colorsFor, writeData } from '../terminal.ts';
import { withTemporal } from '../with-temporal.ts';
import { requestPlan } from './change-after-plan.ts';
import { describeComing } from '../../client/hosts/plan-inventory.ts';
import type { ParsedManifest } from '../../api/read/parse-manifest.ts';
import { type AccessChange, planAccess } from '../../client/hosts/cloud-access.ts';

export type PlanFlags = {
  readonly force?: true;
  readonly output: 'table' | 'wide' | 'json' | 'yaml';
};

/** Prints what an apply would do. The exit code says whether there are changes. */
export async function showPlan(manifest: ParsedManifest, { force, output }: PlanFlags): Promise<void> {
  const { cluster: desired } = manifest;
  const [plan, access] = await withTemporal(async (session) => {
    const request = { desired: await sealSecrets(session, desired), ...defined({ force }) };
    return Promise.all([
      requestPlan(session, { cluster: desired.name, command: 'apply', request, ...describeComing([manifest]) }, { output }),
      planAccess(session, manifest.pools ?? []),
    ]);
  });
  if (output === 'json' || output === 'yaml') {
    await writeValue({ kind: 'ClusterPlan', ...plan, ...(access.length > 0 && { access }) }, output);
  } else writeData(renderPlan(plan, colorsFor(process.stdout), { output }));
  showAccess(access, output);
  if (hasChanges(plan) || hasDrifted(plan)) process.exitCode = exitCodeOf('differs');
}

/** Prints how the rules of clouds would change, below a plan. That alone is a change too. */
export function showAccess(access: readonly AccessChange[], output: PlanFlags['output']): void {
  if (access.length === 0) return;
  process.exitCode = exitCodeOf('differs');
  const notes = access.map(({ text }) => ({ lead: '', text }));
  if (output === 'table' || output === 'wide') writeData(renderPlanNotes(notes, colorsFor(process.stdout), { output }));
}
