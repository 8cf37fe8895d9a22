import { describe, expect, test } from 'vitest';
import { annotate, type AnnotationChange } from '../../../../domain/commands/annotate.ts';
import { isToGoFirst } from '../../../../domain/state/machine-annotations.ts';
import { journalOf } from '../../../../domain/journal/journal.ts';
import { resultOf } from '../../../../domain/commands/command.ts';
import { accepted, clusterWith, machine, now } from '../support/clusters.ts';

const mark = 'cluster.x-k8s.io/delete-machine';
const said = { actor: 'ada@laptop', reason: 'its disk is slow' };
const plain = clusterWith([machine('cp-1', 'Running'), machine('w-1', 'Running')]);
const marked = clusterWith([machine('cp-1', 'Running'), machine('w-1', 'Running', { annotations: { [mark]: 'yes' } })]);
const change = (facts: Partial<AnnotationChange>): AnnotationChange => ({ machine: 'w-1', set: {}, remove: [], ...facts });
const decide = (state: typeof plain, wanted: AnnotationChange) => annotate(state, { ...wanted, ...said }, now);
const ofWorker = (state: typeof plain) => state.machines.find(({ name }) => name === 'w-1');

describe('annotations of a Machine', () => {
  test.each([
    ['a new annotation is set', plain, change({ set: { [mark]: 'yes' } }), 'changed'],
    ['an annotation with an empty value is set', plain, change({ set: { [mark]: '' } }), 'changed'],
    ['setting the same value again changes nothing', marked, change({ set: { [mark]: 'yes' } }), 'unchanged'],
    ['another value replaces the old one', marked, change({ set: { [mark]: 'soon' } }), 'changed'],
    ['an annotation can be removed', marked, change({ remove: [mark] }), 'changed'],
    ['removing an annotation that is not set changes nothing', plain, change({ remove: [mark] }), 'unchanged'],
  ] as const)('when a Machine is annotated, %s', (_name, state, wanted, result) => {
    expect(resultOf(decide(state, wanted))).toBe(result);
  });

  test.each([
    ['for an unknown Machine', change({ machine: 'w-9', set: { [mark]: '' } }), 'NotFound', /no Machine w-9/],
    [
      'that Slipway does not read',
      change({ set: { 'example.com/x': 'yes' } }),
      'Invalid',
      /"example.com\/x" is not known; known are: cluster.x-k8s.io\/delete-machine/,
    ],
    ['that Slipway does not read, even to remove it', change({ remove: ['example.com/x'] }), 'Invalid', /not known/],
    ['that is both set and removed', change({ set: { [mark]: '' }, remove: [mark] }), 'Invalid', /at once/],
    ['whose value has several lines', change({ set: { [mark]: 'a\nb' } }), 'Invalid', /one line of at most 256/],
    ['whose value is too long', change({ set: { [mark]: 'x'.repeat(257) } }), 'Invalid', /one line of at most 256/],
  ] as const)('refuses an annotation %s', (_name, wanted, refusal, reason) => {
    const decision = decide(plain, wanted);
    expect(decision).toMatchObject({ action: 'refuse', refusal });
    expect(decision.reasons.join()).toMatch(reason);
  });

  test('annotations are stored on the Machine, and removing the last one restores the original record', () => {
    const written = accepted(decide(plain, change({ set: { [mark]: 'yes' } })));
    expect(ofWorker(written)).toEqual(ofWorker(marked));
    expect(written.machines.map(isToGoFirst)).toEqual([false, true]);
    const off = accepted(decide(written, change({ remove: [mark] })));
    expect(off.machines).toEqual(plain.machines);
    expect(journalOf(off).slice(-2)).toMatchObject([
      { subject: 'w-1', action: `annotate ${mark}`, actor: 'ada@laptop', reason: 'its disk is slow' },
      { subject: 'w-1', action: `annotate ${mark}-` },
    ]);
  });
});
