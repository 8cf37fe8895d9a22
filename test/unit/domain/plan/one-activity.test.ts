import { expect, test } from 'vitest';
import { onHosts } from '../lost-host/samples.ts';
import { isOneActivity } from '../../../../domain/plan/one-activity.ts';
import { clusterWith, machine, step as stepOf } from '../support/clusters.ts';

const cluster = clusterWith([machine('cp-1', 'Running'), machine('w-1')]);
const [controlPlane = machine('cp-1'), worker = machine('w-1')] = cluster.machines;
const provision = { kind: 'ProvisionMachine', machine: 'w-1', reasons: [] } as const;
const addons = { kind: 'InstallAddons', reasons: [] } as const;
const set = { name: 'extras', strategy: 'ApplyOnce', resources: [] } as const;

test.each([
  ['creates the infrastructure runs as a single activity', cluster, { kind: 'EnsureInfrastructure', reasons: [] } as const, true],
  ['provisions an ordinary Machine runs as a single activity', cluster, provision, true],
  [
    'provisions a Machine runs as a workflow of its own once it has been Blocked',
    { ...cluster, steps: [stepOf('ProvisionMachine', { machine: 'w-1', state: 'Blocked' })] },
    provision,
    false,
  ],
  [
    'provisions a Machine with preloaded images runs as a workflow of its own',
    { ...cluster, machines: [controlPlane, { ...worker, infrastructure: { extraMounts: [], preLoadImages: ['web:1'] } }] },
    provision,
    false,
  ],
  [
    'provisions a Machine of another version than the control plane runs as a workflow of its own, because it copies add-on images',
    { ...cluster, machines: [{ ...controlPlane, version: 'v1.33.13' }, worker] },
    provision,
    false,
  ],
  ['installs only the network add-on runs as a single activity', cluster, addons, true],
  [
    'installs add-ons with a ClusterResourceSet runs as a workflow of its own',
    { ...cluster, desired: { ...cluster.desired, resourceSets: [set] } },
    addons,
    false,
  ],
  ['installs add-ons and precautions on hosts runs as a workflow of its own', { ...cluster, desired: onHosts(1, 1) }, addons, false],
  ['joins a worker runs as a workflow of its own', cluster, { kind: 'JoinWorker', machine: 'w-1', reasons: [] } as const, false],
])('the step that %s', (_what, state, step, isOne) => {
  expect(isOneActivity(state, step)).toBe(isOne);
});
