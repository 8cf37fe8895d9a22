import { describe, expect, test } from 'vitest';
import { cancel } from '../../../../domain/commands/cancel.ts';
import { withDesired } from '../../../../domain/commands/change-cluster.ts';
import { resume } from '../../../../domain/commands/resume.ts';
import { startOperation } from '../../../../domain/state/accept-command.ts';
import { followsSpecification, operationVerbs } from '../../../../domain/state/operation-kinds.ts';
import { mayBeCancelled } from '../../../../domain/state/operation.ts';
import { withOperation } from '../../../../domain/state/update-state.ts';
import { nextForBlocked, nextForCancelled, waysOutOf } from '../../../../domain/status/ways-out.ts';
import type { Evidence } from '../../../../domain/state/evidence.ts';
import { atRest } from '../support/at-rest.ts';
import { desired, machine, now } from '../support/clusters.ts';
import { actor } from '../support/commands.ts';
import { newestOperation } from '../support/newest-operation.ts';

const stoppedAt = (phase: string, step = 'cluster/demo/machine/w-1/remove'): Evidence => ({
  at: `step: ${phase}`,
  step,
  phase,
  error: 'SomeError',
  message: 'no',
  attempts: 1,
});

describe('suggested commands for a Blocked operation', () => {
  test('Slipway suggests --skip for a Blocked operation only if the phase that failed can be skipped', () => {
    expect(nextForBlocked('demo', { verb: 'replace', evidence: stoppedAt('drain') })).toEqual([
      'slipway resume cluster demo --retry   (tries again from where it stopped)',
      'slipway resume cluster demo --skip   (skips the phase: drain)',
      'slipway resume cluster demo --abort   (restores the earlier specification)',
    ]);
    expect(
      nextForBlocked('demo', { verb: 'apply', evidence: stoppedAt('add-ons rolled out', 'cluster/demo/upgrade-addons') }).join('\n'),
    ).toContain('--skip');
    expect(nextForBlocked('demo', { verb: 'scale', evidence: stoppedAt('kubeadm join: etcd member') }).join('\n')).not.toContain('--skip');
    expect(nextForBlocked('demo', { verb: 'scale' }).join('\n')).not.toContain('--skip');
  });

  test('the advice for a Blocked operation says which removals an abort cancels and which ones it completes', () => {
    const [back, tooFar] = [machine('w-1', 'Deleting'), machine('w-2', 'Deleting')];
    expect(nextForBlocked('demo', { verb: 'scale' }, { removals: { back: [back], running: [], tooFar: [tooFar] } }).at(-1)).toBe(
      'slipway resume cluster demo --abort   (restores the earlier specification; the removal of w-1 is cancelled; the removal of w-2 can no longer be cancelled)',
    );
  });

  test('Slipway does not suggest --abort for a Blocked operation if there is no earlier state to restore', () => {
    expect(nextForBlocked('demo', { verb: 'delete' })).toHaveLength(1);
    expect(nextForBlocked('demo', { verb: 'create' }).join('\n')).toContain('slipway delete cluster demo');
  });

  test('the advice for a Blocked operation says that a wait for a free host ends by itself, but a step on a host needs a person', () => {
    const evidence = {
      at: 'cluster/demo: allocating addresses and ports',
      error: 'NoHostError',
      message: 'of 1 host 1 is in use',
      attempts: 1,
    };
    expect(nextForBlocked('demo', { verb: 'scale', evidence })[0]).toBe(
      'slipway host list   (the operation continues by itself once a host is free)',
    );
    expect(nextForBlocked('demo', { verb: 'scale', evidence: { ...evidence, step: 'cluster/demo/infrastructure' } }).join()).not.toContain(
      'by itself',
    );
  });
});

describe.each(operationVerbs)('the advice for a stopped %s', (verb) => {
  const scope = followsSpecification({ verb }) ? {} : { scope: [] };
  const started = startOperation(withDesired(atRest(desired()), desired(1, 2)), { verb, actor, onFailure: 'block', now, ...scope });
  const hows = ['retry', 'skip', 'abort'] as const;

  test.for([
    ['Blocked', 'drain'],
    ['Blocked', 'etcd member'],
    ['Cancelled', 'drain'],
  ] as const)('names no flag that is refused, when it is %s at %s', ([phase, at]) => {
    const operation = { ...newestOperation(started), phase, evidence: stoppedAt(at) };
    const state = withOperation(started, operation);
    const answers = hows.map((how) => ({ how, answer: resume(state, { how, actor, operationId: operation.id }, now) }));
    const advice = phase === 'Blocked' ? waysOutOf(state, operation) : nextForCancelled(state, operation);
    const said = [...advice, ...answers.flatMap(({ answer }) => (answer.action === 'refuse' ? answer.reasons : []))].join('\n');
    expect(advice).not.toEqual([]);
    expect(answers.filter(({ how, answer }) => answer.action === 'refuse' && said.includes(`--${how}`))).toEqual([]);
  });

  test('names a cancel only if that is accepted', () => {
    const { id } = newestOperation(started);
    expect(mayBeCancelled(id)).toBe(cancel(started, { operationId: id, actor }, now).action === 'accept');
  });
});
