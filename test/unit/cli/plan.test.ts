import { execFileSync } from 'node:child_process';
import * as fc from 'fast-check';
import pc from 'picocolors';
import { expect, test } from 'vitest';
import type { DesiredCluster } from '../../../api/desired-cluster.ts';
import { renderFleetPlan } from '../../../cli/render/fleet.ts';
import { renderPlan } from '../../../cli/render/plan.ts';
import { stepWarnings, type ClusterPlan } from '../../../domain/plan/cluster-plan.ts';
import { describeData } from '../../../domain/holds/data.ts';
import type { ProjectedStep } from '../../../domain/plan/project-step.ts';
import { healthyFacts } from '../../healthy-facts.ts';
import { howMany } from '../../how-many.ts';
import { withControlPlane } from '../domain/rollout/support/desired-changes.ts';
import { rollTo, wholeCluster, withVersion } from '../domain/rollout/support/rolling.ts';
import { projectNewest } from '../domain/support/newest-operation.ts';

const plain = pc.createColors(false);
const golden = (name: string): string => `../../golden/cli/plan-${name}.txt`;
const readAsShell = (text: string): string => execFileSync('sh', ['-c', `printf '%s\\n' ${text}`], { encoding: 'utf8' });
const word = (maxLength: number) => fc.string({ unit: fc.constantFrom('a', 'b', '-'), minLength: 1, maxLength, size: 'max' });

function planOf(parts: Partial<ClusterPlan>): ClusterPlan {
  return { cluster: 'demo', action: 'change', reasons: [], changes: [], steps: [], waiting: [], ...parts };
}

function upgradeTo(version: string, change = (desired: DesiredCluster) => desired): ClusterPlan {
  const state = wholeCluster(3, 2, 'v1.34.4');
  return planOf(projectNewest(rollTo(state, change(withVersion(state.desired, version))), healthyFacts(state.machines)));
}

function replacing(owner: string, machines: number, reasons = ['it is outdated']): readonly ProjectedStep[] {
  const shared = { owner, role: 'worker', reasons } as const;
  return Array.from({ length: machines }, (_, index): readonly ProjectedStep[] => [
    { ...shared, kind: 'ProvisionMachine', machine: `${owner}-(new ${index})`, to: 'v1.35.1/b', round: 3 * index },
    { ...shared, kind: 'JoinWorker', machine: `${owner}-(new ${index})`, to: 'v1.35.1/b', round: 3 * index + 1 },
    { ...shared, kind: 'RemoveMachine', machine: `${owner}-${index}`, from: 'v1.34.4/a', round: 3 * index + 2 },
  ]).flat();
}

function fleetOf(plans: readonly ClusterPlan[], name = 'prod') {
  const wave = { name, clusters: plans.map(({ cluster }) => cluster), maxConcurrency: 1, soakMs: 0, approval: true };
  return { name, waves: [wave], plans, hash: 'abc' };
}

const large = planOf({ steps: Array.from({ length: 20 }, (_, index) => replacing(`md-${index}`, 50)).flat() });

const risky = planOf({
  changes: ['MachineDeployment/md.spec.replicas: 2 → 0'],
  data: [{ machine: 'w-1', claims: ['shop/db'] }],
  waits: ['w-1', 'w-2'].map((subject) => ({ subject, reasons: ['a Pod is starting'] })),
  steps: [
    { kind: 'UpgradeMachine', owner: 'cp', machine: 'cp-1', reasons: ['no host is free', stepWarnings.noReturn], round: 1 },
    { kind: 'RemoveMachine', owner: 'md', machine: 'w-1', reasons: ['its Node is not Ready'], round: 2 },
    { kind: 'RemoveMachine', owner: 'md', machine: 'w-2', reasons: describeData({ givenUp: ['shop/cache'] }), round: 2 },
    { kind: 'UninstallRelease', release: 'shop/web', reasons: [], round: 3 },
  ],
});

test.for([
  ['shows each minor version in its turn', 'two-minors', upgradeTo('v1.36.8')],
  ['shows that etcd is weaker if old Machines go first', 'no-surge', upgradeTo('v1.34.9', withControlPlane({ rollout: { maxSurge: 0 } }))],
  ['says once what is the same for 1000 Machines in 20 pools', 'large', large],
  ['begins with losses and warnings', 'risks', risky],
] as const)('a plan %s', async ([, name, plan]) => {
  await expect(`${renderPlan(plan, plain)}\n`).toMatchFileSnapshot(golden(name));
});

test("a fleet's plan begins with the losses and warnings of its clusters, each once", async () => {
  const plans = [...['a', 'b'].map((cluster) => ({ ...upgradeTo('v1.35.1'), cluster })), risky];
  await expect(`${renderFleetPlan(fleetOf(plans), plain, { allowDataLoss: true })}\n`).toMatchFileSnapshot(golden('fleet'));
});

test('-o wide lists every step with its reasons, also in a fleet', () => {
  for (const text of [renderPlan(large, plain, { output: 'wide' }), renderFleetPlan(fleetOf([large]), plain, { output: 'wide' })]) {
    expect(text.match(/it is outdated$/gm)).toHaveLength(3000);
  }
});

test('a shell reads the lines of a long command as the same command', () => {
  const args = `annotate machine/${'m'.repeat(63)} --reason 'two  spaces ${'r'.repeat(40)}' ${'k'.repeat(120)}-`;
  const drift = [{ subject: 'w-1', reasons: ['changed'], next: [`kubectl ${args}`] }];
  for (const parts of [{ holds: [`it waits: slipway ${args}`] }, { drift }]) {
    const text = renderPlan(planOf(parts), plain);
    expect(text).toContain('\\\n');
    expect(readAsShell(text.slice(text.indexOf('annotate')))).toBe(readAsShell(args));
  }
});

test('every plan fits 100 columns, and loses no character of a change or a claim', async () => {
  const name = word(63);
  const texts = fc.array(
    fc.array(fc.oneof(word(12), word(250))).map((words) => words.join(' ')),
    { maxLength: 3 },
  );
  const waits = fc.array(fc.record({ subject: name, reasons: texts }), { maxLength: 3 });
  const plans = fc.record({
    cluster: name,
    action: fc.constantFrom('create', 'change', 'resume', 'attach', 'unchanged'),
    reasons: texts,
    changes: texts,
    waiting: waits,
    waits,
    holds: texts,
    gates: name.map((cluster) => [`waits for approval: slipway approve cluster/${cluster} --gate control-plane --reason …`]),
    data: fc.array(fc.record({ machine: name, claims: fc.array(word(300), { minLength: 1 }) }), { maxLength: 7 }),
    steps: fc.array(fc.tuple(name, fc.nat(200), texts)).map((pools) => pools.flatMap((pool) => replacing(...pool))),
  });
  const fits = fc.property(plans, (plan) => {
    const text = renderPlan(plan, plain);
    const lines = `${text}\n${renderFleetPlan(fleetOf([plan], plan.cluster), plain)}`.split('\n');
    const joined = text.replaceAll(/\s/g, '');
    const kept = [...plan.changes, ...plan.data.flatMap(({ claims }) => claims)];
    return lines.every(({ length }) => length <= 100) && kept.every((part) => joined.includes(part.replaceAll(' ', '')));
  });
  await expect(fc.assert(fits, { numRuns: howMany(20), endOnFailure: true })).resolves.toBeUndefined();
});
