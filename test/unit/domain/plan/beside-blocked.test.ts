import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { defined } from '../../../../api/defined.ts';
import { currentOperation, type ClusterState } from '../../../../domain/state/cluster-state.ts';
import { startOperation } from '../../../../domain/state/accept-command.ts';
import { markToGo } from '../../../../domain/commands/replace.ts';
import type { Machine, MachinePhase } from '../../../../domain/state/machine.ts';
import { nameMissingMachines, replicasToName } from '../../../../domain/plan/name-machines.ts';
import { planSteps } from '../../../../domain/plan/plan-steps.ts';
import type { OperationVerb } from '../../../../domain/state/operation-kinds.ts';
import type { Step, StepKind } from '../../../../domain/state/step.ts';
import { healthyFacts } from '../../../healthy-facts.ts';
import { resultOf } from '../../../../domain/commands/command.ts';
import { without, withMachine, countingUids, firstPool, accepted, machine, now, step } from '../support/clusters.ts';
import { madeFrom, rollTo, wholeCluster } from '../rollout/support/rolling.ts';
import { replacing, actor } from '../support/commands.ts';
import { starts } from '../support/steps.ts';
import { withPools } from '../rollout/support/desired-changes.ts';

const deletion = { actor: 'ada', at: now };
const bad = { kubeletExtraArgs: { 'max-pods': '9' } };

/** Returns a cluster with three control planes and the pools "a" and "b", each of three workers (a-1, a-2 and so on). */
function twoPools(): ClusterState {
  const whole = wholeCluster(3, 0);
  const pool = firstPool(whole.desired);
  const desired = { ...whole.desired, machineDeployments: ['a', 'b'].map((name) => ({ ...pool, name, replicas: 3 })) };
  const workers = ['a', 'b'].flatMap((owner) => [1, 2, 3].map((index) => machine(`${owner}-${index}`, 'Running', { owner })));
  return { ...whole, desired, machines: madeFrom(desired, [...whole.machines, ...workers]) };
}

/** Returns a cluster with a Blocked cluster-wide operation. By default that operation changes the template of worker pool "a". */
function blocked(
  of: {
    readonly rolls?: readonly string[];
    readonly steps?: readonly Partial<Step>[];
    readonly add?: readonly Machine[];
    readonly verb?: OperationVerb;
  } = {},
): ClusterState {
  const { rolls = ['a'], add = [machine('a-9', 'Bootstrapping', { owner: 'a' })], verb = 'apply' } = of;
  const before = twoPools();
  const machineDeployments = before.desired.machineDeployments.map((pool) =>
    rolls.includes(pool.name) ? { ...pool, nodeRegistration: { ...pool.nodeRegistration, ...bad } } : pool,
  );
  const rolling = rollTo(before, { ...before.desired, machineDeployments });
  const operation = currentOperation(rolling)?.id ?? '';
  const steps = (of.steps ?? [{ kind: 'JoinWorker' as const, machine: 'a-9' }]).map(({ kind = 'JoinWorker', ...facts }) =>
    step(kind, { operation, state: 'Blocked', ...facts }),
  );
  const operations = rolling.operations.map(({ scope, ...each }) =>
    each.id === operation ? { ...each, verb, phase: 'Blocked' as const } : { ...each, ...defined({ scope }) },
  );
  return { ...rolling, operations, steps, machines: [...rolling.machines, ...madeFrom(rolling.desired, add)] };
}

function withPhase(state: ClusterState, name: string, phase: MachinePhase): ClusterState {
  return { ...state, machines: [...state.machines, ...madeFrom(state.desired, [machine(name, phase, { owner: name.slice(0, 1) })])] };
}

/** Returns the cluster's state after a user has requested the replacement of the named Machine. */
function ask(state: ClusterState, name: string): ClusterState {
  const { role = 'worker', owner = '' } = state.machines.find((each) => each.name === name) ?? {};
  const scope = [{ role, name: owner, machine: name }];
  return startOperation(markToGo(state, name, deletion), { verb: 'replace', scope, actor, onFailure: 'block', now });
}
const replaced = (state: ClusterState, name: string): readonly string[] =>
  accepted(replacing(state, name)).operations.map(({ verb, phase }) => `${verb} ${phase}`);

const named = (state: ClusterState): readonly string[] =>
  nameMissingMachines({ desired: replicasToName(state, 'Blocked'), existing: state.machines, newUid: countingUids() }).map(
    ({ owner }) => owner,
  );

