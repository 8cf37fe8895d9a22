import { expect, test } from 'vitest';
import { desiredCluster } from '../../../stored/schemas/specification.ts';
import { isEverywhere, listFields } from '../api/support/field-examples.ts';
import { clusterOf } from '../api/support/parse-good.ts';

test('the specification of a manifest with any supported field passes its stored schema', () => {
  const fields = listFields('honoured').filter(isEverywhere);
  const issues = fields.flatMap((field) => desiredCluster.safeParse(clusterOf(field)).error?.issues ?? []);
  expect(fields.length).toBeGreaterThan(100);
  expect(issues).toEqual([]);
});
