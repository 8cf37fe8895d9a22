import { expect, test } from 'vitest';
import { remediate, type RemediateRequest } from '../../../../domain/commands/remediate.ts';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import { wholeCluster } from '../rollout/support/rolling.ts';
import { accepted, now, withMachine } from '../support/clusters.ts';
import { actor } from '../support/commands.ts';

const atRest = wholeCluster();
const request = { machine: 'w-1', actor };

test.each<[string, ClusterState, Partial<RemediateRequest>, object]>([
  ['restarts a healthy Machine', atRest, {}, { answer: { result: 'started' }, reasons: ['restart of Machine w-1'] }],
  ['begins with the action that is given', atRest, { action: 'reprovision' }, { reasons: ['reprovision of Machine w-1'] }],
  ['follows a remediation that is running', accepted(remediate(atRest, request, now)), {}, { answer: { result: 'attached' } }],
  ['is refused for an unknown Machine', atRest, { machine: 'w-9' }, { refusal: 'NotFound' }],
  ['is refused for a Machine that is being removed', withMachine(atRest, 'w-1', { phase: 'Deleting' }), {}, { refusal: 'Conflict' }],
  ['is refused while the cluster is paused', { ...atRest, paused: { actor, at: now } }, {}, { refusal: 'Conflict' }],
])('"slipway remediate" %s', (_rule, state, more, expected) => {
  expect(remediate(state, { ...request, ...more }, now)).toMatchObject(expected);
});
