import { describe, expect, test } from 'vitest';
import { remediate } from '../../../../domain/commands/remediate.ts';
import { replace } from '../../../../domain/commands/replace.ts';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import type { OperationPhase, OperationVerb } from '../../../../domain/state/operation.ts';
import { planSteps } from '../../../../domain/plan/plan-steps.ts';
import { healthyFacts } from '../../../healthy-facts.ts';
import { wholeCluster } from '../rollout/support/rolling.ts';
import { accepted, acceptedCluster, clusterWith, desired, machine, now, step } from '../support/clusters.ts';
import { blockNewest } from '../support/newest-operation.ts';

type Row = {
  readonly name: string;
  readonly state: ClusterState;
  readonly action: 'start' | 'wait' | 'finished';
  /** Expected steps, as "Kind machine: reason". */
  readonly start?: readonly string[];
  /** Expected waits, as "subject: reason". */
  readonly waiting?: readonly string[];
};

function inPhase(state: ClusterState, phase: OperationPhase, verb: OperationVerb = 'create'): ClusterState {
  return { ...state, operations: state.operations.map((operation) => ({ ...operation, phase, verb })) };
}

const sideBySide = 'Machines are provisioned side by side';
const noTurn = 'a step that changes no etcd membership need not wait';
const prepared = (name: string) => step('PrepareControlPlane', { machine: name, state: 'Done' });
const joinsFirst = (name: string) => `${name} goes first: one membership change at a time`;
const noApi = 'the control plane is not initialized yet';
const unready = 'its Node has not been Ready yet';

