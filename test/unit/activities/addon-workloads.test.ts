import { MockActivityEnvironment } from '@temporalio/testing';
import pc from 'picocolors';
import { expect, test } from 'vitest';
import { flannelObjects } from '../../../activities/addons/flannel.ts';
import { waitForWorkloads } from '../../../activities/kubernetes/wait-for-workloads.ts';
import { createObserveActivities } from '../../../activities/entry/observe-activities.ts';
import type { WorkloadCluster } from '../../../activities/seams/workload-cluster.ts';
import { renderDescription } from '../../../cli/render/describe.ts';
import { paintLines } from '../../../cli/render/text.ts';
import { viewDescription } from '../../../cli/views/description-view.ts';
import { addonConditions, addonsOf } from '../../../domain/status/addons.ts';
import { workloadsOf } from '../../../domain/addons/workloads.ts';
import { clusterConditions } from '../../../domain/status/cluster-conditions.ts';
import { allocation } from '../domain/support/clusters.ts';
import { runningState } from '../cli/support/sample-cluster.ts';

const message = 'violates PodSecurity "baseline:latest": hostPort';
const statuses: Readonly<Record<string, object>> = {
  flannel: { desiredNumberScheduled: 3, updatedNumberScheduled: 3, numberAvailable: 3 },
  good: { replicas: 1, updatedReplicas: 1, availableReplicas: 1 },
  refused: { conditions: [{ type: 'ReplicaFailure', status: 'True', message }] },
  slow: {},
};

/** A cluster with a workload for each name in `statuses`. `read` lists the kinds that were asked for. */
function fakeCluster() {
  const read: string[] = [];
  const readObjects: WorkloadCluster['readObjects'] = async (_access, { kind, name = '' }, { onPage }) => {
    read.push(kind);
    onPage(name in statuses ? [{ status: statuses[name] }] : []);
  };
  return { read, workload: { readObjects, listNodes: async () => [] } };
}

/** Waits for Deployments with a clock that advances by ten seconds at each poll. */
async function wait(names: readonly string[], deadline: number) {
  const { read, workload } = fakeCluster();
  const progress: object[] = [];
  let time = 0;
  const left = await waitForWorkloads(
    { workload, access: { clusterUid: 'one', server: '' }, signal: new AbortController().signal },
    {
      workloads: names.map((name) => ({ kind: 'Deployment', namespace: 'tools', name })),
      deadline,
      giveUpOn: 'any',
      now: () => (time += 10_000),
      onProgress: (each) => void progress.push(each),
    },
  );
  return { left: left.map(({ workload: { name } }) => name), read, progress };
}

test('waiting for an available workload reads nothing but that workload, once', async () => {
  expect(await wait(['good'], Infinity)).toEqual({ left: [], read: ['Deployment'], progress: [] });
});

test('waiting shows the reason, and ends before its deadline if a workload is hopeless', async () => {
  expect(await wait(['good', 'slow', 'refused'], Infinity)).toMatchObject({
    left: ['refused', 'slow'],
    progress: [{ waitingFor: 'Deployment tools/refused and others', detail: expect.stringContaining('enforce=privileged') }],
  });
});

test('waiting looks at all workloads again before it ends, because one may have crashed since', async () => {
  const { read } = await wait(['good', 'slow'], 20_000);
  // Three polls: of both, of the slow one, and of both again.
  expect(read.filter((kind) => kind === 'Deployment')).toHaveLength(5);
});

test('waiting for a workload without a known problem ends at the deadline', async () => {
  expect(await wait(['slow'], 20_000)).toMatchObject({ left: ['slow'], progress: [{ detail: '0 of 1 Pods available' }] });
});

test("the network add-on's row watches the workloads that Slipway installs", () => {
  const objects = flannelObjects({ podCIDR: '10.0.0.0/16', image: 'flannel.invalid/a', apiServer: { address: '10.1.0.1', port: 6443 } });
  expect(addonsOf(runningState())).toMatchObject([{ workloads: workloadsOf(objects, 'default') }]);
});

const fail = async () => Promise.reject(new Error('not there'));

test('describe cluster has a row for each add-on, with the reason if it is not available', async () => {
  const running = runningState();
  const resourceSets = ['good', 'refused', 'empty', 'lost'].map((name) => ({
    name,
    strategy: 'ApplyOnce' as const,
    resources: [{ kind: 'ConfigMap' as const, name, content: { ref: name } }],
  }));
  const state = { ...running, desired: { ...running.desired, resourceSets } };
  const activities = createObserveActivities({
    provider: { machines: { list: fail }, endpoint: { listBackends: fail } },
    workload: { ...fakeCluster().workload, isReady: fail, listComponents: fail, readNodes: fail },
    secrets: {
      resolveSecret: async (name) =>
        name === 'lost' ? fail() : name === 'empty' ? '' : `{apiVersion: apps/v1, kind: Deployment, metadata: {name: ${name}}}`,
    },
    now: () => 0,
  });
  const request = { cluster: { identity: state.identity, allocation }, addons: addonsOf(state) };
  const addons = addonConditions(state, await new MockActivityEnvironment().run(async () => activities.observeCluster(request)));
  const conditions = clusterConditions(state);
  const lines = renderDescription({ name: 'demo', conditions, addons, show: 'none', grouping: true, now: 0 });
  expect(paintLines(lines, pc.createColors(false)).replaceAll(/ +/g, ' ').split('\n').slice(-5)).toEqual([
    '├─ NetworkAddon/flannel 3/3 Available: True Available -',
    '├─ ClusterResourceSet/good 1/1 Available: True Available -',
    expect.stringMatching(
      /^├─ ClusterResourceSet\/refused 0\/1 Available: False NotAvailable - Deployment default\/refused: .*=privileged$/,
    ),
    '├─ ClusterResourceSet/empty Available: True NoWorkloads -',
    '└─ ClusterResourceSet/lost Available: Unknown NotObserved - not there',
  ]);
  expect(viewDescription(state, conditions, { addons: addons.slice(0, 1) })).toMatchObject({
    addons: [{ kind: 'NetworkAddon', name: 'flannel', pods: { available: 3, wanted: 3 }, conditions: [{ status: 'True' }] }],
  });
});
