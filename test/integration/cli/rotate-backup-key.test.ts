import { readFileSync } from 'node:fs';
import { expect, test, vi } from 'vitest';
import { rotateKey } from '../../../cli/backup/keys.ts';
import { listWaitingKeyFiles } from '../../../client/backup/key-folder.ts';
import { localHome } from '../../../client/local/home.ts';
import { scratchOfTest } from '../../scratch.ts';
import { capture } from '../../unit/cli/support/capture.ts';
import { openInventory } from '../hosts/support/open-inventory.ts';
import { inventorySession } from './support/inventory-session.ts';

vi.mock(import('../../../cli/with-temporal.ts'), async (load) => ({
  ...(await load()),
  withTemporal: async (work) => work(inventorySession(await openInventory())),
}));

test('a rotation hands the new key over, together with the older one', async () => {
  vi.stubEnv('SLIPWAY_HOME', scratchOfTest());
  const stderr = capture(process.stderr);
  await rotateKey({ yes: true });
  const [file = ''] = listWaitingKeyFiles(localHome());
  expect(JSON.parse(readFileSync(file, 'utf8'))).toEqual({ keys: [{ keyId: 'second' }, { keyId: 'first' }] });
  expect(stderr.text()).toContain(file);
});
