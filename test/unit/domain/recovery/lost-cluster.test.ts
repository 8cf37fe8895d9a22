import { describe, expect, test } from 'vitest';
import type { DesiredCluster } from '../../../../api/desired-cluster.ts';
import { isInitialized } from '../../../../domain/state/cluster-state.ts';
import { planSteps } from '../../../../domain/plan/plan-steps.ts';
import { keepTemplates } from '../../../../domain/recovery/keep-templates.ts';
import { countersAfterLoss, stateOfLostCluster, type FoundMachine, type LostCluster } from '../../../../domain/recovery/lost-cluster.ts';
import { controlPlaneTemplate, workerTemplate } from '../../../../domain/rollout/machine-template.ts';
import { desired, machine, now, allocation } from '../support/clusters.ts';
import { recoveredAt, running, recovering } from './recoveries.ts';
import { mapOwners } from '../../../../domain/state/owner.ts';

const who = { actor: 'ada@laptop', now: recoveredAt };

function found(name: string): FoundMachine {
  const { uid, role, owner, version, address, sshPort } = machine(name);
  return { name, uid, role, owner, version, address, sshPort };
}

function lost(facts: Partial<LostCluster> = {}): LostCluster {
  const state = running(3, 2);
  const { identity, host, revision, version, operationCount, createdAt, machines } = state;
  const there = machines.map(({ name }) => found(name));
  return {
    identity,
    host,
    allocation,
    desired: state.desired,
    revision,
    version,
    operationCount,
    createdAt,
    machines,
    found: there,
    ...facts,
  };
}

describe('the state of a lost cluster, rebuilt from its backup', () => {
  test("a lost cluster's rebuilt state has the Machines that still exist, as the backup records them", () => {
    const { machines } = lost();
    expect(stateOfLostCluster(lost(), who).machines).toEqual(machines);
    const some = stateOfLostCluster(lost({ found: ['cp-2', 'w-1'].map(found) }), who);
    expect(some.machines).toEqual(machines.filter(({ name }) => ['cp-2', 'w-1'].includes(name)));
    expect(stateOfLostCluster(lost({ found: [] }), who).machines).toEqual([]);
  });

  test("a pause still applies after a lost cluster's state is rebuilt from its backup", () => {
    const sayings = { paused: { actor: 'ada@laptop', at: 1, reason: 'the audit' } };
    expect(stateOfLostCluster(lost({ sayings }), who)).toMatchObject(sayings);
    expect(stateOfLostCluster(lost(), who).paused).toBeUndefined();
  });

  test('recovering a lost cluster removes Machines that are not in the backup, or were still being created when it was taken', () => {
    const half = lost().machines.map((one) => (one.name === 'w-2' ? { ...one, phase: 'Bootstrapping' as const } : one));
    const state = stateOfLostCluster(lost({ machines: half, found: [...lost().found, found('w-9'), found('cp-9')] }), who);
    const left = state.machines
      .filter(({ deletion }) => deletion !== undefined)
      .map(({ name, deletion }) => `${name}: ${deletion?.reason}`);
    expect(left).toEqual([
      'w-2: the Machine was not finished when the backup was taken',
      'w-9: it is not in the backup',
      'cp-9: it is not in the backup',
    ]);
  });

  test('a recovery first ensures network, load balancer and keys, then stops the old control plane', () => {
    const state = recovering(stateOfLostCluster(lost(), who));
    expect(isInitialized(state)).toBe(false);
    expect(planSteps(state).start.map(({ kind }) => kind)).toEqual(['EnsureInfrastructure']);
    expect(planSteps({ ...state, infrastructureReady: true }).start.map(({ kind }) => kind)).toEqual(['StopControlPlane']);
  });
});

const withFile = (ref: string): DesiredCluster => {
  const files = [{ path: '/etc/app', owner: 'root:root', permissions: '0600', append: false, content: { ref } }];
  return mapOwners(desired(1, 1), (wanted) => ({ ...wanted, bootstrap: { ...wanted.bootstrap, files } }));
};
const hashes = (of: DesiredCluster) => ({
  'cp-1': controlPlaneTemplate(of.controlPlane, 'v1.34.4').hash,
  'w-1': of.machineDeployments.map((owner) => workerTemplate(owner, 'v1.34.4').hash)[0] ?? '',
});

describe('template hashes of restored Machines', () => {
  const [older, newer] = [
    { before: withFile('uid/1'), now: withFile('uid/a') },
    { before: withFile('uid/2'), now: withFile('uid/b') },
  ];

  test.each(['cp-1', 'w-1'] as const)('the restored Machine %s is not outdated just because secret references have changed', (name) => {
    const made = (of: DesiredCluster) => machine(name, 'Running', { template: hashes(of)[name], createdAt: now });
    expect(hashes(older.before)[name]).not.toBe(hashes(older.now)[name]);
    expect(keepTemplates([made(older.before), made(newer.before)], [newer, older])).toEqual([made(older.now), made(newer.now)]);
    const unknown = machine(name, 'Running', { template: 'of nothing that is known' });
    expect(keepTemplates([unknown, machine(name)], [newer, older])).toEqual([unknown, machine(name)]);
  });
});

describe('the version with which a lost cluster goes on', () => {
  const createdAt = now - 86_400_000;
  const { version: first } = countersAfterLoss({ version: 50, createdAt }, now);

  test.for([
    ['the same backup', 50],
    ['an older backup', 20],
    ["that installation's backup", first + 10],
  ] as const)('is above all that another installation has used in the minute before, from %s', ([, version]) => {
    expect(countersAfterLoss({ version, createdAt }, now + 60_000).version).toBeGreaterThan(first + 1000);
  });

  test("is above the backup's although the clock is behind", () => {
    expect(countersAfterLoss({ version: first, createdAt }, 0).version).toBeGreaterThan(first + 1000);
  });
});
