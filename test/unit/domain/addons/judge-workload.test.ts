import { describe, expect, test } from 'vitest';
import { decideWait } from '../../../../domain/addons/decide-wait.ts';
import { judgeWorkload, type WorkloadFacts } from '../../../../domain/addons/judge-workload.ts';
import { readRefusal } from '../../../../domain/addons/pod-security.ts';
import type { ContainerStatus, WorkloadObject, WorkloadPod } from '../../../../domain/addons/workload-objects.ts';
import { workloadsOf, type Problem, type WorkloadReference } from '../../../../domain/addons/workloads.ts';

type Kind = WorkloadReference['kind'];

const image = 'registry.invalid/agent:1';
const containers = [{ name: 'main', image }];
const nothing: WorkloadFacts = { pods: [], events: [], nodes: [], namespaceLabels: {} };

function judge(kind: Kind, { spec, status }: WorkloadObject, facts: Partial<WorkloadFacts> = {}) {
  const object = {
    metadata: { uid: 'own', generation: 2 },
    spec: { template: { spec: { containers } }, ...spec },
    status: { observedGeneration: 2, ...status },
  };
  return judgeWorkload({ kind, namespace: 'tools', name: 'agent' }, object, { ...nothing, ...facts });
}

test('workloads are the Deployments, DaemonSets and StatefulSets of apps/v1, each once, with a default namespace', () => {
  const objects = [
    { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'a' } },
    { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'a', namespace: '' } },
    { apiVersion: 'apps/v1', kind: 'StatefulSet', metadata: { name: 'a', namespace: 'own' } },
    { apiVersion: 'apps.example.com/v1', kind: 'DaemonSet', metadata: { name: 'a' } },
    { apiVersion: 'apps/v1', kind: 'ReplicaSet', metadata: { name: 'a' } },
  ];
  expect(workloadsOf(objects, 'tools')).toEqual([
    { kind: 'Deployment', namespace: 'tools', name: 'a' },
    { kind: 'StatefulSet', namespace: 'own', name: 'a' },
  ]);
});

const onDelete = { updateStrategy: { type: 'OnDelete' } };
const oneOfTwoUpdated = { desiredNumberScheduled: 2, updatedNumberScheduled: 1, numberAvailable: 2 };

test.each<readonly [Kind, WorkloadObject, string | undefined]>([
  ['Deployment', { status: { replicas: 1, updatedReplicas: 1, availableReplicas: 1 } }, undefined],
  ['Deployment', { spec: { replicas: 0 } }, undefined],
  ['Deployment', { status: { replicas: 1, updatedReplicas: 1 } }, '0 of 1 Pods available'],
  ['Deployment', { status: { replicas: 1, availableReplicas: 1 } }, '0 of 1 new Pods available'],
  ['Deployment', { status: { replicas: 2, updatedReplicas: 1, availableReplicas: 1 } }, '1 old Pod has not ended'],
  ['DaemonSet', {}, undefined],
  ['DaemonSet', { status: { observedGeneration: 1 } }, 'its controller has not seen it yet'],
  ['DaemonSet', { status: oneOfTwoUpdated }, '1 of 2 Pods updated'],
  ['DaemonSet', { spec: onDelete, status: oneOfTwoUpdated }, undefined],
  ['DaemonSet', { spec: onDelete, status: { ...oneOfTwoUpdated, numberAvailable: 1 } }, '1 of 2 Pods available'],
  ['StatefulSet', { spec: { replicas: 0 } }, undefined],
  ['StatefulSet', { spec: { replicas: 3 }, status: { readyReplicas: 3, updatedReplicas: 1 } }, '1 of 3 Pods updated'],
  ['StatefulSet', { spec: { replicas: 3, ...onDelete }, status: { readyReplicas: 3 } }, undefined],
  [
    'StatefulSet',
    { spec: { replicas: 3, updateStrategy: { rollingUpdate: { partition: 2 } } }, status: { readyReplicas: 3, updatedReplicas: 1 } },
    undefined,
  ],
])('the rollout of a %s with %j lacks: %s', (kind, object, lacks) => {
  expect(judge(kind, object).lacks).toBe(lacks);
});

