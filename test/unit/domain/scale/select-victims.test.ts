import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { ControlPlaneMachine, ControlPlaneView } from '../../../../domain/quorum/control-plane-view.ts';
import { nextFailureDomain } from '../../../../domain/scale/failure-domains.ts';
import { selectControlPlaneVictim, selectControlPlaneVictims } from '../../../../domain/scale/select-control-plane-victim.ts';
import { selectWorkerVictims, type DeletePolicy, type WorkerMachine } from '../../../../domain/scale/select-worker-victims.ts';
import { components, controlPlane, dead, member, running, unstarted, view } from '../quorum/support/control-plane.ts';
import { healthyFacts } from '../../../healthy-facts.ts';
import { poolOwner, wholeCluster } from '../rollout/support/rolling.ts';
import { machine, now } from '../support/clusters.ts';
import { scaled } from '../support/commands.ts';
import { starts, withNode } from '../support/steps.ts';
import { mapObserved } from '../../../../domain/state/observation.ts';

const domains = ['a', 'b', 'c'];
const marked = { deleteFirst: true };
const outdated = { outdated: true };
const broken = { conditions: components({ SchedulerPodHealthy: 'False' }) };

function choose(observed: ControlPlaneView, failureDomains: readonly string[] = []): readonly string[] {
  const victim = selectControlPlaneVictim(observed, { candidates: observed.machines, failureDomains });
  return victim === undefined ? [] : [victim.machine.name, ...victim.reasons];
}

const trio = (facts: Readonly<Record<string, Partial<ControlPlaneMachine>>>) =>
  ['cp-1', 'cp-2', 'cp-3'].map((name) => controlPlane(name, 'Running', facts[name]));

function placed(...places: readonly (string | undefined)[]): readonly ControlPlaneMachine[] {
  return places.map((failureDomain, index) =>
    controlPlane(`cp-${index + 1}`, 'Running', failureDomain === undefined ? {} : { failureDomain }),
  );
}

