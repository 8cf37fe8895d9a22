import { describe, expect, test } from 'vitest';
import { adoptedState, type AdoptableCluster } from '../../../../domain/recovery/adopt.ts';
import { recordStarted } from '../../../../domain/progress/record-started.ts';
import { currentOperation } from '../../../../domain/state/cluster-state.ts';
import { journalOf } from '../../../../domain/journal/journal.ts';
import type { Machine, MachinePhase } from '../../../../domain/state/machine.ts';
import { planSteps } from '../../../../domain/plan/plan-steps.ts';
import { desired, machine, now } from '../support/clusters.ts';
import { finish } from '../support/lifecycle.ts';
import { continuedState } from '../../../../domain/recovery/decide-continuation.ts';

function adoptable(machines: readonly Machine[], seen: Partial<AdoptableCluster> = {}): AdoptableCluster {
  return {
    identity: { installation: 'inst-1', name: 'demo', uid: 'uid-demo' },
    host: 'local',
    desired: desired(3, 1),
    revision: 4,
    version: 57,
    createdAt: now,
    machines,
    infrastructurePresent: true,
    provisioned: machines.map(({ name }) => name),
    nodes: machines.map(({ name }) => name),
    ...seen,
  };
}

const adopt = (found: AdoptableCluster) => adoptedState({ ...found, actor: 'ada@laptop', now: now + 1000 });
const whole = ['cp-1', 'cp-2', 'cp-3', 'w-1'].map((name) => machine(name, 'Running'));

type Sight = readonly ['Node and machine' | 'machine alone' | 'nothing', MachinePhase, MachinePhase];

/** Adoption test cases: what still exists of a Machine, the Machine's stored phase, and its expected phase after the adoption. */
const sights: readonly Sight[] = [
  ...(['Provisioning', 'Provisioned', 'Bootstrapping', 'Joined', 'Running'] as const).map((phase): Sight => [
    'Node and machine',
    phase,
    'Running',
  ]),
  ['machine alone', 'Pending', 'Provisioned'],
  ['machine alone', 'Provisioning', 'Provisioned'],
  ['machine alone', 'Provisioned', 'Provisioned'],
  ['machine alone', 'Bootstrapping', 'Bootstrapping'],
  ['machine alone', 'Joined', 'Joined'],
  ['machine alone', 'Running', 'Running'],
  ['nothing', 'Pending', 'Pending'],
  ['nothing', 'Provisioned', 'Pending'],
  ['nothing', 'Bootstrapping', 'Pending'],
  ['nothing', 'Joined', 'Joined'],
  ['nothing', 'Running', 'Running'],
];

describe('adopting a cluster again after its workflow was lost', () => {
  test.each(sights)('if an adoption finds %j of a Machine, its recorded phase %s becomes %s', (seen, recorded, expected) => {
    const found = adoptable([machine('cp-1', recorded)], {
      nodes: seen === 'Node and machine' ? ['cp-1'] : [],
      provisioned: seen === 'nothing' ? [] : ['cp-1'],
    });
    expect(adopt(found).machines.map(({ phase }) => phase)).toEqual([expected]);
  });

  test('adopting a complete cluster only applies the network add-on again', () => {
    const state = adopt(adoptable(whole));
    expect(planSteps(state).start.map(({ kind }) => kind)).toEqual(['InstallAddons']);
    expect(currentOperation(finish(state))).toMatchObject({ verb: 'adopt', phase: 'Succeeded', actor: 'ada@laptop' });
  });

  test('adopting a cluster whose API server is down bootstraps no Machine', () => {
    const state = adopt(adoptable(whole, { nodes: [] }));
    expect(planSteps(state).start.map(({ kind }) => kind)).toEqual(['InstallAddons']);
  });

  test('adopting a cluster during its kubeadm init continues on the same Machine', () => {
    const machines = [machine('cp-1', 'Provisioned'), machine('cp-2', 'Bootstrapping'), machine('cp-3', 'Provisioned')];
    const { start } = planSteps(adopt(adoptable(machines, { nodes: [] })));
    expect(start).toMatchObject([{ kind: 'InitControlPlane', machine: 'cp-2' }]);
  });

  test('an adopted cluster keeps UID, host, revision and creation time of its stored record', () => {
    const state = adopt(adoptable(whole));
    expect(state).toMatchObject({ identity: { uid: 'uid-demo' }, host: 'local', revision: 4, createdAt: now, phase: 'Provisioning' });
    expect(state.version).toBe(57);
  });

  test('a paused cluster is still paused after its adoption, and starts no step', () => {
    const paused = { actor: 'ada@laptop', at: now, reason: 'the weekend' };
    const machines = [machine('cp-1', 'Provisioned')];
    const state = adopt({ ...adoptable(machines, { nodes: [] }), standing: { paused } });
    expect(state.paused).toEqual(paused);
    expect(planSteps(state)).toMatchObject({ action: 'wait', start: [] });
  });

  test('repeated adoptions never reuse the number of an operation, step or journal entry', () => {
    const machines = [machine('cp-1', 'Provisioned')];
    const lives = [57, 80, 81].map((version) => {
      const state = continuedState(adopt(adoptable(machines, { nodes: [], version })));
      const [planned] = planSteps(state).start;
      if (planned === undefined) throw new Error('nothing was planned');
      return recordStarted(state, planned, now);
    });
    const ids = lives.flatMap((state) => journalOf(state).map(({ id }) => id));
    expect(new Set(ids).size).toBe(ids.length);
    const generations = lives.map(({ steps }) => steps[0]?.generation ?? 0);
    expect(generations).toEqual(generations.toSorted((a, b) => a - b));
    expect(new Set(generations).size).toBe(3);
    // After an adoption, each step's fencing token must exceed the stored state's version (57), and so every token of the lost workflow.
    expect(generations[0]).toBeGreaterThan(57);
  });
});
