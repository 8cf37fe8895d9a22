import type { V1DaemonSet, V1Deployment, V1Pod } from '@kubernetes/client-node';
import { describe, expect, test } from 'vitest';
import { waitForAddons } from '../../../activities/kubernetes/wait-for-addons.ts';
import { daemonSetRollout, deploymentRollout } from '../../../domain/addons/count-pods.ts';
import { addonsToCome, type AddonRollout } from '../../../domain/addons/addon-rollout.ts';

const generation = 'deprecated.daemonset.template.generation';

/** kube-proxy's DaemonSet at generation 3, with `desired` Pods to schedule. `observed` is its status.observedGeneration. */
function kubeProxy(desired: number, observed = 3): V1DaemonSet {
  return {
    metadata: { name: 'kube-proxy', generation: 3, annotations: { [generation]: '3' } },
    status: {
      observedGeneration: observed,
      desiredNumberScheduled: desired,
      currentNumberScheduled: desired,
      numberMisscheduled: 0,
      numberReady: 0,
    },
  };
}

/** Makes a Pod from a shorthand: "n1:3" is on Node n1 with template generation 3. A suffix "!" means not Ready, "-" terminating. */
function pod(text: string): V1Pod {
  const [, nodeName = '', template = '', mark] = /^(\w+):(\d)([!-])?$/.exec(text) ?? [];
  const metadata = {
    name: nodeName,
    labels: { 'pod-template-generation': template },
    ...(mark === '-' ? { deletionTimestamp: new Date(0) } : {}),
  };
  return {
    metadata,
    spec: { nodeName, containers: [] },
    status: { conditions: [{ type: 'Ready', status: mark === '!' ? 'False' : 'True' }] },
  };
}

describe('the upgrade of kube-proxy', () => {
  test.each<readonly [name: string, pods: string, observed: number, counts: Pick<AddonRollout, 'wanted' | 'updated' | 'available'>]>([
    ['has not begun, because the controller has not seen the template', 'n1:2 n2:2 n3:2', 2, { wanted: 3, updated: 0, available: 0 }],
    ['has not begun', 'n1:2 n2:2 n3:2', 3, { wanted: 3, updated: 0, available: 0 }],
    ['has a Pod that is starting', 'n1:3! n2:2 n3:2', 3, { wanted: 3, updated: 1, available: 0 }],
    ['has a Pod that is terminating', 'n1:3 n2:2- n3:2', 3, { wanted: 3, updated: 1, available: 1 }],
    ['has a Node without a Pod for a moment', 'n1:3 n3:2', 3, { wanted: 3, updated: 1, available: 1 }],
    ['is complete', 'n1:3 n2:3 n3:3', 3, { wanted: 3, updated: 3, available: 3 }],
  ])('progress is reported for a kube-proxy rollout that %s', (_name, pods, observed, counts) => {
    const reachable = ['n1', 'n2', 'n3'];
    expect(daemonSetRollout(kubeProxy(3, observed), { pods: pods.split(' ').map(pod), reachable })).toMatchObject({
      name: 'kube-proxy',
      ...counts,
    });
  });

  test.each([
    ['n1:2 n2:2 off:2-', 'n1'],
    ['n1:3 n2:2 off:3!', 'n2'],
    ['n1:3! n2:2 off:2-', undefined],
    ['n1:2- n2:2 off:2-', undefined],
    ['n2:2 off:2-', undefined],
    ['n1:2 n2:2 off:2', undefined],
    ['n1:3 n2:3 off:2-', undefined],
  ])('beside an unreachable Node, a rollout with the Pods %s is stalled at %s', (pods, name) => {
    expect(daemonSetRollout(kubeProxy(3), { pods: pods.split(' ').map(pod), reachable: ['n1', 'n2'] }).stalledAt?.name).toBe(name);
  });

  test('an upgrade waits for kube-proxy only on Nodes that are Ready', () => {
    const reachable = ['n1', 'windows'];
    expect(daemonSetRollout(kubeProxy(2), { pods: [pod('n1:3'), pod('n2:2')], reachable })).toMatchObject({
      wanted: 1,
      updated: 1,
      available: 1,
    });
  });
});

describe('the upgrade of CoreDNS', () => {
  test.each<readonly [name: string, observed: number, pods: number, updated: number, available: number, toCome: readonly string[]]>([
    ['has not begun', 1, 2, 2, 2, ['coredns 0/2 updated']],
    ['has updated one of two Pods', 2, 3, 1, 3, ['coredns 1/2 updated']],
    ['has an old Pod left', 2, 3, 2, 2, ['coredns: 1 old Pod to end']],
    ['has a Pod that is starting', 2, 2, 2, 1, ['coredns 1/2 available']],
    ['is complete', 2, 2, 2, 2, []],
  ])('progress is reported for a CoreDNS rollout that %s', (...row) => {
    const [, observedGeneration, replicas, updatedReplicas, availableReplicas, toCome] = row;
    const deployment: V1Deployment = {
      metadata: { name: 'coredns', generation: 2 },
      spec: { replicas: 2, selector: {}, template: {} },
      status: { observedGeneration, replicas, updatedReplicas, availableReplicas },
    };
    expect(addonsToCome([deploymentRollout(deployment)])).toEqual(toCome);
  });
});

const rollout = (updated: number): AddonRollout => ({ name: 'kube-proxy', wanted: 3, updated, available: updated, old: 0 });
const stalledAt = (name: string, updated: number) => [{ ...rollout(updated), stalledAt: { namespace: 'kube-system', name, uid: name } }];
const wait = async (seen: readonly (readonly AddonRollout[])[], patienceMs: number) => {
  let count = 0;
  const said: string[] = [];
  const workload = { listAddonRollouts: async () => seen[Math.min(count++, seen.length - 1)] ?? [] };
  const access = { clusterUid: 'uid', server: '' };
  await waitForAddons({
    workload,
    maintenance: { deletePod: async (_access, { name }) => void said.push(`deleted ${name}`) },
    cluster: 'demo',
    access,
    signal: AbortSignal.timeout(10_000),
    onProgress: (what) => said.push(what),
    patienceMs,
  });
  return said;
};

describe('waiting for the rollouts of kube-proxy and CoreDNS', () => {
  test('waiting for the rollouts of kube-proxy and CoreDNS reports the remaining Pods, and ends when there are none', async () => {
    expect(await wait([[rollout(0)], [rollout(1)], [rollout(2)], [rollout(3)]], 100)).toEqual([
      'kube-proxy 0/3 updated',
      'kube-proxy 1/3 updated',
      'kube-proxy 2/3 updated',
    ]);
    expect(await wait([[]], 100)).toEqual([]);
  });

  test('the Pod at which a rollout is stalled is deleted once two polls agree', async () => {
    const said = await wait([stalledAt('a', 0), stalledAt('b', 1), stalledAt('b', 2), [rollout(3)]], 100);
    expect(said.filter((line) => line.startsWith('deleted'))).toEqual(['deleted b']);
  });

  test('waiting for the rollouts of kube-proxy and CoreDNS fails if there is no progress any more, and says what to do', async () => {
    await expect(wait([[rollout(0)], [rollout(2)]], 50)).rejects.toMatchObject({
      name: 'AddonsNotReadyError',
      message: expect.stringMatching(/cluster demo .* kube-proxy 2\/3 updated, unchanged for .*kubectl .* Then retry, or skip/s),
    });
  });
});
