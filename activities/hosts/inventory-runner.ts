import type { CommandRunner } from '../seams/command-runner.ts';
import { createSshCommandRunner } from '../ssh/command-runner.ts';
import type { Inventory } from './inventory.ts';

/** Returns a runner that logs in to hosts with the inventory's keys, even after a host has joined a cluster. */
export function createInventoryRunner(inventory: Inventory): CommandRunner {
  return createSshCommandRunner({
    keys: {
      clientKey: (_inventory, host) => inventory.loadKey(host),
      hostKey: async (_inventory, host) => (await inventory.find(host)).host.hostKey,
      findJump: async ({ machineUid: host }) => inventory.findJump((await inventory.find(host)).host),
    },
  });
}
