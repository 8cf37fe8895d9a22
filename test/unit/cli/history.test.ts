import pc from 'picocolors';
import { describe, expect, it, test } from 'vitest';
import { assembleHistory } from '../../../cli/history/assemble-history.ts';
import { renderHistory, renderWarnings } from '../../../cli/render/history.ts';
import { viewHistory } from '../../../cli/views/history-view.ts';
import type { JournalEntry } from '../../../domain/journal/journal.ts';
import type { PhaseRecord } from '../../../domain/state/step.ts';
import { at, creatingState, sampleOperation, sampleState, sampleStep } from './support/sample-cluster.ts';
import { sampleHistory } from './support/sample-history.ts';

const colors = pc.createColors(false);

describe('the table of slipway history', () => {
  it.each([false, true])('the history table matches its golden file (-o wide: %s)', async (wide) => {
    await expect(renderHistory(sampleHistory(), { wide, colors })).toMatchFileSnapshot(
      `../../golden/cli/history${wide ? '-wide' : ''}.txt`,
    );
  });

  it('slipway history shows control characters in a reason as text', () => {
    const [command] = sampleHistory().items;
    if (command === undefined) throw new Error('the sample is empty');
    const hostile = {
      ...command,
      actor: 'eve\u001b]0;owned\u0007',
      reason: '\u001b[2Jgone\r\nnext \u202ellun',
      evidence: '\u001b[31mred\nmore',
    };
    const text = renderHistory({ ...sampleHistory(), items: [hostile] }, { wide: true, colors });
    expect(text).toContain('\\u{1b}[2Jgone next \\u{202e}llun');
    expect(text).toContain('eve\\u{1b}]0;owned\\u{7}');
    expect(text.replaceAll('\n', '')).not.toMatch(/\p{Cc}/u);
  });
});

test("slipway history shows a step's warnings in full, also in JSON", () => {
  const warnings = ['long '.repeat(99).trim()];
  const items = sampleHistory()
    .items.slice(0, 1)
    .map((item) => ({ ...item, phases: [{ name: 'a', startedAt: at(1), warnings }] }));
  const history = { ...sampleHistory(), items };
  expect(renderWarnings(history, colors)).toEqual([`! demo-create-1: ${warnings.join('')}`]);
  expect(viewHistory(history)).toMatchObject({ items: [{ warnings }] });
});

describe('slipway history as structured output', () => {
  it('the JSON output of slipway history has stable keys, ISO times and null for unknown values', async () => {
    await expect(`${JSON.stringify(viewHistory(sampleHistory()), undefined, 2)}\n`).toMatchFileSnapshot('../../golden/cli/history.json');
  });
});

const accepted: JournalEntry = {
  id: 'demo-create-1/accepted',
  at: at(0),
  kind: 'command',
  operation: 'demo-create-1',
  actor: 'ada@laptop',
  subject: 'cluster/demo',
  action: 'create',
  reason: 'why not',
  startedAt: at(0),
  outcome: 'accepted',
};
const ended: JournalEntry = { ...accepted, id: 'demo-create-1/ended', at: at(9), endedAt: at(9), outcome: 'done' };
const step: JournalEntry = {
  id: 'demo-create-1/cluster/demo/infrastructure/1',
  at: at(3),
  kind: 'step',
  operation: 'demo-create-1',
  subject: 'cluster/demo/infrastructure',
  action: 'EnsureInfrastructure',
  reason: 'first',
  startedAt: at(1),
  endedAt: at(3),
  attempts: 2,
  outcome: 'done',
};

