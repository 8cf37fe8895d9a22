import { expect, test } from 'vitest';
import { running as cluster } from '../recovery/recoveries.ts';
import { accepted, now } from '../support/clusters.ts';
import { applying } from '../support/commands.ts';
import { happen, running, settle } from '../support/lifecycle.ts';
import { mapOwners } from '../../../../domain/state/owner.ts';
import { versionToRehearse } from '../../../../domain/rollout/rehearsal.ts';

const whole = cluster(1, 1);
const at = (version: string) => mapOwners(whole.desired, (wanted) => ({ ...wanted, version }));

test.for([
  ['v1.34.9', undefined],
  ['v1.35.1', 'v1.35.1'],
  ['v1.37.3', expect.stringMatching(/^v1\.35\./)],
] as const)('an upgrade from v1.34 to %s rehearses the next minor version, if there is one', ([version, expected]) => {
  expect(versionToRehearse({ ...whole, desired: at(version) })).toEqual(expected);
});

test('a manifest that corrects only the control plane takes over the whole Blocked upgrade', () => {
  const next = at('v1.35.12');
  const blocked = settle(happen(settle(accepted(applying(whole, next)), now), { kind: 'blocked', pick: 0 }, now), now);
  expect(blocked.operations.at(-1)?.phase).toBe('Blocked');
  const corrected = settle(accepted(applying(blocked, { ...next, controlPlane: { ...next.controlPlane, version: 'v1.35.13' } })), now);
  expect(corrected.operations.slice(-2).map(({ phase }) => phase)).toEqual(['Superseded', 'Running']);
  expect(running(corrected).map(({ kind }) => kind)).toEqual(['TakeBackup']);
});