const rows: readonly Row[] = [
  {
    name: 'only the infrastructure step starts until the infrastructure exists',
    state: acceptedCluster({ controlPlanes: 3, workers: 2 }),
    action: 'start',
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
    state: clusterWith([machine('cp-1'), machine('cp-2'), machine('cp-3'), machine('w-1')]),
    action: 'start',
    start: ['cp-1', 'cp-2', 'cp-3', 'w-1'].map((name) => `ProvisionMachine ${name}: ${sideBySide}`),
  },
  {
    name: 'a Machine whose provisioning was interrupted is provisioned again',
    state: clusterWith([machine('cp-1', 'Provisioning')], {
      steps: [step('ProvisionMachine', { machine: 'cp-1', state: 'Cancelled' })],
    }),
    action: 'start',
    start: [`ProvisionMachine cp-1: ${sideBySide}`],
  },
  {
    name: 'the first provisioned control-plane Machine runs kubeadm init, and the others wait',
    state: clusterWith([machine('cp-1', 'Provisioned'), machine('cp-2', 'Provisioned'), machine('w-1', 'Provisioned')]),
    action: 'start',
    start: ['InitControlPlane cp-1: the first control-plane Machine starts the cluster'],
    waiting: [`cp-2: ${joinsFirst('cp-1')}`, `w-1: ${noApi}`],
  },
  {
    name: 'whichever control-plane Machine is provisioned first runs kubeadm init, without waiting for a slow one',
    state: clusterWith([machine('cp-1', 'Provisioning'), machine('cp-2', 'Provisioned')], {
      steps: [step('ProvisionMachine', { machine: 'cp-1' })],
    }),
    action: 'start',
    start: ['InitControlPlane cp-2: the first control-plane Machine starts the cluster'],
  },
  {
    name: 'while kubeadm init runs, no other Machine joins or initializes',
    state: clusterWith([machine('cp-1', 'Bootstrapping'), machine('cp-2', 'Provisioned'), machine('w-1', 'Provisioned')], {
      steps: [step('InitControlPlane', { machine: 'cp-1' })],
    }),
    action: 'wait',
    waiting: ['cp-1: cluster/demo/machine/cp-1/init is running', `cp-2: ${joinsFirst('cp-1')}`, `w-1: ${noApi}`],
  },
  {
    name: 'a Blocked kubeadm init is retried on the same Machine, not on another',
    state: clusterWith([machine('cp-1', 'Provisioned'), machine('cp-2', 'Bootstrapping')], {
      steps: [step('InitControlPlane', { machine: 'cp-2', state: 'Blocked' })],
    }),
    action: 'start',
    start: ['InitControlPlane cp-2: the first control-plane Machine starts the cluster'],
    waiting: [`cp-1: ${joinsFirst('cp-2')}`],
  },
  {
    name: 'once the API answers, the add-ons, the preparation of further control planes and all worker joins start',
    state: clusterWith(
      [
        machine('cp-1', 'Joined'),
        machine('cp-2', 'Provisioned'),
        machine('cp-3', 'Provisioned'),
        machine('w-1', 'Provisioned'),
        machine('w-2', 'Provisioned'),
      ],
      { steps: [step('InitControlPlane', { machine: 'cp-1' })] },
    ),
    action: 'start',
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
    state: clusterWith([machine('cp-1', 'Running'), machine('cp-2', 'Provisioned'), machine('cp-3', 'Provisioned')], {
      addonsReady: true,
      steps: [step('PrepareControlPlane', { machine: 'cp-2' }), prepared('cp-3')],
    }),
    action: 'start',
    start: ["JoinControlPlane cp-3: no other change of etcd's membership is running"],
    waiting: [`cp-2: ${joinsFirst('cp-3')}`],
  },
  {
    name: 'no control plane joins before it is prepared',
    state: clusterWith([machine('cp-1', 'Running'), machine('cp-2', 'Provisioned')], {
      addonsReady: true,
      steps: [step('PrepareControlPlane', { machine: 'cp-2' })],
    }),
    action: 'wait',
    waiting: ['cp-2: cluster/demo/machine/cp-2/prepare is running'],
  },
  {
    name: 'the preparation of a control plane is repeated if it was blocked or cancelled',
    state: clusterWith([machine('cp-1', 'Running'), machine('cp-2', 'Provisioned')], {
      addonsReady: true,
      steps: [step('PrepareControlPlane', { machine: 'cp-2', state: 'Cancelled' })],
    }),
    action: 'start',
    start: [`PrepareControlPlane cp-2: ${noTurn}`],
  },
  {
    name: 'a joining control plane holds up other control planes, but not workers',
    state: clusterWith(
      [machine('cp-1', 'Running'), machine('cp-2', 'Bootstrapping'), machine('cp-3', 'Provisioned'), machine('w-1', 'Provisioned')],
      {
        addonsReady: true,
        steps: [step('JoinControlPlane', { machine: 'cp-2' }), prepared('cp-3')],
      },
    ),
    action: 'start',
    start: ['JoinWorker w-1: the API server answers; workers join side by side'],
    waiting: [`cp-3: ${joinsFirst('cp-2')}`],
  },
  {
    name: 'a control plane whose join has only just started also holds up the others',
    state: clusterWith([machine('cp-1', 'Running'), machine('cp-2', 'Provisioned'), machine('cp-3', 'Provisioned')], {
      addonsReady: true,
      steps: [prepared('cp-2'), step('JoinControlPlane', { machine: 'cp-3' })],
    }),
    action: 'wait',
    waiting: ['cp-3: cluster/demo/machine/cp-3/join is running', 'cp-2: cp-3 joins first: one membership change at a time'],
  },
  {
    name: 'once a control plane has joined, the next one may join before its Node is Ready',
    state: clusterWith([machine('cp-1', 'Running'), machine('cp-2', 'Joined'), machine('cp-3', 'Provisioned')], {
      addonsReady: true,
      steps: [step('JoinControlPlane', { machine: 'cp-2' }), prepared('cp-3')],
    }),
    action: 'start',
    start: ["JoinControlPlane cp-3: no other change of etcd's membership is running"],
  },
  {
    name: 'Nodes that never became Ready are waited for again, each by the init or join step of its Machine',
    state: clusterWith([machine('cp-1', 'Joined'), machine('cp-2', 'Joined'), machine('w-1', 'Joined')], {
      addonsReady: true,
      steps: [
        step('InitControlPlane', { machine: 'cp-1', state: 'Blocked' }),
        step('JoinControlPlane', { machine: 'cp-2', state: 'Cancelled' }),
      ],
    }),
    action: 'start',
    start: [`InitControlPlane cp-1: ${unready}`, `JoinControlPlane cp-2: ${unready}`, `JoinWorker w-1: ${unready}`],
  },
  {
    name: 'the only joined control plane counts as the initialized one, even if its init step is no longer recorded',
    state: clusterWith([machine('cp-1', 'Joined'), machine('cp-2', 'Provisioned')], { addonsReady: true, steps: [prepared('cp-2')] }),
    action: 'start',
    start: [`InitControlPlane cp-1: ${unready}`, "JoinControlPlane cp-2: no other change of etcd's membership is running"],
  },
  {
    name: 'an operation does not finish while add-ons are still being applied',
    state: clusterWith([machine('cp-1', 'Running')], { steps: [step('InstallAddons')] }),
    action: 'wait',
    waiting: ['demo: cluster/demo/addons is running'],
  },
  {
    name: 'an operation finishes when all Nodes are Ready and the add-ons are applied',
    state: clusterWith([machine('cp-1', 'Running'), machine('w-1', 'Running')], { addonsReady: true }),
    action: 'finished',
  },
  {
    name: 'an adopt plans the same steps as a create',
    state: inPhase(clusterWith([machine('cp-1', 'Running'), machine('w-1', 'Running')]), 'Running', 'adopt'),
    action: 'start',
    start: ['InstallAddons: the API server answers'],
  },
  {
    name: 'a delete waits for steps that are still running',
    state: inPhase(
      clusterWith([machine('cp-1', 'Provisioning')], { steps: [step('ProvisionMachine', { machine: 'cp-1' })] }),
      'Running',
      'delete',
    ),
    action: 'wait',
    waiting: ['cp-1: cluster/demo/machine/cp-1/provision is running'],
  },
  {
    name: 'a delete removes everything in one step',
    state: inPhase(clusterWith([machine('cp-1', 'Running')]), 'Running', 'delete'),
    action: 'start',
    start: ['DeleteCluster: deletion of the cluster was requested'],
  },
  {
    name: 'a delete of a cluster that never got its infrastructure still removes any leftovers',
    state: inPhase(acceptedCluster(), 'Running', 'delete'),
    action: 'start',
    start: ['DeleteCluster: deletion of the cluster was requested'],
  },
  {
    name: 'undoing a create removes the cluster as a delete does',
    state: inPhase(clusterWith([machine('cp-1', 'Bootstrapping')]), 'Undoing'),
    action: 'start',
    start: ['DeleteCluster: deletion of the cluster was requested'],
  },
  {
    name: 'an operation finishes when the removal of the cluster is done',
    state: inPhase(clusterWith([machine('cp-1')], { steps: [step('DeleteCluster', { state: 'Done' })] }), 'Undoing'),
    action: 'finished',
  },
  {
    name: 'a cancelled operation starts nothing and waits for its steps',
    state: inPhase(
      clusterWith([machine('cp-1', 'Provisioning'), machine('w-1')], { steps: [step('ProvisionMachine', { machine: 'cp-1' })] }),
      'Cancelling',
    ),
    action: 'wait',
    waiting: ['cp-1: cluster/demo/machine/cp-1/provision is running'],
  },
  { name: 'a blocked operation starts nothing', state: inPhase(clusterWith([machine('cp-1')]), 'Blocked'), action: 'wait' },
  ...(['Cancelled', 'Undone', 'Failed', 'Succeeded'] as const).map((phase) => ({
    name: `an operation that is ${phase} starts nothing`,
    state: inPhase(clusterWith([machine('cp-1')]), phase),
    action: 'finished' as const,
  })),
  { name: 'no step is planned without an operation', state: { ...clusterWith([machine('cp-1')]), operations: [] }, action: 'finished' },
];

