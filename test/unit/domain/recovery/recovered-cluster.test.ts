import { describe, expect, test } from 'vitest';
import { addMachines } from '../../../../domain/state/update-state.ts';
import { currentOperation, type ClusterState } from '../../../../domain/state/cluster-state.ts';
import { resume } from '../../../../domain/commands/resume.ts';
import { planSteps } from '../../../../domain/plan/plan-steps.ts';
import { recoveredCluster } from '../../../../domain/recovery/recovered-cluster.ts';
import { desired, firstPool, machine } from '../support/clusters.ts';
import { backup, recoveredAt } from './recoveries.ts';
import { inPhase } from '../support/newest-operation.ts';
import { withVersion } from '../rollout/support/rolling.ts';
import { podTrafficOf } from '../../../../domain/hosts/pod-encryption.ts';

const from = { cluster: { name: 'demo', uid: 'uid-demo' }, endpoint: 'https://172.30.4.2:6443', keys: 'kept' } as const;
const placement = { installation: 'here', uid: 'uid-new', host: 'local' };

function made(facts: Partial<ReturnType<typeof backup>> = {}): ClusterState {
  const restorable = backup({ desired: { ...desired(3, 2), name: 'new' }, ...facts });
  return recoveredCluster({ placement, restorable, from, changeRequest: { actor: 'ada@laptop', changes: ['told'], now: recoveredAt } });
}
const kinds = (state: ClusterState): readonly string[] =>
  planSteps(state).start.map(({ kind, machine: name = '' }) => `${kind} ${name}`.trim());

describe("a new cluster made from another cluster's backup", () => {
  test('a new cluster from a backup starts with an identity of its own and no Machines', () => {
    const state = made();
    expect(state).toMatchObject({
      identity: { installation: 'here', name: 'new', uid: 'uid-new' },
      phase: 'Provisioning',
      revision: 1,
      machines: [],
      addonsReady: true,
      infrastructureReady: false,
    });
    expect(state.recovery).toEqual({
      backup: { id: backup().id, createdAt: backup().createdAt, kubernetesVersion: 'v1.34.4' },
      from,
      acceptedAt: recoveredAt,
      lost: [],
      stopped: true,
    });
    expect(currentOperation(state)).toMatchObject({ id: 'new-recover-1', verb: 'recover', phase: 'Running', changes: ['told'] });
  });

  test('a new cluster from a backup keeps the OS patch schedule', () => {
    const patchSchedule = { cron: '0 * * * *', actor: 'ada@laptop' };
    const changeRequest = { actor: 'ada@laptop', changes: [], now: Date.UTC(2026, 0, 1, 10, 30) };
    const state = recoveredCluster({ placement, restorable: backup(), from, patchSchedule, changeRequest });
    expect(state.patchSchedule).toEqual({ cron: '0 * * * *', actor: 'ada@laptop' });
  });

  test('a new cluster from a backup has the steps of an ordinary create, except that its first control plane is restored', () => {
    const bare = made();
    expect(kinds(bare)).toEqual(['EnsureInfrastructure']);
    const named = addMachines(
      { ...bare, infrastructureReady: true },
      ['cp-1', 'cp-2', 'w-1'].map((name) => machine(name, 'Pending', { createdAt: recoveredAt })),
    );
    expect(kinds(named)).toEqual(['ProvisionMachine cp-1', 'ProvisionMachine cp-2', 'ProvisionMachine w-1']);
    const provisioned = { ...named, machines: named.machines.map((one) => ({ ...one, phase: 'Provisioned' as const })) };
    expect(kinds(provisioned)).toEqual(['RestoreControlPlane cp-1']);
  });

  test('a new cluster from a backup taken during an upgrade begins with the version that ran then, also for its workers', () => {
    const midst = withVersion(desired(3, 2), 'v1.35.0');
    const machineDeployments = ['v1.35.0', 'v1.33.13'].map((version, index) => ({ ...firstPool(midst), name: `pool-${index}`, version }));
    const state = made({ desired: { ...midst, machineDeployments } });
    expect(state.desired.controlPlane.version).toBe('v1.34.4');
    expect(state.desired.machineDeployments.map(({ version }) => version)).toEqual(['v1.34.4', 'v1.33.13']);
  });

  test('creating a cluster from a backup cannot be aborted, because there is no earlier state; a delete is suggested', () => {
    const decision = resume(inPhase(made(), 'Blocked'), { how: 'abort', actor: 'ada@laptop' }, recoveredAt);
    expect(decision).toMatchObject({ action: 'refuse', reasons: [expect.stringContaining('slipway delete cluster new')] });
  });
});

test.for([
  [{ encryptsPods: true }, 'encrypted'],
  [{}, 'private'],
] as const)("a cluster from a backup protects its Pod traffic as the backup's did (%j)", ([ofBackup, traffic]) => {
  const restorable = { ...backup(), ...ofBackup, desired: { ...backup().desired, podEncryption: 'auto' } } as const;
  const changeRequest = { actor: 'ada@laptop', changes: [], now: recoveredAt };
  expect(podTrafficOf(recoveredCluster({ placement, restorable, from, changeRequest }))).toBe(traffic);
});
