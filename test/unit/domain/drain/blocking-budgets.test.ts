import { describe, expect, test } from 'vitest';
import { suspectNamespaces, warnOfBudgets, type Budget } from '../../../../domain/drain/blocking-budgets.ts';
import type { DrainPod } from '../../../../domain/drain/drain-pod.ts';
import { plannedDrains } from '../../../../domain/plan/planned-drains.ts';
import { clusterOf } from '../../api/support/parse-good.ts';

const labels = { app: 'web' };
const web: DrainPod = { namespace: 'shop', name: 'web-1', uid: 'a', node: 'w-1', labels, mirror: false, emptyDir: false, phase: 'Running' };
const budget = (spec: Partial<Budget>): Budget => ({ namespace: 'shop', name: 'web', selector: { matchLabels: labels }, ...spec });
const strict = budget({ maxUnavailable: 0 });

type Facts = Parameters<typeof warnOfBudgets>[0];
const warn = (facts: Partial<Facts>) =>
  warnOfBudgets({
    drains: [{ machines: ['w-1'], rules: [] }],
    budgets: [strict],
    pods: [web],
    nodes: ['w-1', 'w-2'].map((name) => ({ name, ready: 'True' })),
    namespaces: undefined,
    ...facts,
  });

describe('warnings of PodDisruptionBudgets', () => {
  test.for<[Partial<Budget>, string]>([
    [{ maxUnavailable: 0 }, 'maxUnavailable is 0.'],
    [{ maxUnavailable: '0%' }, 'maxUnavailable is 0%'],
    [{ minAvailable: '100%' }, 'minAvailable is 100%'],
    [{ minAvailable: 3, expectedPods: 3 }, 'minAvailable is 3 of 3 Pods'],
    [{ minAvailable: 2, expectedPods: 1 }, 'minAvailable is 2 of 1 Pod.'],
    [{ minAvailable: '67%', expectedPods: 3 }, 'minAvailable is 67% of 3 Pods'],
    [{ maxUnavailable: 1, expectedPods: 0 }, 'it finds no controller'],
    [{}, 'it has neither'],
  ])('the budget %j never allows an eviction', ([spec, why]) => {
    expect(suspectNamespaces([budget(spec)])).toEqual(['shop']);
    expect(warn({ budgets: [budget(spec)] })).toEqual([expect.stringContaining(`shop/web can never allow an eviction: ${why}`)]);
  });

  test.for<Partial<Budget>>([
    { maxUnavailable: 1, expectedPods: 1 },
    { maxUnavailable: '1%', expectedPods: 3 },
    { minAvailable: 2, expectedPods: 3 },
    { minAvailable: '66%', expectedPods: 3 },
    { minAvailable: 1 },
  ])('the budget %j causes no warning and no read of Pods', (spec) => {
    expect([suspectNamespaces([budget(spec)]), warn({ budgets: [budget(spec)] })]).toEqual([[], []]);
  });

  test('budgets that select the same Pods cause one warning, whatever they allow', () => {
    const budgets = [budget({ maxUnavailable: 1 }), budget({ name: 'all', selector: {}, maxUnavailable: 1 })];
    expect(suspectNamespaces(budgets)).toEqual(['shop']);
    expect(warn({ budgets, pods: [web, { ...web, name: 'web-2' }] })).toEqual([
      expect.stringContaining('PodDisruptionBudgets shop/web, shop/all select the same Pod'),
    ]);
  });

  const skip = { name: 'a', behavior: 'Skip', pods: [{ namespaceSelector: { matchLabels: { team: 'sales' } } }] } as const;

  test.for<[string, Partial<Facts>]>([
    ['is on a Machine that stays', { pods: [{ ...web, node: 'w-2' }] }],
    ['is in another namespace', { pods: [{ ...web, namespace: 'other' }] }],
    ['has other labels', { pods: [{ ...web, labels: {} }] }],
    ['is Pending', { pods: [{ ...web, phase: 'Pending' }] }],
    ['belongs to a DaemonSet', { pods: [{ ...web, controller: { kind: 'DaemonSet', name: 'web' } }] }],
    ['is skipped by a rule', { drains: [{ machines: ['w-1'], rules: [skip] }], namespaces: new Map([['shop', { team: 'sales' }]]) }],
    ['is on a Node that does not answer', { nodes: [{ name: 'w-1', ready: 'Unknown' }] }],
    ['meets a budget without a selector', { budgets: [{ namespace: 'shop', name: 'none', maxUnavailable: 0 }] }],
  ])('there is no warning for a Pod that %s', ([, facts]) => {
    expect(warn(facts)).toEqual([]);
  });

  test('a plan shows ten warnings and counts the others', () => {
    const names = Array.from({ length: 12 }, (_, index) => `shop-${index}`);
    const warnings = warn({
      budgets: names.map((namespace) => ({ ...strict, namespace })),
      pods: names.map((namespace) => ({ ...web, namespace })),
    });
    expect(warnings.slice(10)).toEqual(['2 more PodDisruptionBudgets would hold up a drain.']);
  });
});

describe('the drains of a plan', () => {
  const desired = clusterOf();
  const machines = [
    { name: 'cp', role: 'control-plane', owner: 'demo-cp' },
    ...['w-1', 'w-2', 'w-3'].map((name) => ({ name, role: 'worker', owner: 'demo-md' }) as const),
  ] as const;
  const upgrade = { kind: 'UpgradeMachine', machine: 'cp' } as const;

  test('removals, patches and upgrades in place drain their Machines', () => {
    const steps = [
      upgrade,
      { kind: 'RemoveMachine', machine: 'w-1' },
      { kind: 'PatchMachine', machine: 'w-2' },
      { kind: 'RestartMachine', machine: 'w-3' },
      { kind: 'RemoveMachine', machine: 'demo-md-(new 1)' },
    ] as const;
    expect(plannedDrains({ desired, machines }, steps).map((drain) => drain.machines)).toEqual([['cp'], ['w-1', 'w-2']]);
  });

  test("an upgrade in place does not drain a cluster's only Node", () => {
    expect(plannedDrains({ desired: { ...desired, machineDeployments: [] }, machines }, [upgrade])).toEqual([]);
  });
});