describe('the control-plane Machine that a scale-down removes first', () => {
  test.each<readonly [string, ControlPlaneView, readonly string[]]>([
    ['is the oldest, if all else is equal', view(running(3)), ['cp-1', 'no Machine has a stronger reason to be removed']],
    [
      "is the oldest, even if it is etcd's leader",
      view(running(3), { members: [member('cp-1', { leader: true }), member('cp-2'), member('cp-3')] }),
      ['cp-1', 'no Machine has a stronger reason to be removed'],
    ],
    ['is an outdated one rather than the oldest', view(trio({ 'cp-2': outdated })), ['cp-2', 'it is outdated']],
    [
      'is an unhealthy one rather than an outdated one',
      view(trio({ 'cp-2': outdated, 'cp-3': broken })),
      ['cp-3', 'not all its components are healthy'],
    ],
    [
      'is an outdated and unhealthy one rather than one that is only unhealthy',
      view(trio({ 'cp-2': broken, 'cp-3': { ...broken, ...outdated } })),
      ['cp-3', 'it is outdated and not all its components are healthy'],
    ],
    [
      'is one with the delete-machine annotation rather than an outdated and unhealthy one',
      view(trio({ 'cp-1': { ...broken, ...outdated }, 'cp-3': marked })),
      ['cp-3', 'it is marked to be removed first'],
    ],
    [
      'is the outdated one of two with the delete-machine annotation',
      view(trio({ 'cp-1': marked, 'cp-3': { ...marked, ...outdated } })),
      ['cp-3', 'it is outdated and marked to be removed first'],
    ],
    [
      'is one whose etcd member is dead rather than one with the delete-machine annotation',
      view(trio({ 'cp-1': marked }), { members: [member('cp-1'), member('cp-2'), dead('cp-3')] }),
      ['cp-3', 'its etcd member is lost, and must be removed before any other change'],
    ],
    [
      'is one whose etcd learner never started rather than one whose member is dead',
      view([...trio({}), controlPlane('cp-4', 'Bootstrapping')], {
        members: [member('cp-1'), member('cp-2'), dead('cp-3'), unstarted('cp-4')],
      }),
      ['cp-4', 'its join has not finished and it does not vote'],
    ],
    [
      'is the newest of those on which kubeadm has not run, if there are any',
      view([...trio({}), controlPlane('cp-4', 'Bootstrapping'), controlPlane('cp-5', 'Pending'), controlPlane('cp-6', 'Pending')]),
      ['cp-6', 'kubeadm has not run on it', 'the newest'],
    ],
    [
      'is the one with the delete-machine annotation if etcd could not be observed',
      view(trio({ 'cp-2': marked }), { etcd: { known: false, reason: '', at: now } }),
      ['cp-2', 'it is marked to be removed first'],
    ],
  ])('the control plane to remove first %s', (_name, observed, [name, reason, age = 'the oldest']) => {
    expect(choose(observed)).toEqual([name, reason, age]);
  });

  test.each<readonly [string, readonly ControlPlaneMachine[], string, string]>([
    [
      'the oldest in the failure domain with the most Machines',
      placed('a', 'b', 'b', 'c', 'b'),
      'cp-2',
      'the oldest Machine in failure domain b, which has the most Machines',
    ],
    [
      'in the first listed failure domain if several have equally many Machines',
      placed('c', 'b', 'a'),
      'cp-3',
      'the oldest Machine in failure domain a, which has the most Machines',
    ],
    ['one without a failure domain, if there is any', placed('a', 'a', undefined), 'cp-3', 'is in no failure domain; the oldest there'],
    [
      'one in a failure domain that no longer exists, if there is any',
      placed('a', 'a', 'z'),
      'cp-3',
      'is in failure domain z, which the cluster does not have; the oldest there',
    ],
  ])('the control plane to remove first is %s', (_name, machines, name, reason) => {
    expect(choose(view(machines), domains)).toEqual([name, 'no Machine has a stronger reason to be removed', reason]);
  });

  test('no control plane is chosen for removal if there are no Machines', () => expect(choose(view([]))).toEqual([]));

  test('among control planes of the same age, a scale-down removes the first by name', () => {
    const twins = [controlPlane('cp-2', 'Running', { createdAt: now }), controlPlane('cp-1', 'Running', { createdAt: now })];
    expect(choose(view(twins))[0]).toBe('cp-1');
  });

  test('the control plane to remove is chosen anew each time, so that the rest stay spread over the failure domains', () => {
    const observed = view(placed('a', 'b', 'c', 'a', 'b'));
    const victims = selectControlPlaneVictims(observed, { candidates: observed.machines, failureDomains: domains, count: 4 });
    expect(victims.map(({ machine: victim }) => victim.failureDomain)).toEqual(['a', 'b', 'a', 'b']);
  });
});

describe('the failure domain for the next Machine', () => {
  test.each<readonly [string, readonly ControlPlaneMachine[], string]>([
    ['returns the domain with the fewest Machines', placed('a', 'c'), 'b'],
    [
      'does not count Machines that are being removed',
      [...placed('a', 'c'), controlPlane('cp-3', 'Deleting', { failureDomain: 'b' })],
      'b',
    ],
    ['does not count outdated Machines, and on a tie prefers an empty domain', placed('a').map((each) => ({ ...each, ...outdated })), 'b'],
    ['returns the first domain if all are equal', [], 'a'],
  ])("the choice of a Machine's failure domain %s", (_name, machines, expected) => {
    expect(nextFailureDomain(domains, machines)).toBe(expected);
  });

  test('a new Machine gets no failure domain if the cluster has none', () => {
    expect(nextFailureDomain([], running(3))).toBeUndefined();
  });
});

