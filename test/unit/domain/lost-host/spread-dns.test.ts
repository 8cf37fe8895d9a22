import { expect, test } from 'vitest';
import { z } from 'zod';
import { decideNodeDns, decideSpread, type DnsFacts } from '../../../../domain/lost-host/spread-dns.ts';
import { now } from '../support/clusters.ts';
import { afterKubeadm, controlPlaneNode, coreDns, named, workerNode } from './samples.ts';

const listChanges = (facts: DnsFacts, isAllowed = true) =>
  decideNodeDns(facts, isAllowed).changes.map(([how, { kind }]) => `${how} ${kind}`);
const copy = decideNodeDns(afterKubeadm, true).changes[0]?.[1];
const { annotations } = z.object({ annotations: z.looseObject({}) }).parse(copy?.metadata);
const copied: DnsFacts = {
  ...afterKubeadm,
  service: { spec: { trafficDistribution: 'PreferSameNode' } },
  daemonSets: [named('kube-proxy'), named('coredns-per-node', annotations)],
};
const switchedOff = { namespace: named('kube-system', { 'slipway.dev/spread-dns': 'false' }) };
const budget = (spec: object, app = 'kube-dns') => ({ budgets: [{ spec: { selector: { matchLabels: { 'k8s-app': app } }, ...spec } }] });

test("each Node gets a small copy of the Deployment's Pod, which serves the Service and goes with the Deployment", () => {
  expect(listChanges(afterKubeadm)).toEqual(['apply DaemonSet', 'patchObject Service']);
  expect(copy).toMatchObject({
    metadata: { ownerReferences: [{ kind: 'Deployment', uid: 'uid-coredns' }] },
    spec: {
      updateStrategy: { rollingUpdate: { maxUnavailable: '50%' } },
      template: {
        metadata: { labels: { 'k8s-app': 'kube-dns' } },
        spec: {
          serviceAccountName: 'coredns',
          tolerations: [{ operator: 'Exists' }],
          containers: [{ image: 'coredns:v1', resources: { limits: { memory: '170Mi' }, requests: { cpu: '10m' } } }],
        },
      },
    },
  });
  expect(JSON.stringify(copy)).not.toContain('podAntiAffinity');
});

test('the copies change only after the Deployment or the Service has', () => {
  expect(listChanges(copied)).toEqual([]);
  expect(listChanges({ ...copied, deployment: coreDns({ nodeSelector: { dns: 'yes' } }) })).toEqual(['apply DaemonSet']);
  expect(listChanges({ ...copied, service: { spec: {} } })).toEqual(['patchObject Service']);
});

test.for<[string, Partial<DnsFacts>]>([
  ['the cluster has no CoreDNS', { deployment: undefined }],
  ['the cluster has no Service for it', { service: undefined }],
  ['CoreDNS is scaled to 0', { deployment: coreDns({}, { replicas: 0 }) }],
  ['the user has switched them off', switchedOff],
  ['the Service prefers its zone', { service: { spec: { trafficDistribution: 'PreferSameZone' } } }],
  ['the cluster has no kube-proxy', { daemonSets: [] }],
  ['Cilium routes Services', { daemonSets: [named('kube-proxy'), named('cilium')] }],
  ["CoreDNS uses the host's network", { deployment: coreDns({ hostNetwork: true }) }],
  ['CoreDNS has a host port', { deployment: coreDns({ containers: [{ resources: {}, ports: [{ hostPort: 53 }] }] }) }],
  ['CoreDNS has a claim', { deployment: coreDns({ volumes: [{ persistentVolumeClaim: {} }] }) }],
  [
    'CoreDNS must not share a Node',
    { deployment: coreDns({ affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [] } } }) },
  ],
  ['its budget has maxUnavailable', budget({ maxUnavailable: 1 })],
  ['its budget has a percentage', budget({ minAvailable: '50%' })],
])('there are no copies if %s', ([, facts]) => {
  expect(decideNodeDns({ ...afterKubeadm, ...facts }, true)).toEqual({ isOnEachNode: false, changes: [] });
});

test('a budget with a number as minAvailable, or for other Pods, allows copies', () => {
  const budgets = [budget({ minAvailable: 1 }), budget({ maxUnavailable: 1 }, 'other')];
  expect(budgets.map((facts) => decideNodeDns({ ...afterKubeadm, ...facts }, true).isOnEachNode)).toEqual([true, true]);
});

test('a cluster that outgrows the copies loses them, and a distribution that the user has chosen stays', () => {
  expect(listChanges(copied, false)).toEqual(['patchObject Service', 'deleteObject DaemonSet']);
  expect(listChanges({ ...copied, service: { spec: { trafficDistribution: 'PreferSameZone' } } })).toEqual(['deleteObject DaemonSet']);
});

const [cp, a, b] = [controlPlaneNode('cp'), workerNode('a'), workerNode('b')];
const cordoned = { ...b, taints: [{ key: 'node.kubernetes.io/unschedulable', effect: 'NoSchedule' }] } as const;
const spreadAgo = (minutes: number) => {
  const at = { 'slipway.dev/spread-at': new Date(now - minutes * 60_000).toISOString() };
  return { deployment: coreDns({ topologySpreadConstraints: [] }, { annotations: at }) };
};

test.for([
  ['share a Node', true, ['a', 'a'], [a, b], {}],
  ['run on a control plane beside two workers', true, ['cp', 'a'], [cp, a, b], {}],
  ['share a Node again after two hours', true, ['a', 'a'], [a, b], spreadAgo(120)],
  ['share a Node again after ten minutes', false, ['a', 'a'], [a, b], spreadAgo(10)],
  ['run on two workers', false, ['a', 'b'], [cp, a, b], {}],
  ['need the control plane to stay apart', false, ['cp', 'a'], [cp, a], {}],
  ['share the only usable Node', false, ['a', 'a'], [a, cordoned], {}],
  ['are not all ready', false, ['cp', undefined], [cp, a, b], {}],
  ['are being rolled out', false, ['a', 'a', 'a'], [a, b], {}],
  ["have the user's own affinity", false, ['a', 'a'], [a, b], { deployment: coreDns({ affinity: { nodeAffinity: {} } }) }],
  ['are left to the user', false, ['a', 'a'], [a, b], switchedOff],
] as const)("where CoreDNS's Pods %s, a restart is %s", ([, restarts, placed, nodes, facts]) => {
  expect(decideSpread({ ...afterKubeadm, ...facts }, { placed, nodes, now }) !== undefined).toBe(restarts);
});