describe('replacing Machines while another operation is Blocked', () => {
  const canary = blocked();
  const drain = blocked({ rolls: [], add: [], verb: 'scale', steps: [{ kind: 'RemoveMachine', machine: 'a-3' }] });
  const draining = withMachine(drain, 'a-3', { phase: 'Deleting' });
  const both = blocked({ rolls: ['a', 'b'] });
  const stuckMember = blocked({ steps: [{ kind: 'JoinControlPlane', machine: 'cp-3' }] });

  type Row = {
    readonly name: string;
    readonly state: ClusterState;
    readonly start?: readonly string[];
    readonly names?: readonly string[];
  };
  const rows: readonly Row[] = [
    { name: 'nothing starts if no Machine needs replacing', state: canary },
    {
      name: 'a worker whose replacement was requested is removed, and a new one is created',
      state: ask(canary, 'b-1'),
      start: ['RemoveMachine b-1'],
      names: ['b'],
    },
    {
      name: 'the replacement of a worker is provisioned',
      state: withPhase(without(canary, 'b-1'), 'b-7', 'Pending'),
      start: ['ProvisionMachine b-7'],
    },
    {
      name: 'the replacement of a worker joins',
      state: withPhase(without(canary, 'b-1'), 'b-7', 'Provisioned'),
      start: ['JoinWorker b-7'],
    },
    {
      name: 'a pool whose first new Machine failed to join neither loses an old Machine nor gets a new one',
      state: withPhase(without(ask(canary, 'a-1'), 'a-2'), 'a-8', 'Provisioned'),
    },
    {
      name: 'a pool in a rollout gets no replacement for a lost Machine until one of its new Machines is Ready',
      state: without(both, 'b-1'),
    },
    {
      name: 'a pool in a rollout with a Ready new Machine is brought back to its replicas',
      state: withPhase(without(both, 'b-1', 'b-2', 'b-3'), 'b-7', 'Running'),
      names: ['b', 'b'],
    },
    {
      name: 'a surge Machine of the Blocked rollout does not join',
      state: withPhase(withPhase(without(both, 'b-1'), 'b-7', 'Running'), 'b-8', 'Provisioned'),
    },
    {
      name: 'in a pool where one drain failed, another Machine is removed on request, and its replacement is not created yet',
      state: withPhase(ask(draining, 'a-1'), 'a-7', 'Provisioned'),
      start: ['RemoveMachine a-1', 'JoinWorker a-7'],
    },
    {
      name: 'in a pool where one drain failed, the replacement of another Machine is created once that Machine is gone',
      state: withPhase(without(draining, 'a-1'), 'a-7', 'Provisioned'),
      start: ['JoinWorker a-7'],
      names: ['a'],
    },
    {
      name: 'a control plane whose replacement was requested stays until a new one has been created',
      state: ask(canary, 'cp-1'),
      names: ['demo-control-plane'],
    },
    {
      name: 'a control plane is removed once its replacement is a voting etcd member',
      state: ask({ ...canary, machines: [...canary.machines, ...madeFrom(canary.desired, [machine('cp-4', 'Running')])] }, 'cp-1'),
      start: ['RemoveMachine cp-1'],
    },
    { name: 'a control plane with a Blocked step is not changed further', state: ask(stuckMember, 'cp-1') },
    {
      name: 'workers are replaced while a control-plane step is Blocked',
      state: ask(stuckMember, 'b-1'),
      start: ['RemoveMachine b-1'],
      names: ['b'],
    },
    {
      name: 'a control plane whose configuration could not be uploaded is not changed further',
      state: ask(blocked({ add: [], steps: [{ kind: 'UploadConfig' }] }), 'cp-1'),
    },
    {
      name: 'nothing is replaced while the cluster is paused',
      state: { ...withPhase(without(canary, 'b-1'), 'b-7', 'Pending'), paused: deletion },
    },
    {
      name: 'a Blocked create replaces nothing, because it creates all Machines itself',
      state: without(blocked({ verb: 'create' }), 'b-1'),
    },
  ];
  test.each(rows)('while another operation is Blocked: $name', ({ state, start = [], names = [] }) => {
    expect(starts(state).toSorted()).toEqual(start.toSorted());
    expect(named(state)).toEqual(names);
  });

  test('Slipway does not repair a pool that a Blocked operation is scaling up', () => {
    const grown = { ...canary, desired: withPools({ replicas: 5 })(canary.desired) };
    expect(starts(withPhase(grown, 'b-7', 'Provisioned'))).toEqual([]);
    expect(named(grown)).toEqual([]);
    expect(named(without(grown, 'b-1'))).toEqual(['b']);
  });

  test('replacing a Machine supersedes a Blocked operation on its own pool, but not one on another pool', () => {
    expect(replacing(canary, 'b-1')).toMatchObject({ answer: { result: 'started' }, reasons: [expect.stringContaining('stays Blocked')] });
    expect(replacing(canary, 'cp-1')).toMatchObject({ answer: { result: 'started' }, reasons: [expect.stringContaining('stays Blocked')] });
    expect(replacing({ ...canary, paused: deletion }, 'b-1')).toMatchObject({
      answer: { result: 'started' },
      reasons: [expect.stringContaining('stays Blocked'), expect.stringContaining('is resumed')],
    });
    expect(resultOf(replacing(ask(canary, 'b-1'), 'b-1'))).toBe('attached');
    expect(resultOf(replacing(canary, 'a-9'))).toBe('started');
    expect(resultOf(replacing(canary, 'a-1'))).toBe('started');
    expect(resultOf(replacing(stuckMember, 'cp-1'))).toBe('started');
    expect(resultOf(replacing(twoPools(), 'b-1'))).toBe('started');
    expect(replaced(canary, 'b-1').slice(-2)).toEqual(['apply Blocked', 'replace Running']);
    expect(replaced(canary, 'a-1').slice(-2)).toEqual(['apply Superseded', 'replace Running']);
  });
});

