import { describe, expect, test } from 'vitest';
import { remediate } from '../../../../domain/commands/remediate.ts';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import type { OperationVerb } from '../../../../domain/state/operation-kinds.ts';
import type { OperationPhase } from '../../../../domain/state/operation.ts';
import { planSteps } from '../../../../domain/plan/plan-steps.ts';
import { healthyFacts } from '../../../healthy-facts.ts';
import { wholeCluster } from '../rollout/support/rolling.ts';
import { withOperations, machinesIn, accepted, acceptedCluster, clusterWith, desired, machine, now, step } from '../support/clusters.ts';
import { blockNewest } from '../support/newest-operation.ts';
import type { Step, StepKind } from '../../../../domain/state/step.ts';
import { starts } from '../support/steps.ts';
import { replaced } from '../support/commands.ts';

type Row = {
  readonly name: string;
  readonly state: ClusterState;
  /** The action that the planner is expected to return; undefined means 'start'. */
  readonly action?: 'wait' | 'finished';
  /** The steps that the planner is expected to start, each as "Kind machine: reason". */
  readonly start?: readonly string[];
  /** What the planner is expected to wait for, each as "subject: reason". */
  readonly waiting?: readonly string[];
};

/** Returns the state of a cluster that is being created, with the given Machine phases and steps. */
const deleting = (state: ClusterState): ClusterState => ({ ...state, phase: 'Deleting' });
const creating = (phases: Parameters<typeof machinesIn>[0], ...steps: readonly Step[]) => clusterWith(machinesIn(phases), { steps });
const withAddons = (...of: Parameters<typeof creating>): ClusterState => ({ ...creating(...of), addonsReady: true });
const inPhase = (state: ClusterState, phase: OperationPhase, verb: OperationVerb = 'create') => withOperations(state, { phase, verb });
const on = (name: string, kind: StepKind, state: Step['state'] = 'Running') => step(kind, { machine: name, state });

const sideBySide = 'Machines are provisioned side by side';
const noTurn = 'preparing a join does not change etcd, so it need not wait';
const prepared = (name: string) => on(name, 'PrepareControlPlane', 'Done');
const joinsFirst = (name: string) => `${name} goes first: one membership change at a time`;
const noApi = 'the control plane is not initialized yet';
const unready = 'its Node has not been Ready yet';