function started(state: ClusterState): readonly string[] {
  return planSteps(state).start.map(({ kind, machine: name }) => `${kind} ${name}`);
}

describe('planning the next steps of a cluster', () => {
  test.each(rows)('$name', ({ state, action, start = [], waiting = [] }) => {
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
      const machines = [machine('cp-1', 'Running'), machine('w-1', 'Running'), machine('w-2', phase)];
      const grown = clusterWith(machines, { addonsReady: true });
      const [deployment] = grown.desired.machineDeployments;
      const state = {
        ...grown,
        desired: { ...grown.desired, machineDeployments: deployment === undefined ? [] : [{ ...deployment, replicas: 1 }] },
      };
      expect(planSteps(state, healthyFacts(machines)).start.map(({ kind, machine: name }) => `${kind} ${name}`)).toEqual([
        'RemoveMachine w-2',
      ]);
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
    const machines = [
      machine('cp-1', 'Running'),
      machine('cp-2', 'Running'),
      machine('cp-3', 'Running'),
      machine('w-1', 'Running'),
      machine('w-2'),
    ];
    const message = 'etcd has lost its majority: 2 of 3 members do not answer';
    const lost = { ...clusterWith(machines, { addonsReady: false }), health: { lost: [], quorumLost: { message, since: now } } };
    expect(planSteps(inPhase(lost, 'Running', 'scale'))).toMatchObject({
      action: 'wait',
      start: [],
      waiting: [{ subject: 'demo-control-plane', reasons: [`${message}; no step starts until it is back`], recheck: true }],
      recheckMs: 5000,
    });
    expect(started(inPhase(lost, 'Running', 'recover'))).toEqual(['ProvisionMachine w-2', 'InstallAddons undefined']);
    const { health: _health, ...well } = lost;
    expect(started(inPhase(well, 'Running', 'scale'))).toEqual(['ProvisionMachine w-2', 'InstallAddons undefined']);
  });

  test('a restart ends when its Machine is healthy, even while a replacement in the same pool is Blocked', () => {
    const evidence = { at: 'step: join', error: 'KubeadmFailedError', message: 'no', attempts: 3 };
    const replacing = accepted(replace(wholeCluster(3, 5), { machine: 'w-1', actor: 'ada@laptop' }, now));
    const blocked = blockNewest(replacing, evidence);
    const silent = [{ machine: 'w-2', signal: 'Ready=Unknown' as const, message: 'Node w-2 is silent', since: now }];
    const restarting = accepted(
      remediate({ ...blocked, health: { lost: [], nodes: silent } }, { machine: 'w-2', rung: 'restart', actor: 'ada@laptop' }, now),
    );
    const { id = '' } = restarting.operations.at(-1) ?? {};
    expect(planSteps(restarting).operations.get(id)?.start).toContainEqual(
      expect.objectContaining({ kind: 'RestartMachine', machine: 'w-2' }),
    );
    const recovered = restarting.remediations?.map((each) => ({ ...each, endedAt: now, phase: 'Recovered' as const })) ?? [];
    expect(planSteps({ ...restarting, remediations: recovered }).operations.get(id)?.action).toBe('finished');
  });

  test('a plan that starts nothing always gives a reason', () => {
    const silent = rows.filter(({ state, action }) => action !== 'start' && planSteps(state).reasons.join('') === '');
    expect(silent.map(({ name }) => name)).toEqual([]);
  });
});
