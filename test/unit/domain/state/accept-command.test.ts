import { expect, test } from 'vitest';
import { startOperation } from '../../../../domain/state/accept-command.ts';
import { acceptedCluster, now } from '../support/clusters.ts';

test.each([
  { from: 'Failed', verb: 'create', to: 'Provisioning' },
  { from: 'Provisioning', verb: 'create', to: 'Provisioning' },
  { from: 'Failed', verb: 'delete', to: 'Deleting' },
] as const)('a cluster in the phase $from is in the phase $to after a $verb has begun', ({ from, verb, to }) => {
  const state = { ...acceptedCluster(), phase: from };
  expect(startOperation(state, { verb, actor: 'ada@laptop', onFailure: 'block', now }).phase).toBe(to);
});
