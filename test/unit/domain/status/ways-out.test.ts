import { describe, expect, test } from 'vitest';
import { nextForBlocked } from '../../../../domain/status/ways-out.ts';
import type { Evidence } from '../../../../domain/state/evidence.ts';
import { machine } from '../support/clusters.ts';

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
