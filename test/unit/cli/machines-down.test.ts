import pc from 'picocolors';
import { describe, expect, it } from 'vitest';
import { renderOperationTree } from '../../../cli/follow/operation-tree.ts';
import { renderClusters, renderMachines } from '../../../cli/render/listings.ts';
import { paintLines } from '../../../cli/render/text.ts';
import { viewCluster, viewMachine } from '../../../domain/status/cluster-view.ts';
import { machinesDown } from '../../../domain/status/machines-down.ts';
import type { ClusterObservation } from '../../../domain/state/observation.ts';
import { at, goodObservation, runningState } from './support/sample-cluster.ts';

const running = runningState();
const controlPlane = 'demo-control-plane-x2f9k';
const told = { ...running, health: { lost: [{ name: controlPlane, state: 'stopped' as const, since: at(60) }] } };
const now = at(120);

function seeing(name: string, state: 'stopped' | 'absent'): ClusterObservation['machines'] {
  const { machines } = goodObservation(running);
  return machines.known
    ? { ...machines, value: machines.value.map((machine) => (machine.name === name ? { name, state } : machine)) }
    : machines;
}

function tree(infrastructure?: ClusterObservation['machines']): string {
  const progress = { state: told, steps: {}, at: now, ...(infrastructure === undefined ? {} : { infrastructure }) };
  return paintLines(renderOperationTree(progress), pc.createColors(false));
}

describe('a Machine that was switched off', () => {
  it('a switched-off Machine does not count as running after the health check has reported it', () => {
    expect(viewCluster(told)).toMatchObject({ controlPlane: { replicas: 1, running: 0 }, machineDeployments: [{ running: 2 }] });
    expect(renderClusters([viewCluster(told)], { wide: false, now })).toContain(' 0/1 ');
    expect(
      renderMachines(
        told.machines.map((machine) => viewMachine(told, machine)),
        { wide: false, now },
      ).match(/Running \(MachineLost\)/g),
    ).toHaveLength(1);
  });

  it("the CLI's tree does not count a Machine as running if a new observation finds it stopped or gone", () => {
    expect(tree()).toMatch(/0\/1 Machines running\n.*✗ demo-control-plane-x2f9k +60s +the machine exists, but is not running/);
    expect(tree(seeing('demo-md-0-aaaaa', 'absent'))).toMatch(/1\/2 Machines running\n.*✗ demo-md-0-aaaaa +the machine is gone/);
  });

  it('a switched-off Machine counts as running again when an observation finds it running, whatever was reported before', () => {
    expect(machinesDown(told, goodObservation(told).machines).size).toBe(0);
    expect([...machinesDown(told, { known: false, reason: 'nobody answers', at: now }).keys()]).toEqual([controlPlane]);
  });
});
