import { expect, test } from 'vitest';
import { isOneActivity } from '../../../../domain/plan/one-activity.ts';
import { clusterWith, machine, step as stepOf } from '../support/clusters.ts';

const cluster = clusterWith([machine('cp-1', 'Running'), machine('w-1')]);
const [controlPlane = machine('cp-1'), worker = machine('w-1')] = cluster.machines;
const provision = { kind: 'ProvisionMachine', machine: 'w-1', reasons: [] } as const;
const addons = { kind: 'InstallAddons', reasons: [] } as const;
const set = { name: 'extras', strategy: 'ApplyOnce', resources: [] } as const;

test.each([
  ['the infrastructure', cluster, { kind: 'EnsureInfrastructure', reasons: [] } as const, true],
  ['an ordinary Machine', cluster, provision, true],
  [
    'a step that was Blocked, which needs its own workflow to wait',
    { ...cluster, steps: [stepOf('ProvisionMachine', { machine: 'w-1', state: 'Blocked' })] },
    provision,
    false,
  ],
  [
    'a Machine with preloaded images',
    { ...cluster, machines: [controlPlane, { ...worker, infrastructure: { extraMounts: [], preLoadImages: ['web:1'] } }] },
    provision,
    false,
  ],
  [
    'a Machine of another version than the control plane, which needs add-on images copied',
    { ...cluster, machines: [{ ...controlPlane, version: 'v1.33.13' }, worker] },
    provision,
    false,
  ],
  ['the network add-on', cluster, addons, true],
  ['add-ons with a ClusterResourceSet', { ...cluster, desired: { ...cluster.desired, resourceSets: [set] } }, addons, false],
  ['a join', cluster, { kind: 'JoinWorker', machine: 'w-1', reasons: [] } as const, false],
])('decides whether a step is short enough for a single activity: %s', (_what, state, step, isOne) => {
  expect(isOneActivity(state, step)).toBe(isOne);
});
