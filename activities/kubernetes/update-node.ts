import { ApiException, PatchStrategy, setHeaderOptions, type CoreV1Api, type V1Node } from '@kubernetes/client-node';
import { isExtendedResource, type ExtendedResources } from '../../api/extended-resources.ts';
import { parseQuantity } from '../../api/quantity.ts';
import { decideCapacity } from '../../domain/node/node-labels.ts';
import { decideNodeUpdate, type WantedNode } from '../../domain/node/node-update.ts';
import { fieldManager } from './object-api.ts';

/**
 * Applies labels, annotations, taints and extended resources to a Node. Returns false if the Node does not exist. Fails with 409 if another
 * writer changes the taints at the same time; a retry reads them again.
 */
export async function updateNode(core: CoreV1Api, name: string, wanted: WantedNode): Promise<boolean> {
  try {
    const merge = setHeaderOptions('Content-Type', PatchStrategy.MergePatch);
    const found = await core.readNode({ name });
    // Patches the Node's capacity before its annotations, because a retry needs the old annotation to know which resources to remove.
    const capacity = decideCapacity({ ...stateOf(found), capacity: extendedResourcesOf(found) }, wanted);
    const status = { capacity, allocatable: capacity };
    const node = Object.keys(capacity).length === 0 ? found : await core.patchNodeStatus({ name, body: { status }, fieldManager }, merge);
    const update = decideNodeUpdate(stateOf(node), wanted);
    if (update === undefined) return true;
    const { labels, annotations, taints } = update;
    const body = {
      metadata: { labels, annotations, ...(taints === undefined ? {} : { resourceVersion: node.metadata?.resourceVersion }) },
      ...(taints === undefined ? {} : { spec: { taints } }),
    };
    await core.patchNode({ name, body, fieldManager }, merge);
    return true;
  } catch (error) {
    if (error instanceof ApiException && error.code === 404) return false;
    throw error;
  }
}

/** Removes conditions from a Node's status. Succeeds if they are gone already. */
export async function forgetConditions(core: Pick<CoreV1Api, 'patchNodeStatus'>, name: string, types: readonly string[]): Promise<void> {
  const body = { status: { conditions: types.map((type) => ({ $patch: 'delete', type })) } };
  await core.patchNodeStatus({ name, body }, setHeaderOptions('Content-Type', PatchStrategy.StrategicMergePatch));
}

/** Returns the Node's labels, annotations and taints. */
export function stateOf({ metadata, spec }: V1Node) {
  return { labels: metadata?.labels ?? {}, annotations: metadata?.annotations ?? {}, taints: spec?.taints ?? [] };
}

export function extendedResourcesOf({ status }: V1Node): ExtendedResources {
  const extended = Object.entries(status?.capacity ?? {}).filter(([name]) => isExtendedResource(name));
  return Object.fromEntries(extended.map(([name, amount]) => [name, parseQuantity(amount) ?? 0]));
}
