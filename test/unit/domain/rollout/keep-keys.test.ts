import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { DesiredCluster } from '../../../../api/desired-cluster.ts';
import { type RotateKeys, seedOf } from '../../../../api/rotate-keys.ts';
import { goBack } from '../../../../domain/recovery/go-back.ts';
import { resume } from '../../../../domain/commands/resume.ts';
import { settleSafeguards } from '../../../../domain/commands/settle-safeguards.ts';
import { undo } from '../../../../domain/commands/undo.ts';
import { restoredSpecification } from '../../../../domain/recovery/restorable.ts';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import { atRest } from '../support/at-rest.ts';
import { accepted, desired, now } from '../support/clusters.ts';
import { actor, applying } from '../support/commands.ts';
import { inPhase } from '../support/newest-operation.ts';

const manifest = (secretsKey: number, rotateKeys?: RotateKeys): DesiredCluster => ({
  ...desired(),
  ...(rotateKeys && { rotateKeys }),
  controlPlane: { ...desired().controlPlane, secretsKey },
});
const first = settleSafeguards(desired());
const keyOf = ({ controlPlane }: DesiredCluster): number => controlPlane.secretsKey ?? 0;
const abort = (state: ClusterState) => resume(inPhase(state, 'Blocked'), { how: 'abort', actor }, now);

test.for([manifest(2), manifest(1, { secrets: 1 }), manifest(1, { all: 1 })])(
  'the new key for Secrets outlasts an abort, an undo and a recovery (case %#)',
  (wanted) => {
    const rotating = accepted(applying(atRest(first), wanted));
    const backup = { id: 'old', createdAt: now, kubernetesVersion: first.controlPlane.version, desired: first };
    const after = [
      accepted(abort(rotating)).desired,
      accepted(undo(rotating, { target: { revision: 1, desired: first }, actor }, now)).desired,
      restoredSpecification(rotating.desired, backup),
    ];
    expect(after.map(keyOf).map(seedOf)).toEqual([1, 1, 1]);
  },
);

test('each key for Secrets has a seed of its own, whatever is applied or taken back', async () => {
  const move = fc.record({ number: fc.nat(3), secrets: fc.nat(2), backTo: fc.option(fc.nat()) });
  await fc.assert(
    fc.property(fc.array(move, { maxLength: 20 }), (moves) => {
      const history = [first];
      for (const { number, secrets, backTo } of moves) {
        const current = history.at(-1) ?? first;
        const earlier = backTo === null ? undefined : history[backTo % history.length];
        const next = earlier ? goBack(earlier, current) : settleSafeguards(manifest(number, { secrets }), current);
        const seeds = history.filter(keyOf).map(keyOf).map(seedOf);
        expect([0, keyOf(current)].includes(keyOf(next)) || seedOf(keyOf(next)) > Math.max(...seeds)).toBe(true);
        history.push(next);
      }
    }),
  );
});

test('a key that an earlier release has derived from the first seed stays while its manifest is applied again', () => {
  const older = { ...first, controlPlane: { ...first.controlPlane, secretsKey: 3 } };
  expect(settleSafeguards(manifest(3), older)).toEqual(older);
});

test('an abort takes a rotation back until it distrusts the old keys, and then only the other changes', () => {
  const inRotation = (wanted: DesiredCluster, isFinal: boolean): ClusterState => ({
    ...accepted(applying(atRest(first), { ...wanted, rotateKeys: { ca: 1 } })),
    keys: { rotated: {}, rotation: { to: { ca: 1 }, phase: 'distrust', ...(isFinal && { isFinal }) } },
  });
  expect(accepted(abort(inRotation(desired(), false))).desired).toEqual(first);
  expect(abort(inRotation(desired(), true))).toMatchObject({ reasons: [expect.stringContaining('cannot be undone')] });
  expect(accepted(abort(inRotation(desired(3, 5), true))).desired).toEqual({ ...first, rotateKeys: { ca: 1 } });
});
