import { MockActivityEnvironment } from '@temporalio/testing';
import { onTestFinished } from 'vitest';
import { createInventory, type Inventory } from '../../../../activities/hosts/inventory.ts';
import { createInventoryActivities } from '../../../../activities/entry/inventory-activities.ts';
import type { CommandRunner } from '../../../../activities/seams/command-runner.ts';
import { createSshCommandRunner } from '../../../../activities/ssh/command-runner.ts';
import { openFileStore } from '../../../../activities/store/file-store.ts';
import { createSecretBox, type SecretBox } from '../../../../activities/store/secret-box.ts';
import { loadStoreKey } from '../../../../activities/store/store-key.ts';
import type { ReachFinding } from '../../../../domain/hosts/reach-between.ts';
import { temporaryDirectory } from '../../store/temporary-directory.ts';

type Activities = ReturnType<typeof createInventoryActivities>;

export type OpenInventory = {
  readonly inventory: Inventory;
  /** SSH command runner that logs in to hosts with the inventory's keys. */
  readonly runner: CommandRunner;
  readonly box: SecretBox;
  /** Runs `work` with the inventory's activities in a Temporal activity context. */
  readonly run: <T>(work: (activities: Activities) => Promise<T>) => Promise<T>;
  /** Machines whose Nodes were deleted after their hosts had been cleaned. */
  readonly forgotten: readonly string[];
  readonly folder: string;
};

/**
 * Creates an empty host inventory in a real store, with its activities. `reach` lists the connections between hosts to report as blocked.
 */
export async function openInventory(reach: readonly ReachFinding[] = []): Promise<OpenInventory> {
  const folder = await temporaryDirectory();
  const box = createSecretBox(await loadStoreKey(`${folder}/key.json`));
  const inventory = createInventory({ store: await openFileStore(`${folder}/store`), box });
  const runner = createSshCommandRunner({
    keys: {
      clientKey: (_, host) => inventory.loadKey(host),
      hostKey: async (_, host) => (await inventory.find(host)).host.hostKey,
      findJump: async ({ machineUid: host }) => inventory.findJump((await inventory.find(host)).host),
    },
  });
  onTestFinished(() => runner.close());
  const forgotten: string[] = [];
  const activities = createInventoryActivities({
    inventory,
    runner,
    forgetNode: async ({ machine }) => void forgotten.push(machine),
    box,
    now: Date.now,
    testReach: async () => reach,
  });
  return {
    inventory,
    runner,
    box,
    forgotten,
    folder: `${folder}/store`,
    run: (work) => new MockActivityEnvironment().run(() => work(activities)),
  };
}
