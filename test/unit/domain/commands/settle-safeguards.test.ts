import { describe, expect, test } from 'vitest';
import { compareDesired, describeChange } from '../../../../api/compare/compare-desired.ts';
import type { DesiredCluster, DesiredControlPlane } from '../../../../api/desired-cluster.ts';
import { SAFEGUARD_NAMES } from '../../../../api/safeguards.ts';
import { settleSafeguards } from '../../../../domain/commands/settle-safeguards.ts';
import { planInPlace } from '../../../../domain/plan/plan-in-place.ts';
import { templateHash } from '../../../../domain/rollout/machine-template.ts';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import { accepted, desired, now } from '../support/clusters.ts';
import { atRest } from '../support/at-rest.ts';
import { finish, running, settle } from '../support/lifecycle.ts';
import { applying } from '../support/commands.ts';

type Choice = Partial<DesiredControlPlane>;

const choosing = (choice: Choice = {}): DesiredCluster => ({ ...desired(), controlPlane: { ...desired().controlPlane, ...choice } });
const changesOf = (state: ClusterState, choice: Choice) =>
  compareDesired(state.desired, accepted(applying(state, choosing(choice))).desired).map(describeChange);

const older = atRest(desired());
const newer = atRest(settleSafeguards(desired()));
const { clusterConfiguration } = desired().controlPlane;
const ownEncryption: Choice = {
  clusterConfiguration: {
    ...clusterConfiguration,
    apiServer: { ...clusterConfiguration.apiServer, extraArgs: { 'encryption-provider-config': '/kms.yaml' } },
  },
};

describe('ClusterSafeguards (audit log, encryption of Secrets and others)', () => {
  test('a new cluster gets every safeguard (such as the audit log) that its manifest does not switch off', () => {
    const { controlPlane } = accepted(applying(undefined, choosing({ safeguards: { auditLog: false } }))).desired;
    expect(Object.keys(controlPlane.safeguards ?? {})).toEqual(SAFEGUARD_NAMES.filter((name) => name !== 'auditLog'));
    expect(controlPlane.secretsKey).toBe(1);
  });

  test('with all safeguards switched off, a new cluster has the same specification as before Slipway had safeguards', () => {
    const safeguards = Object.fromEntries(SAFEGUARD_NAMES.map((name) => [name, false]));
    expect(accepted(applying(undefined, choosing({ safeguards }))).desired).toStrictEqual(desired());
  });

  test.for([older, newer])(
    'an apply that does not mention safeguards leaves those of an existing cluster as they are, even if it adds Machines (case %#)',
    (state) => {
      expect(applying(state, desired())).toMatchObject({ action: 'accept', state: { desired: state.desired, revision: 1 } });
      const grown = accepted(applying(state, desired(3, 5))).desired;
      expect(state.machines.map((machine) => templateHash(grown, machine))).toEqual(state.machines.map(({ template }) => template));
    },
  );

  test('switching a safeguard on is listed as a change of each control plane and pool whose Machines it replaces', () => {
    expect(changesOf(older, { safeguards: { auditLog: true, nodeLimits: true } })).toEqual([
      'ClusterSafeguards(KubeadmControlPlane/demo-control-plane).spec.auditLog: false → true',
      'ClusterSafeguards(KubeadmControlPlane/demo-control-plane).spec.nodeLimits: false → true',
      'ClusterSafeguards(MachineDeployment/demo-md-0).spec.nodeLimits: false → true',
    ]);
  });
});

describe('the encryption of Secrets', () => {
  test.for<[string, ClusterState | undefined, Choice, RegExp]>([
    ['to be switched off once it is on', newer, { safeguards: { secretsEncryption: false } }, /cannot be switched off/],
    [
      'to be switched on for an existing cluster in a single apply',
      older,
      { safeguards: { secretsEncryption: true } },
      /takes two applies/,
    ],
    [
      'a secretsKey while encryption is switched off',
      undefined,
      { safeguards: { secretsEncryption: false }, secretsKey: 2 },
      /needs secretsEncryption/,
    ],
    ["a user's own encryption-provider-config once Slipway manages the keys", newer, ownEncryption, /would replace the keys/],
    [
      'a new key in an apply that also replaces the control planes',
      newer,
      { safeguards: { auditLog: false }, secretsKey: 2 },
      /cannot change while/,
    ],
  ])('the encryption of Secrets refuses %s', ([, state, choice, reason]) => {
    expect(applying(state, choosing(choice))).toMatchObject({ action: 'refuse', reasons: [expect.stringMatching(reason)] });
  });

  test('the key for Secrets does not change in an apply that adds control planes, which would write with it at once', () => {
    expect(applying(newer, choosing({ replicas: 5, secretsKey: 2 }))).toMatchObject({
      reasons: [expect.stringMatching(/cannot change while/)],
    });
  });

  test('Slipway adds no key for the encryption of Secrets if a new cluster brings its own encryption-provider-config', () => {
    expect(accepted(applying(undefined, choosing(ownEncryption))).desired.controlPlane).not.toHaveProperty('secretsKey');
  });

  test('the encryption of Secrets begins on an existing cluster only after its control plane was replaced', () => {
    const replacing = accepted(applying(older, choosing({ safeguards: { secretsEncryption: true }, secretsKey: 0 })));
    expect(planInPlace(replacing, undefined).start).toEqual([]);
    expect(applying(replacing, choosing({ secretsKey: 1 })).action).toBe('refuse');
    expect(applying(atRest(replacing.desired), choosing({ secretsKey: 1 })).action).toBe('accept');
  });

  test('rotating the encryption key for Secrets replaces no Machine, and a revert halfway takes yet another key', () => {
    const rotating = accepted(applying(newer, choosing({ secretsKey: 2 })));
    expect(running(settle(rotating, now))).toMatchObject([{ kind: 'RotateSecretsKey', brings: '10002' }]);
    expect(finish(rotating).machines).toEqual(newer.machines);
    const reverted = accepted(applying(rotating, choosing({ secretsKey: 1 })));
    expect(planInPlace(reverted, undefined).start).toMatchObject([{ kind: 'RotateSecretsKey', brings: '20001' }]);
  });
});

test('a ClusterResourceSet that is added to a cluster is applied, and replaces no Machine', () => {
  const set = { name: 'tenant-red', strategy: 'Reconcile', resources: [] } as const;
  const adding = accepted(applying(older, { ...desired(), resourceSets: [set] }));
  expect(running(settle(adding, now))).toMatchObject([{ kind: 'InstallAddons' }]);
  expect(finish(adding)).toMatchObject({ addonsReady: true, machines: older.machines });
});
