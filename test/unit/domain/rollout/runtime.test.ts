import { expect, test } from 'vitest';
import type { Runtime } from '../../../../api/runtime.ts';
import { versions } from '../../../../api/versions.mjs';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import { runningSteps } from '../../../../domain/state/plan-parts.ts';
import { behindConditions, parseSoftware } from '../../../../domain/version/running-software.ts';
import { accepted } from '../support/clusters.ts';
import { applying } from '../support/commands.ts';
import { changed, end, later, onHosts, pass, planOf } from './support/on-hosts.ts';

const apply = (state: ClusterState, runtime: Runtime) => accepted(applying(state, { ...state.desired, runtime }, {}, later));
const updates = (state: ClusterState, free = 0) => planOf(state, free).filter(({ kind }) => kind === 'UpdateRuntime');

function finish(start: ClusterState): ClusterState {
  const state = pass(start);
  return runningSteps(state).length === 0 ? state : finish(end(state, { kind: 'done' }));
}

const begun = apply(onHosts({ controlPlanes: 3, workers: 2 }), { runc: 'v9.0.0' });

test('a runtime goes to one Machine at a time, workers first, and replaces none', () => {
  const steps = updates(begun);
  expect(steps.map(({ machine }) => machine?.includes('md-0'))).toEqual([true, true, false, false, false]);
  expect([new Set(steps.map(({ round }) => round)).size, planOf(begun).length]).toEqual([5, 5]);
});

test('a release that the manifest leaves out stays, and "default" takes it away', () => {
  const done = finish(begun);
  expect(updates(apply(done, { containerd: 'v2.9.0' }))[0]?.reasons[0]).toBe('containerd v2.9.0, runc v9.0.0');
  expect(finish(apply(done, { runc: 'default' })).machines.map(({ runtime }) => runtime)).toEqual(done.machines.map(() => undefined));
});

test('a new Machine needs no update', () => {
  const done = finish(begun);
  expect(updates(accepted(applying(done, changed(done.desired, { pool: { replicas: 3 } }), {}, later)), 1)).toEqual([]);
});

test("versions are read from each program's own words", () => {
  const said = [
    'kernel 6.1.0-37-amd64',
    'kubelet Kubernetes v1.37.3',
    'containerd containerd github.com/containerd/containerd/v2 v2.3.7 ',
    'runc runc version 1.1.5+ds1',
    'cniPlugins CNI portmap plugin version unknown',
    'etcd 3.7.4-0',
  ];
  expect(parseSoftware(said.join('\n'))).toEqual({
    kernel: '6.1.0-37-amd64',
    kubelet: 'v1.37.3',
    containerd: 'v2.3.7',
    runc: 'v1.1.5+ds1',
    etcd: 'v3.7.4',
  });
});

test('only an older release is behind, and the condition has the line to apply', () => {
  expect(behindConditions([{ runc: 'v1.100.0', containerd: versions.containerd }])).toEqual([]);
  expect(behindConditions([{}, { runc: 'v1.1.5' }])[0]?.message).toContain(`Apply runtime: {runc: ${versions.runc}}`);
});