const podOn = (nodeName: string, ready: string): WorkloadPod => ({
  spec: { nodeName },
  status: { conditions: [{ type: 'Ready', status: ready }] },
});

test.each([
  ['disregards a Node that is not Ready', 'True', undefined],
  ['counts all Nodes if none is Ready, because it may be their network', 'False', '0 of 2 Pods available'],
] as const)('a DaemonSet %s', (_rule, ready, lacks) => {
  const nodes = [
    { name: 'a', ready },
    { name: 'b', ready: 'Unknown' },
  ] as const;
  const status = { desiredNumberScheduled: 2, updatedNumberScheduled: 2 };
  expect(judge('DaemonSet', { status }, { nodes, pods: [podOn('a', ready), podOn('b', 'False')] }).lacks).toBe(lacks);
});

describe('Pods that cannot be created', () => {
  const message = 'Error creating: pods "agent-x" is forbidden: violates PodSecurity "baseline:latest": host namespaces (hostPID=true)';
  const event = { involvedObject: { uid: 'own' }, reason: 'FailedCreate', message };
  const wantsOne = { status: { desiredNumberScheduled: 1 } };
  const conditions = [{ type: 'ReplicaFailure', status: 'True', message }];

  test.each<readonly [Kind, WorkloadObject]>([
    ['DaemonSet', wantsOne],
    ['StatefulSet', {}],
    ['Deployment', { status: { conditions } }],
  ])('a %s that Pod Security refuses is hopeless, and the reason names the label', (kind, object) => {
    expect(judge(kind, object, { events: kind === 'Deployment' ? [] : [event] }).problem).toEqual({
      cause: 'final',
      message:
        'Pod Security "baseline" refuses its Pods: host namespaces (hostPID=true). To allow them, give Namespace tools the label pod-security.kubernetes.io/enforce=privileged',
    });
  });

  test('a refusal is not hopeless once the Namespace has the label', () => {
    const namespaceLabels = { 'pod-security.kubernetes.io/enforce': 'privileged' };
    expect(judge('DaemonSet', wantsOne, { events: [event], namespaceLabels }).problem).toEqual({
      message: expect.stringContaining('allows its Pods now'),
    });
  });

  test('a refusal does not count if it concerns another object, or if the Pods exist by now', () => {
    expect(judge('DaemonSet', wantsOne, { events: [{ ...event, involvedObject: { uid: 'other' } }] }).problem).toBeUndefined();
    expect(judge('DaemonSet', wantsOne, { events: [event], pods: [podOn('a', 'False')] }).problem).toBeUndefined();
  });

  test('the newest failure is the reason', () => {
    const newer = { ...event, message: 'exceeded quota: small', lastTimestamp: '2026-01-01T00:00:09Z' };
    const events = [newer, { ...event, lastTimestamp: '2026-01-01T00:00:01Z' }];
    expect(judge('DaemonSet', wantsOne, { events }).problem).toEqual({ message: 'its Pods cannot be created: exceeded quota: small' });
  });

  test.each([
    ['runAsNonRoot != true (pod or container "a" must set securityContext.runAsNonRoot=true)', 'baseline'],
    ['unrestricted capabilities (container "a" must not include "CHOWN", "KILL" in securityContext.capabilities.add)', 'baseline'],
    ['unrestricted capabilities (container "a" must not include "CHOWN", "NET_ADMIN" in securityContext.capabilities.add)', 'privileged'],
    ['restricted volume types (volume "v" uses restricted volume type "nfs")', 'baseline'],
    ['restricted volume types (volume "v" uses restricted volume type "hostPath")', 'privileged'],
    ['privileged (container "a" must not set securityContext.privileged=true)', 'privileged'],
  ])('a Pod that "restricted" refuses for %s needs %s', (violations, needed) => {
    expect(readRefusal(`violates PodSecurity "restricted:v1.36": ${violations}`)?.needed).toBe(needed);
  });
});

