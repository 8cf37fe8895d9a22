import { describe, expect, test } from 'vitest';
import { revisionBump } from '../../../../domain/kubeadm/restore-data.ts';
import { replicasToName } from '../../../../domain/plan/name-machines.ts';
import { type RecoverySurvey, decideRecovery } from '../../../../domain/recovery/decide-recovery.ts';
import { specificationThatRan } from '../../../../domain/recovery/restorable.ts';
import { controlPlaneTemplate } from '../../../../domain/rollout/machine-template.ts';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import type { Machine } from '../../../../domain/state/machine.ts';
import { mapOwners } from '../../../../domain/state/owner.ts';
import { healthyFacts } from '../../../healthy-facts.ts';
import { desired, machine, now } from '../support/clusters.ts';
import { pass } from '../support/lifecycle.ts';
import { backup, recovering, running, surveyOf, recoveredAt } from './recoveries.ts';
import { starts, endSteps } from '../support/steps.ts';

const [older, current] = ['v1.33.13', 'v1.34.4'];
const onHosts = { infrastructure: { ssh: {}, extraMounts: [] } };

/** Returns a running cluster on hosts, behind its owner's load balancer. */
function hosted(controlPlanes: number, workers: number): ClusterState {
  const state = running(controlPlanes, workers);
  const wanted = { ...mapOwners(state.desired, (owner) => ({ ...owner, ...onHosts })), endpoint: { host: '192.0.2.1', port: 6443 } };
  return { ...state, desired: wanted, machines: state.machines.map((each) => ({ ...each, ...onHosts })) };
}

const noFreeHost = { freeHosts: { 'kubeadmcontrolplane/demo-control-plane': 0, 'machinedeployment/demo-md-0': 0 } };
const but = ({ machines }: ClusterState, ...names: readonly string[]) => machines.filter(({ name }) => !names.includes(name));
const nodesOf = (machines: readonly Machine[], version = current) => Object.fromEntries(machines.map(({ name }) => [name, version]));
const holding = (node: string) => ({ data: [{ nodes: [node], claims: ['shop/db'] }] });

/** Lets every step succeed, and returns the steps of each round with the state at the end. */
function play(begun: ClusterState) {
  const rounds: string[] = [];
  let state = begun;
  while (state.recovery !== undefined && rounds.length < 20) {
    const facts = healthyFacts(state.machines.filter(({ phase }) => phase !== 'Deleting'));
    rounds.push(starts(state, facts).join(', '));
    state = endSteps(pass(state, recoveredAt, facts).state, { kind: 'done' }, [], recoveredAt);
  }
  return { rounds: rounds.filter((round) => round !== ''), state };
}

describe('a recovery without a free host', () => {
  const three = hosted(3, 1);
  const own = { desired: three.desired, nodes: nodesOf(three.machines) };

  test('resets all control planes before it restores one, and removes the former data last', () => {
    const { rounds, state } = play(recovering(three, own, surveyOf(three.machines, noFreeHost)));
    expect(rounds).toEqual([
      'StopControlPlane, ResetMachine cp-1, ResetMachine cp-2, ResetMachine cp-3',
      'RestoreControlPlane cp-1',
      'PrepareControlPlane cp-2, PrepareControlPlane cp-3',
      'JoinControlPlane cp-2',
      'JoinControlPlane cp-3',
      'RemoveFormerData',
    ]);
    expect(state.machines).toMatchObject(three.machines.map(({ name, address }) => ({ name, address, phase: 'Running' })));
  });

  test('keeps hosts that the backup would not choose, and names them', () => {
    const infrastructure = { ssh: { pool: 'former' }, extraMounts: [] };
    const facts = { ...own, desired: { ...three.desired, controlPlane: { ...three.desired.controlPlane, infrastructure } } };
    const survey = surveyOf(three.machines, noFreeHost);
    const named = decideRecovery(three, backup(facts), survey).reasons.flatMap((line) => /^(\S+) stays on its host/.exec(line)?.[1] ?? []);
    expect(named).toEqual(['cp-1', 'cp-2', 'cp-3']);
    expect(play(recovering(three, facts, survey)).rounds.join()).not.toContain('RemoveMachine');
  });

  test.for([[['cp-1']], [['cp-1', 'cp-3']]])('succeeds without %j, and leaves the missing replicas to a scale', ([lost = []]) => {
    const begun = recovering(three, own, surveyOf(but(three, ...lost), noFreeHost));
    expect(replicasToName(begun, 'Running').controlPlane.replicas).toBe(0);
    const { state } = play(begun);
    expect(state.machines.map(({ name }) => name)).toEqual(but(three, ...lost).map(({ name }) => name));
    expect(state.operations.slice(-2)).toMatchObject([
      { verb: 'recover', phase: 'Succeeded' },
      { verb: 'scale', phase: 'Running', actor: 'slipway' },
    ]);
  });

  test.for<readonly [string, Partial<RecoverySurvey>, string]>([
    ['no control plane answers', { answering: [] }, 'no host is free'],
    ['their hosts have other keys', { withOtherKey: ['cp-1', 'cp-2', 'cp-3'] }, 'another host key'],
    ['the load balancer is gone', { lacksEndpoint: 'no balancer' }, 'no balancer'],
    ["the backup's version is not set up", { lacksSoftware: 'run set-up' }, 'run set-up'],
  ])('is refused if %s', ([, found, reason]) => {
    const decision = decideRecovery(
      three,
      backup({ ...own, kubernetesVersion: older }),
      surveyOf(three.machines, { ...noFreeHost, ...found }),
    );
    expect(decision).toEqual({ action: 'refuse', reasons: [expect.stringContaining(reason)] });
  });
});

