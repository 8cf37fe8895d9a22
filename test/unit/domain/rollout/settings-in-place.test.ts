import { expect, test } from 'vitest';
import { resume } from '../../../../domain/commands/resume.ts';
import { accepted, withOperations } from '../support/clusters.ts';
import { actor, applying } from '../support/commands.ts';
import { changed, end, factsOf, later, onHosts, pass, planOf, to, untilStep } from './support/on-hosts.ts';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import type { DesiredControlPlane, ExtraArgs } from '../../../../api/desired-cluster.ts';
import { mapObserved } from '../../../../domain/state/observation.ts';
import { runningSteps } from '../../../../domain/state/plan-parts.ts';
import { settingsRestoredError } from '../../../../domain/steps/record-upgrade.ts';
import { warnOfLeftParts } from '../../../../domain/rollout/template-parts.ts';
import { warnOfArguments } from '../../../../domain/kubeadm/argument-effects.ts';
import { warnOfIgnored } from '../../../../api/compare/compare-desired.ts';

const lone = onHosts({ lone: true });
const { clusterConfiguration: config, bootstrap, joinNodeRegistration: join } = lone.desired.controlPlane;
type Change = Partial<DesiredControlPlane>;

const apiServer = (fields: object): Change => ({ clusterConfiguration: { ...config, apiServer: { ...config.apiServer, ...fields } } });
const etcd = (extraArgs: ExtraArgs): Change => ({ clusterConfiguration: { ...config, etcd: { extraArgs } } });
const kubelet = (kubeletExtraArgs: ExtraArgs): Change => ({ joinNodeRegistration: { ...join, kubeletExtraArgs } });
const file = (path: string, ref = 'a', append = false): Change => ({
  bootstrap: { ...bootstrap, files: [{ path, owner: 'root:root', permissions: '0600', content: { ref }, append }] },
});
const argument = apiServer({ extraArgs: { v: '3' } });
const apply = (state: ClusterState, controlPlane: Change) => applying(state, changed(state.desired, { controlPlane }), {}, later);
const inPlace = (state: ClusterState) => planOf(state).filter(({ kind }) => kind === 'ConfigureMachine');

test.for<readonly [string, Change, string]>([
  ["an API server's argument", argument, 'kube-apiserver, kubelet'],
  ["etcd's argument", etcd({ 'quota-backend-bytes': '1' }), 'etcd, kubelet'],
  ["a kubelet's argument", kubelet({ v: '3' }), 'kubelet'],
  ['a name in the certificate', apiServer({ certSANs: ['api.example.com'] }), 'nothing'],
  ['a file that no program reads', file('/etc/motd'), 'nothing'],
  ['a static Pod', file('/etc/kubernetes/manifests/vip.yaml'), 'the static Pod of /etc/kubernetes/manifests/vip.yaml'],
  ['the usual taint', { joinNodeRegistration: { ...join, taints: [] } }, 'nothing'],
  ['noProfiling', { safeguards: { noProfiling: true } }, 'kube-apiserver, kube-controller-manager, kube-scheduler, kubelet'],
])('%s changes in place', ([, change, restarted]) => {
  expect(inPlace(accepted(apply(lone, change))).map(({ reasons }) => reasons[0])).toEqual([`restarts ${restarted}`]);
});

test('a file restarts the component that mounts it', () => {
  const mounted = apiServer({ extraVolumes: [{ name: 'policy', hostPath: '/etc/policy/', mountPath: '/policy' }] });
  const state = onHosts({ controlPlane: { ...mounted, ...file('/etc/policy/a') } });
  expect(inPlace(accepted(apply(state, file('/etc/policy/a', 'b'))))[0]?.reasons).toContain('restarts kube-apiserver, kubelet');
});

test.for<readonly [string, Change]>([
  ['preKubeadmCommands', { bootstrap: { ...bootstrap, preKubeadmCommands: [{ ref: 'a' }] } }],
  ['the file /etc/hosts', file('/etc/hosts', 'a', true)],
  ['kubelet --node-labels', kubelet({ 'node-labels': 'a=b' })],
  ['etcd --data-dir', etcd({ 'data-dir': '/srv' })],
])('refusal and plan name %s as what needs a new Machine', ([part, change]) => {
  const words = `a change of ${part} needs a new Machine`;
  expect(apply(lone, change)).toMatchObject({ action: 'refuse', reasons: [expect.stringContaining(words)] });
  expect(planOf(accepted(apply(onHosts(), change)), 1).flatMap(({ reasons }) => reasons)).toContain(`not changed in place: ${words}`);
});

test('Machines change one at a time, whatever maxUnavailable allows', () => {
  const state = onHosts({ controlPlanes: 3, workers: 3, pool: { rollout: { maxUnavailable: 3 } } });
  const desired = changed(state.desired, { controlPlane: argument, pool: { nodeRegistration: { ...join, kubeletExtraArgs: { v: '3' } } } });
  expect(new Set(inPlace(accepted(applying(state, desired, {}, later))).map(({ round }) => round)).size).toBe(6);
});

