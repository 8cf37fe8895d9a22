import { join } from 'node:path';
import { createFence } from '../activities/adopt/fence.ts';
import { createMoveTool } from '../activities/adopt/move-tool.ts';
import { createDirectoryDestination } from '../activities/backup/directory-destination.ts';
import { createInventoryRunner } from '../activities/hosts/inventory-runner.ts';
import { createInventory } from '../activities/hosts/inventory.ts';
import { FinalError } from '../activities/runtime/final-error.ts';
import { createClusterRecords } from '../activities/store/cluster-records.ts';
import { createClusterSecrets } from '../activities/store/cluster-secrets.ts';
import { IDENTITY_KEY, readIdentity } from '../activities/store/store-identity.ts';
import { unlockStore } from '../activities/store/unlock-store.ts';
import { slipwayHome } from '../config/tool-paths.mjs';
import type { MoveTool } from '../domain/move/move.ts';
import { scrub } from '../domain/secrets/scrub.ts';
import { readWorkerConfig } from './config.ts';
import { openValues } from './open-store.ts';

// Child process of the CLI's `slipway move`. It answers one request and exits.
process.once('disconnect', () => process.exit());
process.once('message', ({ name, input }: { readonly name: keyof MoveTool; readonly input: unknown }) => {
  void compose()
    .then((tool) => Reflect.apply(tool[name], tool, [input]))
    .then(
      (value: unknown) => ({ kind: 'answered', value }),
      (error: unknown) => ({
        kind: error instanceof FinalError ? 'refused' : 'failed',
        message: scrub(error instanceof Error ? error.message : String(error)),
      }),
    )
    .then((message) => process.send?.(message, () => process.exit()));
});

async function compose(): Promise<MoveTool> {
  const { store: address, storeKey, backups } = readWorkerConfig(process.env);
  const values = await openValues(address, { create: true });
  const store = { ...values, id: readIdentity(await values.get(IDENTITY_KEY), address.shown).id };
  const box = await unlockStore(store, storeKey);
  const [inventory, records, secrets] = [
    createInventory({ store, box }),
    createClusterRecords(store),
    createClusterSecrets({ store, box }),
  ];
  // The marks on the hosts are enough for a copy of the store, so a bucket is not opened.
  const destination = createDirectoryDestination(backups.kind === 's3' ? { path: join(slipwayHome(), 'backups'), create: true } : backups);
  const fence = createFence({ inventory, runner: createInventoryRunner(inventory), store, records, secrets, destination, now: Date.now });
  return createMoveTool({ inventory, records, fence, store });
}