const rows: readonly Row[] = [
  {
    name: 'only the infrastructure step starts until the infrastructure exists',
    state: acceptedCluster({ controlPlanes: 3, workers: 2 }),
    start: ['EnsureInfrastructure: network, endpoint and secrets come first'],
  },
  {
    name: 'other steps wait while the infrastructure is being created',
    state: { ...acceptedCluster(), steps: [step('EnsureInfrastructure')] },
    action: 'wait',
    waiting: ['demo: cluster/demo/infrastructure is running'],
  },
  {
    name: 'all Machines are provisioned at once',
    state: creating({ 'cp-1': 'Pending', 'cp-2': 'Pending', 'cp-3': 'Pending', 'w-1': 'Pending' }),
    start: ['cp-1', 'cp-2', 'cp-3', 'w-1'].map((name) => `ProvisionMachine ${name}: ${sideBySide}`),
  },
  {
    name: 'a Machine whose provisioning was interrupted is provisioned again',
    state: creating({ 'cp-1': 'Provisioning' }, on('cp-1', 'ProvisionMachine', 'Cancelled')),
    start: [`ProvisionMachine cp-1: ${sideBySide}`],
  },
  {
    name: 'the first provisioned control-plane Machine runs kubeadm init, and the others wait',
    state: creating({ 'cp-1': 'Provisioned', 'cp-2': 'Provisioned', 'w-1': 'Provisioned' }),
    start: ['InitControlPlane cp-1: the first control-plane Machine starts the cluster'],
    waiting: [`cp-2: ${joinsFirst('cp-1')}`, `w-1: ${noApi}`],
  },
  {
    name: 'whichever control-plane Machine is provisioned first runs kubeadm init, without waiting for a slow one',
    state: creating({ 'cp-1': 'Provisioning', 'cp-2': 'Provisioned' }, on('cp-1', 'ProvisionMachine')),
    start: ['InitControlPlane cp-2: the first control-plane Machine starts the cluster'],
  },
  {
    name: 'while kubeadm init runs, no other Machine joins or initializes',
    state: creating({ 'cp-1': 'Bootstrapping', 'cp-2': 'Provisioned', 'w-1': 'Provisioned' }, on('cp-1', 'InitControlPlane')),
    action: 'wait',
    waiting: ['cp-1: cluster/demo/machine/cp-1/init is running', `cp-2: ${joinsFirst('cp-1')}`, `w-1: ${noApi}`],
  },
  {
    name: 'a Blocked kubeadm init is retried on the same Machine, not on another',
    state: creating({ 'cp-1': 'Provisioned', 'cp-2': 'Bootstrapping' }, on('cp-2', 'InitControlPlane', 'Blocked')),
    start: ['InitControlPlane cp-2: the first control-plane Machine starts the cluster'],
    waiting: [`cp-1: ${joinsFirst('cp-2')}`],
  },
  {
    name: 'once the API answers, the add-ons, the preparation of further control planes and all worker joins start',
    state: creating(
      { 'cp-1': 'Joined', 'cp-2': 'Provisioned', 'cp-3': 'Provisioned', 'w-1': 'Provisioned', 'w-2': 'Provisioned' },
      on('cp-1', 'InitControlPlane'),
    ),
    start: [
      'InstallAddons: the API server answers',
      `PrepareControlPlane cp-2: ${noTurn}`,
      `PrepareControlPlane cp-3: ${noTurn}`,
      'JoinWorker w-1: the API server answers; workers join side by side',
      'JoinWorker w-2: the API server answers; workers join side by side',
    ],
  },
  {
    name: 'the control plane that is prepared first joins first, while the other is still being prepared',
    state: withAddons(
      { 'cp-1': 'Running', 'cp-2': 'Provisioned', 'cp-3': 'Provisioned' },
      on('cp-2', 'PrepareControlPlane'),
      prepared('cp-3'),
    ),
    start: ["JoinControlPlane cp-3: no other change of etcd's membership is running"],
    waiting: [`cp-2: ${joinsFirst('cp-3')}`],
  },
  {
    name: 'no control plane joins before it is prepared',
    state: withAddons({ 'cp-1': 'Running', 'cp-2': 'Provisioned' }, on('cp-2', 'PrepareControlPlane')),
    action: 'wait',
    waiting: ['cp-2: cluster/demo/machine/cp-2/prepare is running'],
  },
  {
    name: 'the preparation of a control plane is repeated if it was blocked or cancelled',
    state: withAddons({ 'cp-1': 'Running', 'cp-2': 'Provisioned' }, on('cp-2', 'PrepareControlPlane', 'Cancelled')),
    start: [`PrepareControlPlane cp-2: ${noTurn}`],
  },
  {
    name: 'a joining control plane holds up other control planes, but not workers',
    state: withAddons(
      { 'cp-1': 'Running', 'cp-2': 'Bootstrapping', 'cp-3': 'Provisioned', 'w-1': 'Provisioned' },
      on('cp-2', 'JoinControlPlane'),
      prepared('cp-3'),
    ),
    start: ['JoinWorker w-1: the API server answers; workers join side by side'],
    waiting: [`cp-3: ${joinsFirst('cp-2')}`],
  },
  {
    name: 'a control plane whose join has only just started also holds up the others',
    state: withAddons(
      { 'cp-1': 'Running', 'cp-2': 'Provisioned', 'cp-3': 'Provisioned' },
      prepared('cp-2'),
      on('cp-3', 'JoinControlPlane'),
    ),
    action: 'wait',
    waiting: ['cp-3: cluster/demo/machine/cp-3/join is running', 'cp-2: cp-3 joins first: one membership change at a time'],
  },
  {
    name: 'once a control plane has joined, the next one may join before its Node is Ready',
    state: withAddons({ 'cp-1': 'Running', 'cp-2': 'Joined', 'cp-3': 'Provisioned' }, on('cp-2', 'JoinControlPlane'), prepared('cp-3')),
    start: ["JoinControlPlane cp-3: no other change of etcd's membership is running"],
  },
  {
    name: 'Nodes that never became Ready are waited for again, each by the init or join step of its Machine',
    state: withAddons(
      { 'cp-1': 'Joined', 'cp-2': 'Joined', 'w-1': 'Joined' },
      on('cp-1', 'InitControlPlane', 'Blocked'),
      on('cp-2', 'JoinControlPlane', 'Cancelled'),
    ),
    start: [`InitControlPlane cp-1: ${unready}`, `JoinControlPlane cp-2: ${unready}`, `JoinWorker w-1: ${unready}`],
  },
  {
    name: 'the only joined control plane counts as the initialized one, even if its init step is no longer recorded',
    state: withAddons({ 'cp-1': 'Joined', 'cp-2': 'Provisioned' }, prepared('cp-2')),
    start: [`InitControlPlane cp-1: ${unready}`, "JoinControlPlane cp-2: no other change of etcd's membership is running"],
  },
  {
    name: 'an operation does not finish while add-ons are still being applied',
    state: creating({ 'cp-1': 'Running' }, step('InstallAddons')),
    action: 'wait',
    waiting: ['demo: cluster/demo/addons is running'],
  },
  {
    name: 'an operation finishes when all Nodes are Ready and the add-ons are applied',
    state: withAddons({ 'cp-1': 'Running', 'w-1': 'Running' }),
    action: 'finished',
  },
  {
    name: 'adopting an existing cluster plans the same steps as a create',
    state: inPhase(creating({ 'cp-1': 'Running', 'w-1': 'Running' }), 'Running', 'adopt'),
    start: ['InstallAddons: the API server answers'],
  },
  {
    name: 'a delete waits for steps that are still running',
    state: inPhase(creating({ 'cp-1': 'Provisioning' }, on('cp-1', 'ProvisionMachine')), 'Running', 'delete'),
    action: 'wait',
    waiting: ['cp-1: cluster/demo/machine/cp-1/provision is running'],
  },
  {
    name: 'a delete removes everything in one step',
    state: deleting(inPhase(creating({ 'cp-1': 'Running' }), 'Running', 'delete')),
    start: ['DeleteCluster: deletion of the cluster was requested'],
  },
  {
    name: 'a delete of a cluster that never got its infrastructure still removes any leftovers',
    state: deleting(inPhase(acceptedCluster(), 'Running', 'delete')),
    start: ['DeleteCluster: deletion of the cluster was requested'],
  },
  {
    name: 'undoing a create first looks for data',
    state: inPhase(creating({ 'cp-1': 'Bootstrapping' }), 'Undoing'),
    start: ['PrepareUndo: the create has failed, and --on-failure=undo deletes what it has made'],
  },
  {
    name: 'undoing a create then removes the cluster as a delete does',
    state: deleting(inPhase(creating({ 'cp-1': 'Bootstrapping' }), 'Undoing')),
    start: ['DeleteCluster: deletion of the cluster was requested'],
  },
  {
    name: 'an operation finishes when the removal of the cluster is done',
    state: deleting(inPhase(creating({ 'cp-1': 'Pending' }, step('DeleteCluster', { state: 'Done' })), 'Undoing')),
    action: 'finished',
  },
  {
    name: 'a cancelled operation starts nothing and waits for its steps',
    state: inPhase(creating({ 'cp-1': 'Provisioning', 'w-1': 'Pending' }, on('cp-1', 'ProvisionMachine')), 'Cancelling'),
    action: 'wait',
    waiting: ['cp-1: cluster/demo/machine/cp-1/provision is running'],
  },
  { name: 'a blocked operation starts nothing', state: inPhase(creating({ 'cp-1': 'Pending' }), 'Blocked'), action: 'wait' },
  ...(['Cancelled', 'Undone', 'Failed', 'Succeeded'] as const).map((phase) => ({
    name: `an operation that is ${phase} starts nothing`,
    state: inPhase(creating({ 'cp-1': 'Pending' }), phase),
    action: 'finished' as const,
  })),
  { name: 'no step is planned without an operation', state: { ...creating({ 'cp-1': 'Pending' }), operations: [] }, action: 'finished' },
];

