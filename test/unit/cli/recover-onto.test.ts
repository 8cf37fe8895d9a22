import { describe, expect, test } from 'vitest';
import { DeletedClusterError } from '../../../client/errors.ts';
import { adviseNewCluster } from '../../../cli/recover/recover-cluster.ts';
import { sourceOf } from '../../../cli/recover/recover-onto.ts';

const [one, other] = ['20261121-144055-x7k2p9', '20261121-150000-x7k2p9'];

describe('slipway recover --from', () => {
  test.for<readonly [string, Parameters<typeof sourceOf>[0], ReturnType<typeof sourceOf>]>([
    ["with cluster/NAME takes that cluster's newest backup", { from: 'old' }, { from: 'old' }],
    ['with cluster/NAME and --backup newest takes the newest backup too', { from: 'old', backup: 'newest' }, { from: 'old' }],
    ['with cluster/NAME and --backup takes that backup', { from: 'old', backup: one }, { from: 'old', id: one }],
    ["accepts a backup's ID from any cluster", { from: one }, { id: one }],
    ['accepts the same backup in --from and --backup', { from: one, backup: one }, { id: one }],
  ])('recover --from %s', ([, flags, source]) => {
    expect(sourceOf(flags)).toEqual(source);
  });

  test('slipway recover refuses flags that name two different backups', () => {
    expect(() => sourceOf({ from: one, backup: other })).toThrow(expect.objectContaining({ name: 'UsageError' }));
  });
});

test('the error for recovering a deleted cluster suggests a recovery under a new name, not the same command again', () => {
  const refused = new DeletedClusterError({ what: 'was deleted here, for good', next: ['run the same command again'] });
  expect(adviseNewCluster(one, refused)).toMatchObject({
    kind: 'conflict',
    facts: { next: [expect.stringContaining(`slipway recover cluster/NEW --from ${one}`)] },
  });
});
