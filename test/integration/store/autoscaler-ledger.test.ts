import { gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { cores } from '../../../api/quantity.ts';
import { createLedger } from '../../../activities/autoscaler/ledger.ts';
import { openFileStore } from '../../../activities/store/file-store.ts';
import { clusterKey } from '../../../activities/store/store-keys.ts';
import { DEFAULT_SETTINGS } from '../../../domain/autoscaler/settings.ts';
import { scratchOfTest } from '../../scratch.ts';
import { input } from '../../unit/domain/autoscaler/support/inputs.ts';

test('the stored input of an autoscaler decision keeps a configured limit of 320 cores when it is loaded', async () => {
  const ledger = createLedger(await openFileStore(scratchOfTest()));
  const stored = input({ settings: { coresTotal: { min: cores(0), max: cores(320) } } });
  expect(await ledger.load('uid-1', await ledger.add('uid-1', stored))).toEqual(stored);
});

test("the stored input of an autoscaler decision with an older release's default core limit (320,000) is loaded as having no core limit", async () => {
  const store = await openFileStore(scratchOfTest());
  const older = { ...input({}), settings: { ...DEFAULT_SETTINGS, coresTotal: { min: 0, max: 320_000 } } };
  await store.put(clusterKey('uid-1', 'autoscaler', 'then.input.json.gz'), gzipSync(JSON.stringify(older)));
  expect(await createLedger(store).load('uid-1', 'then')).toEqual(input({}));
});

const withPod = (fields: string) => ({ ...input({}), classes: [{ namespace: 'shop', labels: {}, requests: {}, ...JSON.parse(fields) }] });

test('no value in a Pod keeps a decision from being stored, because the autoscaler would then not act', async () => {
  const ledger = createLedger(await openFileStore(scratchOfTest()));
  const known = withPod('{ "tolerations": [{ "key": "level", "operator": "Gt", "value": "2" }] }');
  expect(await ledger.load('uid-1', await ledger.add('uid-1', known))).toEqual(known);
  expect(await ledger.load('uid-1', await ledger.add('uid-1', withPod('{ "priority": "high" }')))).toBeUndefined();
});