describe('for any combination of Blocked steps and lost Machines, the planner', () => {
  const phases: readonly MachinePhase[] = ['Pending', 'Provisioned', 'Bootstrapping', 'Joined', 'Running', 'Deleting'];
  const kinds: readonly StepKind[] = ['ProvisionMachine', 'JoinWorker', 'RemoveMachine'];
  const lot = fc.record({
    rolls: fc.subarray(['a', 'b']),
    stuck: fc.record({
      name: fc.constantFrom('a-1', 'a-9', 'b-1', 'b-9', 'cp-2'),
      kind: fc.constantFrom(...kinds, 'JoinControlPlane' as const),
    }),
    workers: fc.array(fc.constantFrom(...phases), { minLength: 8, maxLength: 8 }),
    gone: fc.subarray(['a-2', 'a-3', 'b-2', 'b-3']),
    asked: fc.subarray(['a-1', 'a-2', 'b-1', 'b-2', 'cp-1', 'cp-2']),
  });

  test('the planner never restarts a Blocked step, creates a surplus Machine, or adds a control plane while another is Blocked', async () => {
    await fc.assert(
      fc.property(lot, ({ rolls, stuck, workers, gone, asked }) => {
        const base = blocked({
          rolls,
          add: ['a', 'b'].map((owner) => machine(`${owner}-9`, 'Pending', { owner })),
          steps: [{ kind: stuck.kind, machine: stuck.name }],
        });
        const names = base.machines.filter(({ role }) => role === 'worker').map(({ name }) => name);
        const machines = base.machines.map((each) =>
          each.role === 'worker' ? { ...each, phase: workers[names.indexOf(each.name)] ?? each.phase } : each,
        );
        const state = asked.reduce(ask, without({ ...base, machines }, ...gone));
        const { start, surge } = planSteps(state, healthyFacts(state.machines));
        const of = (name: string | undefined): Machine | undefined => state.machines.find((each) => each.name === name);
        expect(surge).toBeUndefined();
        expect(start.map((each) => each.machine)).not.toContain(stuck.name);
        for (const each of start.filter(({ kind }) => kind === 'RemoveMachine')) expect(of(each.machine)?.deletion).toEqual(deletion);
        const members = start.filter(
          (each) => of(each.machine)?.role !== 'worker' && each.kind !== 'PrepareControlPlane' && each.kind !== 'ProvisionMachine',
        );
        expect(members.length).toBeLessThanOrEqual(stuck.name === 'cp-2' ? 0 : 1);
        for (const owner of ['a', 'b']) {
          const coming = start.filter((each) => each.kind !== 'RemoveMachine' && of(each.machine)?.owner === owner);
          const serving = state.machines.filter(
            (each) => each.owner === owner && each.deletion === undefined && (each.phase === 'Joined' || each.phase === 'Running'),
          );
          expect(coming.length === 0 || serving.length + coming.length <= 3).toBe(true);
          const isHeld = of(stuck.name)?.owner === owner && stuck.kind !== 'RemoveMachine';
          expect(isHeld && start.some((each) => of(each.machine)?.owner === owner)).toBe(false);
        }
      }),
      { numRuns: 500 },
    );
  });
});
