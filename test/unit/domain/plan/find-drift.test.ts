import { expect, test } from 'vitest';
import { findDrift } from '../../../../domain/plan/find-drift.ts';
import { findNodeDrift } from '../../../../domain/node/node-drift.ts';
import type { PlanFacts } from '../../../../domain/holds/facts.ts';
import { clusterWith, machine, now } from '../support/clusters.ts';
import { withPools } from '../rollout/support/desired-changes.ts';

const names = ['cp-1', 'w-1'];
const state = clusterWith([machine('cp-1', 'Running'), machine('w-1', 'Running')]);
const node = (name: string) => ({ name, ready: 'True' as const, reason: '', message: '', kubeletVersion: 'v1.34.4', readySince: 0 });
function seen({ running = names, stopped = [] as readonly string[], nodes = names } = {}): Pick<PlanFacts, 'infrastructure' | 'nodes'> {
  const found = [
    ...running.map((name) => ({ name, state: 'running' as const })),
    ...stopped.map((name) => ({ name, state: 'stopped' as const })),
  ];
  return { infrastructure: { known: true, value: found, at: now }, nodes: { known: true, value: nodes.map(node), at: now } };
}
const replace = (name: string) => `slipway delete machine ${name}   (a new Machine replaces it)`;
const isGone = 'is gone: its container or host no longer exists';
const unknown = { known: false, reason: 'no answer', at: now } as const;

test.each([
  ['is empty if no Machine or Node is missing', seen(), []],
  ['is empty if neither Machines nor Nodes could be observed', { infrastructure: unknown, nodes: unknown }, []],
  [
    'lists a worker whose container or host is gone, and suggests replacing it',
    seen({ running: ['cp-1'] }),
    [{ of: 'w-1', how: isGone, next: [replace('w-1')] }],
  ],
  [
    'lists a worker that is switched off, and suggests replacing it',
    seen({ running: ['cp-1'], stopped: ['w-1'] }),
    [{ of: 'w-1', how: 'is switched off', next: [replace('w-1')] }],
  ],
  [
    'lists a worker whose Node was deleted, and suggests replacing it',
    seen({ nodes: ['cp-1'] }),
    [{ of: 'w-1', how: 'is running, but its Node no longer exists', next: [replace('w-1')] }],
  ],
  [
    'suggests a recovery from a backup if all Machines are gone',
    seen({ running: [] }),
    [
      { of: 'cp-1', how: isGone, next: [expect.stringContaining(`slipway recover cluster/${state.identity.name} `)] },
      { of: 'w-1', how: isGone, next: [] },
    ],
  ],
])('the drift report %s', (_what, facts, drift) => {
  expect(findDrift(state, facts)).toEqual(
    drift.map(({ of, how, next }) => ({
      subject: expect.stringMatching(/^(KubeadmControlPlane|MachineDeployment)\//),
      reasons: ['0 of 1 Machines run', `${of} ${how}`],
      next,
    })),
  );
});

test('a missing label and a removed taint of a Node are reported as drift, with the kubectl commands that restore them', () => {
  const labels = { 'node.cluster.x-k8s.io/disk': 'ssd', 'node-role.kubernetes.io/worker': '' };
  const taints = [{ key: 'dedicated', value: 'db', effect: 'NoSchedule', propagation: 'Always' }] as const;
  const desired = withPools({ machineMetadata: { labels, annotations: {} }, taints })(state.desired);
  const found = { name: 'w-1', labels: { 'node-role.kubernetes.io/worker': '' }, annotations: {}, taints: [] };
  expect(findNodeDrift(desired, state.machines, [found])).toMatchObject([
    {
      subject: 'Node/w-1',
      next: [
        'kubectl label node w-1 --overwrite node.cluster.x-k8s.io/disk=ssd',
        'kubectl taint node w-1 --overwrite dedicated=db:NoSchedule',
      ],
    },
  ]);
  const asWanted = { ...found, labels, taints: [{ key: 'dedicated', value: 'db', effect: 'NoSchedule' }] };
  expect(findNodeDrift(desired, state.machines, [asWanted])).toEqual([]);
});
