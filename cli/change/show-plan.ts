import { defined } from '../../api/defined.ts';
import { withoutEmpty } from '../../api/generate/without-empty.ts';
import { sealSecrets } from '../../client/change/seal-secrets.ts';
import { type ClusterPlan, hasChanges, hasDrifted } from '../../domain/plan/cluster-plan.ts';
import { exitCodeOf } from '../exit-codes.ts';
import { writeValue } from '../output.ts';
import { renderInventoryChanges, renderPlan } from '../render/plan.ts';
import { colorsFor, writeData } from '../terminal.ts';
import { withTemporal } from '../with-temporal.ts';
import { requestPlan } from './change-after-plan.ts';
import { describeComing, type InventoryPlan, previewInventory } from '../../client/hosts/plan-inventory.ts';
import type { ParsedManifest } from '../../api/read/parse-manifest.ts';
import { askInventory } from '../../client/hosts/ask-inventory.ts';
import { hashWithPools } from '../../client/hosts/hash-with-pools.ts';
import type { TemporalSession } from '../../client/temporal/session.ts';
import type { FileFlags } from '../flags.ts';
import { askLeftClusters, showLeftClusters } from '../fleet/left-clusters.ts';

export type PlanFlags = {
  readonly force?: true;
  readonly output: 'table' | 'wide' | 'json' | 'yaml';
};

/** Prints what an apply would do. The exit code says whether there are changes. */
export async function showPlan(manifest: ParsedManifest, flags: PlanFlags & FileFlags): Promise<void> {
  const { force, output } = flags;
  const { cluster: desired } = manifest;
  const [plan, inventory, hash, left] = await withTemporal(async (session) => {
    const request = { desired: await sealSecrets(session, desired), ...defined({ force }) };
    const preview = await previewWithHosts(session, [manifest]);
    const planned = await requestPlan(
      session,
      { cluster: desired.name, command: 'apply', request, ...describeComing([manifest]) },
      { output },
    );
    return [
      planned,
      preview,
      await hashOfApply(session, manifest, planned, preview),
      await askLeftClusters(session, flags, { names: [desired.name] }),
    ] as const;
  });
  if (output === 'json' || output === 'yaml') {
    const order = plan.order && { ...plan.order, hash };
    await writeValue(
      { kind: 'ClusterPlan', ...plan, ...defined({ order, hash }), ...inventoryFields(inventory), ...withoutEmpty(left) },
      output,
    );
  } else writeData(renderPlan(plan, colorsFor(process.stdout), { output, hash, changesInventory: inventory.changes.length > 0 }));
  showInventory(inventory, output);
  showLeftClusters(left, output);
  if (hasChanges(plan) || hasDrifted(plan)) process.exitCode = exitCodeOf('differs');
}

type Inventory = Omit<InventoryPlan, 'carryOut'>;

/** Returns the hash for `apply --plan` of one cluster. Undefined if nothing would change, or the cluster's steps are not all known. */
export async function hashOfApply(session: TemporalSession, manifest: ParsedManifest, plan: ClusterPlan, { pools }: Inventory) {
  return hasChanges(plan) && plan.order === undefined ? undefined : hashWithPools(session, [manifest], { hash: plan.order?.hash, pools });
}

/** Compares the manifests' pools with the inventory, and names the hosts that it lacks. */
export async function previewWithHosts(...[session, manifests, replanned]: Parameters<typeof previewInventory>): Promise<Inventory> {
  const { changes, pools } = await previewInventory(session, manifests, replanned);
  const missing = new Set(manifests.flatMap(({ hosts = [] }) => hosts.map(({ name }) => name)));
  for (const { host } of missing.size === 0 ? [] : await askInventory(session, 'listHosts', {})) missing.delete(host.name);
  const added = missing.size === 0 ? [] : [`Hosts that are added to the inventory first: ${[...missing].join(', ')}`];
  return { changes: [...added, ...changes], pools };
}

/** Returns the fields that a plan in JSON has for what changes in the inventory. */
export const inventoryFields = ({ changes, pools }: Inventory) => withoutEmpty({ pools, inventoryChanges: changes });

/** Prints how pools would change, below a plan. That alone is a change too. */
export function showInventory({ changes }: Inventory, output: PlanFlags['output']): void {
  if (changes.length === 0) return;
  process.exitCode = exitCodeOf('differs');
  if (output === 'table' || output === 'wide') writeData(renderInventoryChanges(changes, colorsFor(process.stdout), { output }));
}