test('settings come before the version', () => {
  const steps = planOf(accepted(apply(lone, { ...argument, version: to })));
  expect(steps.flatMap(({ kind, machine }) => (machine === undefined ? [] : kind))).toEqual(['ConfigureMachine', 'UpgradeMachine']);
});

test.for([
  [settingsRestoredError, 0],
  ['SshTimeoutError', 1],
] as const)('an abort after a %s changes %i Machines back', ([error, count]) => {
  const running = untilStep(accepted(apply(lone, argument)), 'ConfigureMachine');
  const blocked = pass(end(running, { kind: 'blocked', evidence: { at: 'there', error, message: 'it failed', attempts: 1 } }));
  expect(inPlace(accepted(resume(blocked, { how: 'abort', actor }, later)))).toHaveLength(count);
});

test('a revert during the step changes the Machine back afterwards', () => {
  const reverted = accepted(applying(untilStep(accepted(apply(lone, argument)), 'ConfigureMachine'), lone.desired, {}, later));
  expect(inPlace(end(reverted, { kind: 'done' }))[0]?.reasons).toContain('restarts kube-apiserver, kubelet');
});

test.for([
  ['APIServerPodHealthy', ['ConfigureMachine']],
  ['SchedulerPodHealthy', []],
] as const)('only a component that gets the new settings may be down: %s', ([down, expected]) => {
  const state = end(untilStep(accepted(apply(lone, argument)), 'UploadConfig'), { kind: 'done' });
  const facts = factsOf(state);
  const components = mapObserved(facts.components, (all) => all.map((pod) => ({ ...pod, healthy: pod.type !== down })));
  expect(runningSteps(pass(state, { ...facts, components })).map(({ kind }) => kind)).toEqual(expected);
});

test('a change of initConfiguration alone gets a warning', () => {
  const init = { initNodeRegistration: { ...join, kubeletExtraArgs: { v: '3' } } };
  const warnings = [init, { ...init, ...kubelet({ v: '3' }) }].map((controlPlane) =>
    warnOfLeftParts(lone.desired, changed(lone.desired, { controlPlane })),
  );
  expect(warnings.map(({ length }) => length)).toEqual([1, 0]);
});

test('the only host of a failed create gets corrected settings when kubeadm runs again', () => {
  const machines = lone.machines.map((each) => ({ ...each, phase: each.role === 'worker' ? 'Provisioned' : 'Bootstrapping' }) as const);
  const failed: ClusterState = { ...withOperations(lone, { phase: 'Blocked' }), phase: 'Provisioning', machines };
  const steps = planOf(accepted(apply(failed, argument)));
  expect(steps.map(({ kind }) => kind)).toEqual(['InitControlPlane', 'JoinWorker']);
});

const usualIssuer = `https://kubernetes.default.svc.${lone.desired.network.serviceDomain}`;

test.for<readonly [ExtraArgs, string]>([
  [{ 'service-account-issuer': 'https://id.example.com' }, 'refuse'],
  [{ 'service-account-issuer': ['https://id.example.com', usualIssuer] }, 'accept'],
  [{ 'api-audiences': 'api' }, 'refuse'],
  [{ 'api-audiences': `api,${usualIssuer}` }, 'accept'],
  [{ 'authorization-mode': 'Node,Webhook' }, 'refuse'],
  [{ 'authorization-mode': 'Node,RBAC,Webhook' }, 'accept'],
])('arguments that would lock out running Pods are refused: %j', ([extraArgs, action]) => {
  expect(apply(lone, apiServer({ extraArgs })).action).toBe(action);
});

test.for<readonly [Change, readonly string[]]>([
  [argument, []],
  [apiServer({ extraArgs: { 'storage-media-type': 'application/json' } }), ['storage-media-type of kube-apiserver: Slipway knows nothing']],
  [etcd({ 'quota-backend-bytes': '1' }), ['refuses all writes']],
  [
    { bootstrap: { ...bootstrap, kubeletConfiguration: { maxPods: 9, imageMaximumGCAge: '1h', seccompDefault: true } } },
    ['ends Pods', 'ignore it'],
  ],
  [{ init: { skipPhases: ['addon/kube-proxy'] } }, ['a running cluster ignores it']],
  [{ bootstrap: { ...bootstrap, ntp: { servers: [] } } }, ['only new ones get it']],
])('the plan says what else a change does, or that it does nothing: %j', ([controlPlane, words]) => {
  const after = changed(lone.desired, { controlPlane });
  expect([...warnOfArguments(lone.desired, after), ...warnOfIgnored(lone.desired, after)]).toEqual(
    words.map((each) => expect.stringContaining(each)),
  );
});

test("Slipway's own host is upgraded last among its owner's", () => {
  const state = onHosts({ controlPlanes: 3, workers: 2 });
  const versions = { controlPlane: { version: to }, pool: { version: to } };
  for (const own of state.machines) {
    const machines = state.machines.map((each) => (each === own ? { ...each, runsSlipway: true as const } : each));
    const steps = planOf(accepted(applying({ ...state, machines }, changed(state.desired, versions), {}, later)));
    expect(steps.findLast(({ kind, role }) => kind === 'UpgradeMachine' && role === own.role)?.machine).toBe(own.name);
  }
});
