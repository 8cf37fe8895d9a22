import { expect, test } from 'vitest';
import { upgradeState } from '../../../../domain/recovery/upgrade-state.ts';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import { wholeCluster } from '../rollout/support/rolling.ts';

test('loading a state of an earlier release drops deleted Nodes from its drift, because remediation handles them now', () => {
  const state = wholeCluster(1, 1);
  // State as an earlier release stored it, when a deleted Node was recorded as drift.
  const stored: ClusterState = {
    ...state,
    health: {
      lost: [],
      ...JSON.parse('{ "drift": [{ "part": "missing nodes", "reason": "no Node is left of w-1", "machines": ["w-1"] }] }'),
    },
  };
  expect(upgradeState(stored).health).toEqual({ lost: [] });
  expect(upgradeState(state)).toBe(state);
});

test.each([
  ['Restarting', '{ "tried": [{ "rung": "restart", "at": 1 }] }'],
  ['Waiting', '{ "tried": [{ "rung": "restart", "at": 1, "endedAt": 2 }] }'],
  ['Replacing', '{ "tried": [{ "rung": "restart", "at": 1, "endedAt": 2 }, { "rung": "breakfix", "at": 2 }] }'],
  ['Replaced', '{ "tried": [{ "rung": "reprovision", "at": 1, "endedAt": 2 }], "endedAt": 2, "outcome": "Replaced" }'],
])('a remediation stored by an earlier release gets the phase %s from the actions that it has tried', (phase, stored) => {
  const upgraded = upgradeState({ ...wholeCluster(1, 1), remediations: [JSON.parse(stored)] });
  expect(upgraded.remediations).toEqual([{ ...JSON.parse(stored), outcome: undefined, phase }]);
  expect(upgradeState(upgraded)).toBe(upgraded);
});
