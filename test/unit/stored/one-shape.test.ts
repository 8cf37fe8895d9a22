import { expect, test } from 'vitest';
import { migrateRequest, migrateSimple, migrateWorkflowInput } from '../../../stored/migrate.ts';
import { oneShape } from '../../../stored/migrations/003-one-shape.ts';
import type { Json } from '../../../stored/migrations/migration.ts';
import { wholeCluster } from '../domain/rollout/support/rolling.ts';

const desired = { controlPlane: { name: 'both' }, machineDeployments: [{ name: 'both' }, { name: 'pool' }] };
const gateReason = 'slipway approve cluster/demo --gate after-canary --reason …';
const restart = { at: 1, endedAt: 2 };

test.each<readonly [string, Json, Json]>([
  ['`troubles` become `failures`', { troubles: [{ chore: 'plan' }], focus: 'pool' }, { failures: [{ chore: 'plan' }] }],
  ['missing Nodes are no drift', { health: { lost: [], drift: [{ part: 'missing nodes' }] } }, { health: { lost: [] } }],
  [
    'a pause without a role holds each owner of its name',
    { rollouts: { paused: [{ owner: 'both' }, { owner: 'gone' }, { owner: 'pool', role: 'worker' }] } },
    {
      rollouts: {
        paused: [
          { owner: 'both', role: 'control-plane' },
          { owner: 'both', role: 'worker' },
          { owner: 'pool', role: 'worker' },
        ],
      },
    },
  ],
  [
    'the steps of a confirmed plan are no texts',
    { operations: [{ plan: { lanes: { both: ['UploadConfig'], pool: ['RemoveMachine v1/a → none'] } } }] },
    {
      operations: [
        {
          plan: {
            lanes: {
              'kubeadmcontrolplane/both': [{ kind: 'UploadConfig', change: '' }],
              'machinedeployment/pool': [{ kind: 'RemoveMachine', change: 'v1/a → none' }],
            },
          },
        },
      ],
    },
  ],
  [
    'an operation without a scope supersedes the unfinished one before it',
    {
      operations: [
        { id: 'a', phase: 'Succeeded' },
        { id: 'b', phase: 'Cancelled' },
        { id: 'c', phase: 'Blocked' },
        { id: 'd', scope: [] },
      ],
    },
    {
      operations: [
        { id: 'a', phase: 'Succeeded' },
        { id: 'b', phase: 'Cancelled', supersededBy: 'c' },
        { id: 'c', phase: 'Blocked' },
        { id: 'd', scope: [] },
      ],
    },
  ],
  [
    'a wait gets its cause, or is dropped from its step',
    { holdUps: [{ reasons: [gateReason] }], steps: [{ id: 's', longWait: { phase: 'drain' } }] },
    { holdUps: [{ reasons: [gateReason], cause: { type: 'gate', gate: 'after-canary' } }], steps: [{ id: 's' }] },
  ],
  [
    'a remediation gets a phase, and calls its rungs actions',
    { remediations: [{ tried: [{ rung: 'restart', ...restart }] }, { tried: [{ rung: 'breakfix' }] }, { tried: [], outcome: 'Replaced' }] },
    {
      remediations: [
        { phase: 'Waiting', tried: [{ action: 'restart', ...restart }] },
        { phase: 'Replacing', tried: [{ action: 'breakfix' }] },
        { phase: 'Replaced', tried: [] },
      ],
    },
  ],
  [
    'alerts, notices and patch schedules get their present fields',
    { alerts: [{ since: 1 }, { since: 1, heardAt: 2 }], notices: [{}], patchSchedule: { cron: '0 * * * *', nextAt: 1 } },
    {
      alerts: [
        { since: 1, heardAt: 1 },
        { since: 1, heardAt: 2 },
      ],
      notices: [{ next: [] }],
      patchSchedule: { cron: '0 * * * *' },
    },
  ],
])('in a state of 0.4.0 or earlier, %s', (_rule, before, after) => {
  expect(oneShape.cluster?.({ desired, ...before }, [])).toEqual({ desired, ...after });
});

test('an ordered OpenStack server gets its provider ID, also in an order that has an envelope', () => {
  const ordered = { cluster: 'demo', machineId: 'm-1' };
  expect(migrateSimple('host', { pool: 'demo-openstack', ordered }, 2)).toMatchObject({ ordered: { providerID: 'openstack:///m-1' } });
  expect(migrateSimple('host', { pool: 'other', ordered }, 2)).toEqual({ pool: 'other', ordered });
  const value = { pool: 'demo-openstack', cluster: { name: 'demo' }, machine: { id: 'm-1' } };
  expect(migrateSimple('order', { value }, 2)).toEqual({ ...value, machine: { id: 'm-1', providerID: 'openstack:///m-1' } });
});

test('a command that was never saved, and the input of a workflow that starts again, are migrated too', () => {
  expect(migrateRequest({ machine: 'w-1', rung: 'breakfix' }, 'remediate', 2)).toEqual({ machine: 'w-1', action: 'breakfix' });
  const specification = { ...wholeCluster(1, 1).desired, remediation: { rules: [{ signal: 'NodeGone', rung: 'ignore' }] } };
  expect(migrateWorkflowInput({ checked: { backup: { desired: specification } } }, 'recoverOntoNew', 2)).toMatchObject({
    checked: { backup: { desired: { remediation: { rules: [{ signal: 'NodeGone', action: 'ignore' }] } } } },
  });
});