function worker(name: string, facts: Partial<WorkerMachine> = {}): WorkerMachine {
  const { uid, phase } = machine(name, 'Running');
  return { name, uid, phase, createdAt: now + Number(name.split('-')[1]) * 60_000, nodeHealthy: 'True', ...facts };
}

function firstFive(machines: readonly WorkerMachine[], deletePolicy: DeletePolicy): string {
  return selectWorkerVictims(machines, { count: 5, deletePolicy })
    .map((victim) => victim.machine.name)
    .join(' ');
}

const deletion = { actor: 'ada@laptop', at: now };

describe('which workers a scale-down removes', () => {
  const three = [worker('w-1', { uid: 'b' }), worker('w-2', { uid: 'c' }), worker('w-3', { uid: 'a' })];

  test.each<readonly [DeletePolicy, readonly string[]]>([
    ['Oldest', ['w-1', 'w-2', 'w-3']],
    ['Newest', ['w-3', 'w-2', 'w-1']],
    ['Random', ['w-3', 'w-1', 'w-2']],
  ])('a scale-down removes workers in the order of deletePolicy %s', (deletePolicy, names) => {
    const victims = selectWorkerVictims(three, { count: 3, deletePolicy });
    expect(victims.map((victim) => victim.machine.name)).toEqual(names);
    expect(victims[0]?.reasons).toEqual([`deletion.order ${deletePolicy}`]);
  });

  test.each<DeletePolicy>(['Oldest', 'Newest', 'Random'])(
    'a scale-down removes unhealthy workers and those annotated delete-machine before deletePolicy %s applies',
    (deletePolicy) => {
      const machines = [
        worker('w-1'),
        worker('w-2', { nodeHealthy: 'Unknown' }),
        worker('w-3', { nodeHealthy: 'False' }),
        worker('w-4', { phase: 'Provisioned' }),
        worker('w-5', { deleteFirst: true }),
        worker('w-6', { deletion }),
        worker('w-7', { sick: true }),
      ];
      const victims = selectWorkerVictims(machines, { count: 5, deletePolicy });
      expect(victims.map((victim) => `${victim.machine.name}: ${victim.reasons.join('; ')}`)).toEqual([
        'w-6: it is already being removed',
        'w-5: it is marked to be removed first',
        'w-4: it has no Node yet',
        'w-3: its Node is not Ready',
        'w-7: it fails a health check',
      ]);
    },
  );

  test('scaling down removes dead workers and keeps healthy ones', () => {
    const health = { lost: [], nodes: [{ machine: 'w-4', signal: 'ReadonlyFilesystem=True', message: '', since: now }] };
    const state = { ...scaled(wholeCluster(1, 5), poolOwner, 2), health };
    const seen = withNode(healthyFacts(state.machines), 'w-2', { ready: 'Unknown' });
    const nodes = mapObserved(seen.nodes, (all) => all.filter(({ name }) => name !== 'w-5'));
    expect(starts(state, { ...seen, nodes }).toSorted()).toEqual(['RemoveMachine w-2', 'RemoveMachine w-4', 'RemoveMachine w-5']);
  });

  test.each([
    [0, 0],
    [-1, 0],
    [2, 2],
    [9, 3],
  ])('a request to remove %i of three workers selects %i', (count, length) => {
    expect(selectWorkerVictims(three, { count, deletePolicy: 'Oldest' })).toHaveLength(length);
  });

  test('the order in which workers are listed does not change which ones a scale-down removes', async () => {
    const machines = Array.from({ length: 8 }, (_, index) => worker(`w-${index + 1}`, index % 3 === 0 ? { createdAt: now } : {}));
    const policies = fc.constantFrom<DeletePolicy>('Oldest', 'Newest', 'Random');
    const check = fc.property(
      fc.shuffledSubarray(machines, { minLength: 8 }),
      policies,
      (shuffled, policy) => firstFive(shuffled, policy) === firstFive(machines, policy),
    );
    await expect(fc.assert(check)).resolves.toBeUndefined();
  });
});