function started(state: ClusterState): readonly string[] {
  return planSteps(state).start.map(({ kind, machine: name }) => `${kind} ${name}`);
}

describe('planning the next steps of a cluster', () => {
  test.each(rows)('the planner chooses the next steps: $name', ({ state, action = 'start', start = [], waiting = [] }) => {
    const plan = planSteps(state);
    expect(
      plan.start.map(({ kind, machine: name, reasons }) => `${kind}${name === undefined ? '' : ` ${name}`}: ${reasons.join('; ')}`),
    ).toEqual(start);
    expect(plan.waiting.map(({ subject, reasons }) => `${subject}: ${reasons.join('; ')}`)).toEqual(waiting);
    expect(plan.action).toBe(action);
  });

  test.each(['Pending', 'Provisioning', 'Provisioned', 'Bootstrapping'] as const)(
    'a surplus worker that is %s is removed, and no other step begins on it',
    (phase) => {
      const state = { ...withAddons({ 'cp-1': 'Running', 'w-1': 'Running', 'w-2': phase }), desired: desired(1, 1) };
      expect(starts(state)).toEqual(['RemoveMachine w-2']);
    },
  );

  test('a joining control plane does not run kubeadm init when the previous control plane is being removed', () => {
    const machines = [machine('cp-1', 'Deleting'), machine('cp-2', 'Joined')];
    const steps = [step('RemoveMachine', { machine: 'cp-1' }), step('JoinControlPlane', { machine: 'cp-2' })];
    const state = { ...clusterWith(machines, { addonsReady: true, steps }), desired: desired(1, 0) };
    expect(planSteps(state, healthyFacts(machines)).start).toEqual([]);
    const forgotten = { ...state, steps: steps.slice(0, 1) };
    expect(planSteps(forgotten, healthyFacts(machines)).start).toMatchObject([{ kind: 'InitControlPlane', machine: 'cp-2' }]);
  });

  test('while etcd has lost its majority, only a recovery begins steps', () => {
    const state = creating({ 'cp-1': 'Running', 'cp-2': 'Running', 'cp-3': 'Running', 'w-1': 'Running', 'w-2': 'Pending' });
    const message = 'etcd has lost its majority: 2 of 3 members do not answer';
    const lost = { ...state, health: { lost: [], quorumLost: { message, since: now } } };
    expect(planSteps(inPhase(lost, 'Running', 'scale'))).toMatchObject({
      action: 'wait',
      start: [],
      waiting: [{ subject: 'demo-control-plane', reasons: [`${message}; no step starts until it is back`], recheck: true }],
      recheckMs: 5000,
    });
    expect(started(inPhase(lost, 'Running', 'recover'))).toEqual(['ProvisionMachine w-2', 'InstallAddons undefined']);
    expect(started(inPhase(state, 'Running', 'scale'))).toEqual(['ProvisionMachine w-2', 'InstallAddons undefined']);
  });

  test('the remediation that reboots a Machine ends when the Machine is healthy, even while a replacement in the same pool is Blocked', () => {
    const evidence = { at: 'step: join', error: 'KubeadmFailedError', message: 'no', attempts: 3 };
    const blocked = blockNewest(replaced(wholeCluster(3, 5), 'w-1'), evidence);
    const silent = [{ machine: 'w-2', signal: 'Ready=Unknown' as const, message: 'Node w-2 is silent', since: now }];
    const restarting = accepted(
      remediate({ ...blocked, health: { lost: [], nodes: silent } }, { machine: 'w-2', action: 'restart', actor: 'ada@laptop' }, now),
    );
    const { id = '' } = restarting.operations.at(-1) ?? {};
    expect(planSteps(restarting).operations.get(id)?.start).toContainEqual(
      expect.objectContaining({ kind: 'RestartMachine', machine: 'w-2' }),
    );
    const recovered = restarting.remediations?.map((each) => ({ ...each, endedAt: now, phase: 'Recovered' as const })) ?? [];
    expect(planSteps({ ...restarting, remediations: recovered }).operations.get(id)?.action).toBe('finished');
  });

  test('a plan that starts nothing always gives a reason', () => {
    const silent = rows.filter(({ state, action }) => action !== undefined && planSteps(state).reasons.join('') === '');
    expect(silent.map(({ name }) => name)).toEqual([]);
  });
});
