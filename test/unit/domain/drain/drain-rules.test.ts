import { describe, expect, test } from 'vitest';
import type { DrainRule } from '../../../../api/drain-rule.ts';
import { decideDrain, decidePods } from '../../../../domain/drain/decide-drain.ts';
import type { DrainPod } from '../../../../domain/drain/drain-pod.ts';
import { drainRulesOf } from '../../../../domain/drain/drain-rules.ts';
import type { NodeReachability } from '../../../../domain/drain/node-reachability.ts';
import { clusterOf } from '../../api/support/parse-good.ts';
import { set } from '../../api/support/small-manifest.ts';

const pod = (name: string, facts: Partial<DrainPod> = {}): DrainPod => ({
  namespace: 'shop',
  name,
  uid: name,
  labels: { app: name },
  mirror: false,
  emptyDir: false,
  phase: 'Running',
  ...facts,
});
const labelled = (value: string, facts: Partial<DrainPod> = {}) => pod('a', { labels: { 'cluster.x-k8s.io/drain': value }, ...facts });
const having = (key: string, value: string) => ({ matchLabels: { [key]: value } });
const forAll = (behavior: DrainRule['behavior']): DrainRule => ({ name: 'all', behavior });
const ordered = (app: string, order: number): DrainRule => ({
  name: app,
  behavior: 'Drain',
  order,
  pods: [{ selector: having('app', app) }],
});
const skipping = (...pods: NonNullable<DrainRule['pods']>): DrainRule => ({ name: 'some', behavior: 'Skip', pods });

const namespaces = new Map([['shop', { team: 'sales' }]]);
const actions = (pods: readonly DrainPod[], rules: readonly DrainRule[], node: NodeReachability = 'answers') =>
  decidePods(pods, node, { rules, namespaces }).map(({ action }) => action);

describe('labels and MachineDrainRules in a drain', () => {
  test.for<[string, DrainPod, readonly DrainRule[], string]>([
    ['the label skip overrides a rule', labelled('skip'), [forAll('Drain')], 'leave'],
    ['the label wait-completed overrides a rule', labelled('wait-completed'), [forAll('Skip')], 'complete'],
    ["the case of the label's value is ignored", labelled('WaitCompleted'), [], 'complete'],
    ['an unknown value of the label is ignored', labelled('never'), [], 'evict'],
    ['the first rule that selects the Pod decides', pod('a'), [ordered('b', 1), forAll('WaitCompleted'), forAll('Skip')], 'complete'],
    ["no rule evicts a DaemonSet's Pod", pod('a', { controller: { kind: 'DaemonSet', name: 'a' } }), [forAll('Drain')], 'leave'],
    ['no label waits for a static Pod', labelled('wait-completed', { mirror: true }), [], 'leave'],
    ['a completed Pod is not waited for', labelled('wait-completed', { phase: 'Succeeded' }), [], 'leave'],
    ['a skipped Pod is not waited for while it terminates', labelled('skip', { deletingSince: 1 }), [], 'leave'],
    [
      'one matching entry suffices',
      pod('a'),
      [skipping({ selector: having('app', 'b') }, { namespaceSelector: having('team', 'sales') })],
      'leave',
    ],
    [
      'both selectors of an entry must match',
      pod('a'),
      [skipping({ selector: having('app', 'a'), namespaceSelector: having('team', 'b') })],
      'evict',
    ],
    [
      'a Namespace has its name as a label',
      pod('a'),
      [skipping({ namespaceSelector: having('kubernetes.io/metadata.name', 'shop') })],
      'leave',
    ],
  ])('%s', ([, subject, rules, action]) => {
    expect(actions([subject], rules)).toEqual([action]);
  });

  const rules = [ordered('first', -1), ordered('last', 1)];

  test('a Pod is evicted only once the Pods of lower orders are gone', () => {
    expect(actions([pod('last'), pod('web'), pod('first')], rules)).toEqual(['later', 'later', 'evict']);
    expect(actions([pod('last'), pod('web', { deletingSince: 1 })], rules)).toEqual(['later', 'wait']);
    expect(actions([pod('last'), pod('web'), labelled('wait-completed')], rules)).toEqual(['later', 'evict', 'complete']);
    expect(actions([pod('last'), labelled('wait-completed')], rules)).toEqual(['later', 'complete']);
    expect(actions([pod('last'), labelled('skip')], rules)).toEqual(['evict', 'leave']);
  });

  test('on a lost Node, Pods of all orders are deleted at once, and those that must not be evicted stay', () => {
    const pods = [pod('last'), pod('first'), labelled('skip'), labelled('wait-completed')];
    expect(actions(pods, rules, 'lost')).toEqual(['delete', 'delete', 'leave', 'leave']);
  });

  test('a drain names the Pods that hold it up before those that wait for their order', () => {
    const decisions = decidePods([pod('last'), pod('job')], 'answers', { rules: [...rules, forAll('WaitCompleted')] });
    expect(decideDrain({ decisions, answers: new Map(), elapsedMs: 0 })).toEqual({
      action: 'again',
      waitingFor:
        'Pod shop/job to complete: MachineDrainRule all forbids its eviction; Pod shop/last is evicted later: its drain order is 1',
    });
  });
});

const names = (...of: Parameters<typeof drainRulesOf>) => drainRulesOf(...of).map(({ name }) => name);

describe('which MachineDrainRules select a Machine', () => {
  const selectors = {
    cluster: { selector: having('cluster.x-k8s.io/cluster-name', 'demo'), clusterSelector: having('stage', 'live') },
    otherCluster: { clusterSelector: having('stage', 'test') },
    controlPlane: { selector: having('cluster.x-k8s.io/control-plane', '') },
    controlPlaneName: { selector: having('cluster.x-k8s.io/control-plane-name', 'demo-cp') },
    deployment: { selector: having('cluster.x-k8s.io/deployment-name', 'demo-md') },
    template: { selector: having('disk', 'ssd') },
  };
  const previous = clusterOf(
    set('Cluster', 'metadata.labels', { stage: 'live' }),
    set('MachineDeployment', 'spec.template.metadata.labels', { disk: 'ssd' }),
  );
  const drainRules = Object.entries(selectors).map(([name, entry]): DrainRule => ({ name, behavior: 'Skip', machines: [entry] }));
  const desired = { ...previous, drainRules };
  const worker = { role: 'worker', owner: 'demo-md' } as const;

  test("a Machine has its template's labels and those of Cluster API", () => {
    expect(names({ desired }, { role: 'control-plane', owner: 'demo-cp' })).toEqual(['cluster', 'controlPlane', 'controlPlaneName']);
    expect(names({ desired }, worker)).toEqual(['cluster', 'deployment', 'template']);
  });

  test('a Machine keeps its labels when its MachineDeployment is removed from the manifest', () => {
    expect(names({ desired: { ...desired, machineDeployments: [] }, previous }, worker)).toEqual(['cluster', 'deployment', 'template']);
  });
});