describe("assembling a cluster's history from its journal", () => {
  test("in the history, a command's start and end become one entry, and its steps show the user who gave the command", () => {
    const items = assembleHistory({ name: 'demo', journal: [accepted, step, ended] });
    expect(items.map(({ id, actor, outcome, startedAt, endedAt }) => ({ id, actor, outcome, startedAt, endedAt }))).toEqual([
      { id: 'demo-create-1', actor: 'ada@laptop', outcome: 'done', startedAt: at(0), endedAt: at(9) },
      { id: step.id, actor: 'ada@laptop', outcome: 'done', startedAt: at(1), endedAt: at(3) },
    ]);
    expect(items[1]).toMatchObject({ subject: 'infrastructure', attempts: 2, phases: [] });
  });

  test.each([
    ['from its end entry alone if its start is on an earlier page of the journal', [ended], ['done']],
    ['without an end entry as accepted', [accepted], ['accepted']],
  ])('the history shows a command %s', (_, journal, outcomes) => {
    const items = assembleHistory({ name: 'demo', journal });
    expect(items.map(({ outcome }) => outcome)).toEqual(outcomes);
    expect(items[0]).toMatchObject({ startedAt: at(0), reason: 'why not', actor: 'ada@laptop' });
  });

  test('in the history, a step shows no user if its command is on an earlier page of the journal', () => {
    expect(assembleHistory({ name: 'demo', journal: [step] })[0]).not.toHaveProperty('actor');
  });

  test('in the history, running steps are listed with their current activity and number of attempts', () => {
    const init = 'cluster/demo/machine/demo-control-plane-x2f9k/init';
    const activities = [{ name: 'runKubeadm', attempt: 2 }];
    const phases: readonly PhaseRecord[] = [{ name: 'kubeadm init', startedAt: at(5) }];
    const items = assembleHistory({
      name: 'demo',
      journal: [accepted],
      live: { state: creatingState(), steps: { [init]: { phases, activities } }, at: at(12) },
    });
    expect(items.map(({ subject, outcome }) => `${subject} ${outcome}`)).toEqual([
      'cluster/demo running',
      'infrastructure done',
      'demo-md-0-bbbbb running',
      'demo-control-plane-x2f9k running',
    ]);
    expect(items.at(-1)).toMatchObject({ attempts: 2, phases, actor: 'ada@laptop' });
  });

  test('in the history, a Blocked operation has the outcome blocked, and its error', () => {
    const evidence = { at: 'cluster/demo/infrastructure', error: 'Error', message: 'no subnet', attempts: 1 };
    const state = sampleState({ operations: [sampleOperation({ phase: 'Blocked', evidence })] });
    const [command] = assembleHistory({ name: 'demo', journal: [], live: { state, steps: {}, at: at(5) } });
    expect(command).toMatchObject({ outcome: 'blocked', evidence: 'no subnet' });
  });

  test('the history shows only one operation if its ID was given', () => {
    const state = sampleState({
      operations: [sampleOperation(), sampleOperation({ id: 'demo-delete-2', verb: 'delete', startedAt: at(50) })],
      steps: [sampleStep({ id: 'cluster/demo/delete', kind: 'DeleteCluster', operation: 'demo-delete-2', startedAt: at(51) })],
    });
    const items = assembleHistory({ name: 'demo', journal: [], live: { state, steps: {}, at: at(60) }, operation: 'demo-delete-2' });
    expect(items.map(({ subject, action }) => `${subject} ${action}`)).toEqual(['cluster/demo delete', 'cluster/demo DeleteCluster']);
  });

  /** Returns a journal entry for something that a second user, bob, does to the sample create operation. */
  const byBob = (id: string, facts: Partial<JournalEntry>): JournalEntry => ({
    ...accepted,
    id: `demo-create-1/${id}`,
    at: at(5),
    startedAt: at(5),
    actor: 'bob@desk',
    ...facts,
  });

  test.each([
    ['a decision about a Blocked operation', byBob('decision-1', { action: 'resume --skip', reason: 'that Pod may die' })],
    ['a pause of a rollout', byBob('word-1', { subject: 'machinedeployment/demo-md-0', action: 'rollout pause', reason: 'it is Friday' })],
  ])('in the history, %s is an entry of its own, with its reason', (_, entry) => {
    expect(assembleHistory({ name: 'demo', journal: [accepted, entry, ended] })).toMatchObject([
      { id: 'demo-create-1', action: 'create', actor: 'ada@laptop', reason: 'why not', outcome: 'done' },
      { id: entry.id, action: entry.action, actor: 'bob@desk', reason: entry.reason, outcome: 'accepted' },
    ]);
  });

  test('the history shows who cancelled an operation as well as who began it', () => {
    const cancel = byBob('cancel', { action: 'cancel', reason: 'no' });
    const items = assembleHistory({ name: 'demo', journal: [accepted, step, cancel, { ...ended, outcome: 'cancelled' }] });
    expect(items.map(({ action, actor, outcome }) => `${action} ${actor ?? '-'} ${outcome}`)).toEqual([
      'create ada@laptop cancelled',
      'EnsureInfrastructure ada@laptop done',
      'cancel bob@desk accepted',
    ]);
  });
});
