import { expect, test } from 'vitest';
import { KEY_NAMES } from '../../../../api/rotate-keys.ts';
import { decideKeys, type Fingerprints, type KeyHolder } from '../../../../domain/recovery/newest-keys.ts';

const withCa = (ca: string): Fingerprints => ({ ca, etcdCa: 'etcd', frontProxyCa: 'proxy', serviceAccount: 'tokens', ssh: 'ssh' });
const numbers = (ca: number, secretsKey = 1) => ({ rotateKeys: { ca }, controlPlane: { secretsKey } });
const during = (phase: 'trust' | 'review', changedAt: number): KeyHolder => ({
  backup: phase,
  numbers: numbers(1),
  state: { rotated: {}, rotation: { to: { ca: 1 }, phase } },
  ring: { changedAt, settled: withCa('old'), next: withCa('new'), usesNext: phase === 'review' },
});
const before: KeyHolder = {
  backup: 'before',
  numbers: numbers(0),
  state: { rotated: {} },
  ring: { changedAt: 0, settled: withCa('old'), usesNext: false },
  secretsKey: 'first',
};
const [trusting, gated] = [during('trust', 1), during('review', 2)];
const after: KeyHolder = {
  backup: 'after',
  numbers: numbers(1),
  state: { rotated: { ca: 1 } },
  ring: { changedAt: 3, settled: withCa('new'), usesNext: false },
};
const inStore = ({ backup: _backup, ...holder }: KeyHolder): KeyHolder => holder;
const deleted: KeyHolder = { numbers: numbers(1), state: { rotated: { ca: 1 } } };

type Purpose = Parameters<typeof decideKeys>[0]['purpose'];
const decide = (holders: readonly KeyHolder[], retired: readonly string[], purpose: Purpose = 'in place', isOutdated = false) =>
  decideKeys({ holders, retired: new Set(retired), purpose, isOutdated });

/** Returns the authorities that the cluster trusts afterwards. */
function trusted({ holder: { ring }, fromNext, renewed }: ReturnType<typeof decide>): readonly (string | undefined)[] {
  if (renewed.includes('ca')) return ['made anew'];
  if (fromNext === undefined) return [ring?.settled.ca, ...(ring?.next ? [ring.next.ca] : [])];
  return [(fromNext.includes('ca') ? ring?.next : ring?.settled)?.ca];
}

test.for<readonly [string, readonly KeyHolder[], readonly string[], Purpose, readonly string[], number | undefined]>([
  ['the store has the new key', [inStore(after), before], ['old'], 'new cluster', ['new'], 1],
  ['a newer backup has it, and the store is older', [inStore(before), after, before], ['old'], 'in place', ['new'], 1],
  ['the newest backup is from the gate', [gated, before], [], 'in place', ['new'], 1],
  ['the newest backup is from the gate of an aborted rotation', [gated, before], ['new'], 'in place', ['old'], undefined],
  ['the newest backup is from the first phase of a finished rotation', [trusting], ['old'], 'in place', ['new'], 1],
  ['the newest backup is from the first phase of an open rotation', [trusting], [], 'new cluster', ['old'], undefined],
  ['a second rotation is lost', [gated], ['old', 'new'], 'in place', ['made anew'], 1],
  ['only the list knows of the rotation', [before], ['old'], 'new cluster', ['made anew'], 0],
  ["only the deleted cluster's record knows of it", [deleted, before], [], 'new cluster', ['made anew'], 0],
  ['the store waits at the gate', [inStore(gated), before], [], 'in place', ['old', 'new'], undefined],
  ['a running cluster may wait at the gate', [gated], [], 'adoption', ['old', 'new'], undefined],
  ['a running cluster has passed the gate', [gated], ['old'], 'adoption', ['new'], undefined],
])('no key comes back if %s', ([, holders, retired, purpose, authorities, count]) => {
  const decision = decide(holders, retired, purpose);
  expect([trusted(decision), decision.state?.rotated.ca]).toEqual([authorities, count]);
});

test('all keys are made anew if Machines have keys that nothing explains', () => {
  expect(decide([before], [], 'in place', true)).toMatchObject({
    renewed: KEY_NAMES,
    resetsMachines: true,
    state: { rotation: { to: { ssh: 0 }, phase: 'distrust' } },
  });
});

test('the key for Secrets is the newest, or a new one if that was rotated out too', () => {
  const newer = { ...before, numbers: numbers(0, 10_002), secretsKey: 'second' };
  const keyOf = (retired: readonly string[]) => decide([inStore(before), newer], retired).numbers.controlPlane.secretsKey;
  expect([keyOf(['first']), keyOf(['first', 'second'])]).toEqual([10_002, 1_010_002]);
});