function problemOf(status: WorkloadPod['status'] & object, spec = { containers }): Problem | undefined {
  return judge('StatefulSet', {}, { pods: [{ metadata: { name: 'agent-0' }, spec, status }] }).problem;
}

const waiting = (reason: string, message = ''): ContainerStatus => ({ name: 'main', state: { waiting: { reason, message } } });
const pullFailure = `failed to resolve reference "${image}": no such host`;

test.each<readonly [ContainerStatus, Problem | undefined]>([
  [waiting('ContainerCreating'), undefined],
  [waiting('InvalidImageName'), { cause: 'final', message: `"${image}" is not a valid image name` }],
  [waiting('ErrImagePull', pullFailure), { cause: 'pull', message: `image ${image} cannot be pulled: no such host` }],
  [
    waiting('ImagePullBackOff', `Back-off pulling image "${image}": ErrImagePull: ${pullFailure}`),
    { cause: 'pull', message: `image ${image} cannot be pulled: no such host` },
  ],
  [
    { ...waiting('CrashLoopBackOff'), lastState: { terminated: { exitCode: 3 } } },
    { message: 'container main of Pod agent-0 crashes (exit code 3)' },
  ],
  [
    waiting('CreateContainerConfigError', 'secret "a" not found'),
    { message: 'container main of Pod agent-0 cannot start: secret "a" not found' },
  ],
])('a container or init container with %j has the problem %j', (status, problem) => {
  expect([problemOf({ containerStatuses: [status] }), problemOf({ initContainerStatuses: [status] })]).toEqual([problem, problem]);
});

test('a bad image that the workload no longer asks for is not hopeless', () => {
  const old = { containers: [{ name: 'main', image: 'registry.invalid/Old' }] };
  expect(problemOf({ containerStatuses: [waiting('InvalidImageName')] }, old)).toEqual({ message: expect.stringContaining('Old') });
});

test("a Pod that cannot be scheduled shows the scheduler's reason", () => {
  const message = '0/1 nodes are available: 1 node(s) had untolerated taint(s). preemption: not helpful.';
  expect(problemOf({ conditions: [{ type: 'PodScheduled', status: 'False', message }] })).toEqual({
    cause: 'taint',
    message: 'Pod agent-0 cannot be scheduled: 0/1 nodes are available: 1 node(s) had untolerated taint(s)',
  });
});

function stuck(cause: Problem['cause'], seconds: number) {
  const workload = { kind: 'Deployment', namespace: 'tools', name: cause ?? 'slow' } as const;
  const problem = cause && { problem: { cause, message: 'why' } };
  return { workload, wanted: 1, available: 0, lacks: 'no Pods', lastedMs: seconds * 1000, ...problem };
}

test.each([
  ['ends when nothing is left', [], {}, 'done'],
  ['goes on without a known cause', [stuck(undefined, 999)], {}, 'wait'],
  ['ends when the time is up', [stuck(undefined, 0)], { isTimeUp: true }, 'give up'],
  ['confirms a refusal first', [stuck('final', 0)], {}, 'wait'],
  ['ends for one refused workload', [stuck(undefined, 2), stuck('final', 2)], {}, 'give up'],
  ['goes on for the others if asked to', [stuck(undefined, 2), stuck('final', 2)], { giveUpOn: 'all' }, 'wait'],
  ['gives an image a minute', [stuck('pull', 59)], {}, 'wait'],
  ['ends when an image has not been pulled for a minute', [stuck('pull', 60)], {}, 'give up'],
  ['goes on while a worker may join', [stuck('taint', 99)], {}, 'wait'],
  ['ends if a Pod needs a worker and none will join', [stuck('taint', 10)], { lacksWorkers: true }, 'give up'],
] as const)('the wait for workloads %s', (_rule, statuses, rules, action) => {
  expect(decideWait(statuses, { isTimeUp: false, giveUpOn: 'any', ...rules }).action).toBe(action);
});
