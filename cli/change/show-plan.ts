import { defined } from '../../api/defined.ts';
import { sealSecrets } from '../../client/change/seal-secrets.ts';
import { hasChanges, hasDrifted } from '../../domain/plan/cluster-plan.ts';
import { exitCodeOf } from '../exit-codes.ts';
import { writeValue } from '../output.ts';
import { renderPlan } from '../render/plan.ts';
import { colorsFor, writeData } from '../terminal.ts';
import { withTemporal } from '../with-temporal.ts';
import { requestPlan } from './change-after-plan.ts';
import { describeComing } from '../../client/hosts/plan-inventory.ts';
import type { ParsedManifest } from '../../api/read/parse-manifest.ts';

export type PlanFlags = {
  readonly force?: true;
  readonly output: 'table' | 'wide' | 'json' | 'yaml';
};

/** Prints what an apply would do. The exit code says whether there are changes. */
export async function showPlan(manifest: ParsedManifest, { force, output }: PlanFlags): Promise<void> {
  const { cluster: desired } = manifest;
  const plan = await withTemporal(async (session) => {
    const request = { desired: await sealSecrets(session, desired), ...defined({ force }) };
    return requestPlan(session, { cluster: desired.name, command: 'apply', request, ...describeComing([manifest]) }, { output });
  });
  if (output === 'json' || output === 'yaml') await writeValue({ kind: 'ClusterPlan', ...plan }, output);
  else writeData(renderPlan(plan, colorsFor(process.stdout), { output }));
  if (hasChanges(plan) || hasDrifted(plan)) process.exitCode = exitCodeOf('differs');
}
