import { describe, expect, test } from 'vitest';
import { assembleHistory } from '../../../../cli/history/assemble-history.ts';
import { clusterRows } from '../../../../cli/local/cluster-status.ts';
import { renderClusters, renderMachines } from '../../../../cli/render/listings.ts';
import { journalOf } from '../../../../domain/journal/journal.ts';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import type { ControlPlaneHealth } from '../../../../domain/state/control-plane-health.ts';
import { recordOutage } from '../../../../domain/status/availability.ts';
import { viewCluster, viewMachines } from '../../../../domain/status/cluster-view.ts';
import { rollTo, wholeCluster, withVersion } from '../rollout/support/rolling.ts';
import { clusterWith, now } from '../support/clusters.ts';
import { inPhase } from '../support/newest-operation.ts';

const healthy = wholeCluster(3, 1, 'v1.36.8');
const withHealth = (health: Partial<ControlPlaneHealth>): ClusterState => ({ ...healthy, health: { lost: [], ...health } });
const stopped = (...names: readonly string[]) => withHealth({ lost: names.map((name) => ({ name, state: 'stopped', since: now })) });
const withoutQuorum = withHealth({ quorumLost: { message: 'etcd has lost its majority', since: now } });
const cells = (table: string) =>
  table
    .split('\n')
    .slice(1, -1)
    .map((line) => line.split(/ {3,}/));
const listed = (state: ClusterState, at = now) => cells(renderClusters([viewCluster(state)], { wide: false, now: at }))[0]?.slice(2, 6);
const column = (state: ClusterState) => cells(renderMachines(viewMachines(state), { wide: false, now })).map((row) => row[5]);

const outages = (...states: readonly ClusterState[]) =>
  assembleHistory({ name: 'demo', journal: states.flatMap((state) => journalOf(state)) }).filter(({ kind }) => kind === 'outage');

describe('the lists', () => {
  test.for([
    ['a healthy cluster', healthy, 'True', '3/3', '1/1'],
    ['one stopped control plane', stopped('cp-1'), 'True', '2/3', '1/1'],
    ['two stopped control planes', stopped('cp-1', 'cp-2'), 'False (QuorumLost)', '0/3', '?/1'],
    ['a lost majority', withoutQuorum, 'False (QuorumLost)', '0/3', '?/1'],
    ['a silent API server', withHealth({ unseen: 'refused', apiSilentSince: now }), 'False (APIServerDown)', '0/3', '?/1'],
    [
      'a Node that is not Ready',
      withHealth({ nodes: [{ machine: 'w-1', signal: 'Ready=False', message: '', since: now }] }),
      'True',
      '3/3',
      '0/1',
    ],
  ] as const)('show %s', ([, state, available, controlPlanes, workers]) => {
    expect(listed(state)).toEqual([available, 'v1.36.8', controlPlanes, workers]);
  });

  test('say why a Machine is not available, and do not guess about workers during an outage', () => {
    expect(column(stopped('cp-2'))).toEqual(['True', 'False (MachineLost)', 'True', 'True']);
    expect(column(withoutQuorum).slice(2)).toEqual(['False (QuorumLost)', 'Unknown (QuorumLost)']);
  });

  test('name the versions that run, before the wanted one', () => {
    const begun = rollTo(healthy, withVersion(healthy.desired, 'v1.37.3'));
    const half = { ...begun, machines: begun.machines.map((each) => (each.name === 'cp-1' ? { ...each, version: 'v1.37.3' } : each)) };
    expect([begun, half].map((state) => listed(state)?.[1])).toEqual(['v1.36.8 (wanted v1.37.3)', 'v1.36.8, v1.37.3 (wanted v1.37.3)']);
  });

  test('mark a version whose support has ended', () => {
    expect(listed(wholeCluster(1, 0, 'v1.33.13'), Date.parse('2027-01-01'))?.[1]).toBe('v1.33.13 (support ended)');
  });
});

test('status fails for a cluster that does not serve, unless it is being created or deleted', () => {
  const creating = clusterWith([]);
  const states = [healthy, withoutQuorum, { ...withoutQuorum, phase: 'Deleting' as const }, creating, inPhase(creating, 'Blocked')];
  expect(states.map((state) => clusterRows([viewCluster(state)]).map((row) => row.state))).toEqual([
    [],
    ['QuorumLost: etcd has lost its majority'],
    [],
    [],
    ['NotInitialized: no API server has been started yet'],
  ]);
});

test('an outage is one item of the history, from its beginning to its end, although its reason changes', () => {
  const began = recordOutage(withoutQuorum, now + 1);
  const later = recordOutage({ ...began, health: { lost: [], unseen: 'refused', apiSilentSince: now + 20 } }, now + 20);
  const ended = recordOutage({ ...later, health: { lost: [] } }, now + 90);
  expect(outages(began)).toMatchObject([{ startedAt: now, outcome: 'running' }]);
  expect(outages(began, later, ended)).toMatchObject([
    { startedAt: now, endedAt: now + 90, reason: 'QuorumLost: etcd has lost its majority' },
  ]);
  expect(recordOutage(ended, now + 100)).toBe(ended);
});
