import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { hasChanges, hasDrifted, type ClusterPlan } from '../../domain/plan/cluster-plan.ts';
import { exitCodeOf } from '../exit-codes.ts';
import { writeValue } from '../output.ts';
import { renderPlan } from '../render/plan.ts';
import { requestPlan } from './change-after-plan.ts';
import { sealSecrets } from './seal-secrets.ts';
import { withTemporal } from '../temporal/session.ts';
import { colorsFor, writeData } from '../terminal.ts';

export type PlanFlags = {
  readonly filename: readonly string[];
  readonly force?: true;
  readonly output: 'table' | 'wide' | 'json' | 'yaml';
};

/** Prints what an apply would do. The exit code says whether there are changes. */
export async function showPlan(desired: DesiredCluster, { force: isForced, output }: PlanFlags): Promise<void> {
  const plan = await withTemporal(async (session) => {
    const force = isForced === true ? { force: true as const } : {};
    return requestPlan(session, {
      cluster: desired.name,
      command: 'apply',
      request: { desired: await sealSecrets(session, desired), ...force },
    });
  });
  await print(plan, output);
  if (hasChanges(plan) || hasDrifted(plan)) process.exitCode = exitCodeOf('differs');
}

async function print(plan: ClusterPlan, output: PlanFlags['output']): Promise<void> {
  if (output === 'table' || output === 'wide') writeData(renderPlan(plan, colorsFor(process.stdout), { wide: output === 'wide' }));
  else await writeValue({ kind: 'ClusterPlan', ...plan }, output);
}