const beforeUpgrade = ({ desired: wanted, machines }: ClusterState) => ({
  desired: wanted,
  kubernetesVersion: older,
  nodes: nodesOf(machines, older),
});

describe('workers in a recovery', () => {
  const [docker, hosts] = [running(1, 2), hosted(1, 2)];

  test('on hosts they go back to the version of the backup, one at a time', () => {
    const { rounds, state } = play(recovering(hosts, beforeUpgrade(hosts), surveyOf(hosts.machines, noFreeHost)));
    expect(rounds.slice(2, -1)).toEqual(['ResetMachine w-1', 'JoinWorker w-1', 'ResetMachine w-2', 'JoinWorker w-2']);
    expect([...state.machines, ...state.desired.machineDeployments].map(({ version }) => version)).toEqual(Array(4).fill(older));
  });

  test('in Docker they are replaced for that, and one with data is kept', () => {
    const survey = surveyOf(docker.machines, holding('w-2'));
    expect(decideRecovery(docker, backup(beforeUpgrade(docker)), survey).reasons).toEqual([
      expect.stringMatching(/^cp-1 is removed with its disk/),
      expect.stringMatching(/^w-2 is kept in breakfix with the data of claim shop\/db/),
      expect.stringMatching(/^w-1 is removed with its disk/),
    ]);
    expect(recovering(docker, beforeUpgrade(docker), survey).machines.map(({ deletion }) => deletion?.keep)).toEqual([
      undefined,
      undefined,
      true,
    ]);
  });

  test('a new installation finds an upgrade and a volume that are newer than its backup', () => {
    const unknown = machine('w-3', 'Provisioned', { ...onHosts, deletion: { actor: 'ada', at: now, reason: 'it is not in the backup' } });
    const state = { ...hosts, machines: [...hosts.machines, unknown] };
    const survey = surveyOf(state.machines, { ...holding('w-3'), kubelets: { 'w-1': 'v1.35.0' } });
    expect(decideRecovery(state, backup({ desired: hosts.desired, nodes: nodesOf(hosts.machines) }), survey).reasons.slice(1)).toEqual([
      expect.stringMatching(/^w-1 goes from v1.35.0 to v1.34.4/),
      expect.stringMatching(/^w-3 is kept in breakfix/),
    ]);
  });

  test('of those that are newer than the backup, the one with data takes the free place', () => {
    const restorable = backup({ desired: desired(1, 1), nodes: { 'cp-1': current, 'w-0': current } });
    expect(decideRecovery(docker, restorable, surveyOf(docker.machines, holding('w-2'))).reasons.slice(1)).toEqual([
      expect.stringMatching(/^w-2 is newer than the backup: .* the files of claim shop\/db stay/),
      'w-1 is removed with its disk: the backup has fewer replicas',
    ]);
  });
});

test('the backup from before a rollout restores the templates that ran, not those that were asked for', () => {
  const ran = desired(1, 1);
  const asked = mapOwners(desired(1, 2), (owner) => ({ ...owner, version: 'v1.35.0', infrastructure: { image: 'bad', extraMounts: [] } }));
  const machines = [machine('cp-1', 'Running', { template: controlPlaneTemplate(ran.controlPlane, current).hash })];
  expect(specificationThatRan({ desired: asked, machines, kubernetesVersion: current }, [ran, asked])).toEqual(desired(1, 2));
});

const after = (etcdRevision: number, acceptedAt: number) => etcdRevision + revisionBump({ backup: backup({ etcdRevision }), acceptedAt });

test("a second restore raises etcd's revision above that of the first, whichever backup it uses", () => {
  expect(after(500, now + 60_000)).toBeGreaterThan(after(9000, now) + 1_000_000);
});

test('so does a third one, after a restore of a backup that was taken between the first two', () => {
  const second = after(after(500, now) + 10, now + 60_000);
  expect(after(500, now + 120_000)).toBeGreaterThan(second);
});
