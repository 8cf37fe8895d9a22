import { describe, expect, test } from 'vitest';
import type { DesiredCluster } from '../../../../api/desired-cluster.ts';
import type { Machine } from '../../../../domain/state/machine.ts';
import { decideClusterVersions } from '../../../../domain/version/decide-cluster-versions.ts';
import { decideVersionChange, type VersionChange } from '../../../../domain/version/decide-version-change.ts';
import { isKnown, newestOf, type KnownVersions } from '../../../../domain/version/known-versions.ts';
import { desired, machine } from '../support/clusters.ts';
import { mapOwners } from '../../../../domain/state/owner.ts';

const REAL = ['v1.33.13', 'v1.34.4'] as const;

describe('deciding on a change of the Kubernetes version', () => {
  type Row = readonly [current: string, wanted: string, known: KnownVersions, action: VersionChange['action'], hops: readonly string[]];
  test.for<Row>([
    ['v1.34.4', 'v1.34.4', REAL, 'keep', []],
    ['v1.30.0', 'v1.30.0', REAL, 'keep', []],
    ['v1.33.13', 'v1.34.4', REAL, 'upgrade', ['v1.34.4']],
    ['v1.33.1', 'v1.34.9', REAL, 'upgrade', ['v1.34.9']],
    ['v1.34.3', 'v1.34.4', REAL, 'upgrade', ['v1.34.4']],
    ['v1.34.0-rc.1', 'v1.34.4', REAL, 'upgrade', ['v1.34.4']],
    ['v1.32.0', 'v1.34.4', REAL, 'chain', ['v1.33.13', 'v1.34.4']],
    ['v1.31.0', 'v1.34.5', ['v1.32.1', 'v1.32.9', 'v1.33.13', 'v1.34.4'], 'chain', ['v1.32.9', 'v1.33.13', 'v1.34.5']],
    ['v1.31.0', 'v1.34.4', REAL, 'refuse', []],
    ['v1.33.7', 'v1.36.2', 'any', 'chain', ['v1.34.4', 'v1.35.12', 'v1.36.2']],
    ['v1.34.4', 'v1.35.0', REAL, 'refuse', []],
    ['v1.34.4', 'v1.34.5-rc.0', REAL, 'refuse', []],
    ['v1.34.4', 'v1.34.3', REAL, 'refuse', []],
    ['v1.34.4', 'v1.33.13', REAL, 'refuse', []],
    ['v1.36.7', 'v1.39.0', 'any', 'chain', ['v1.37.3', 'v1.38.0', 'v1.39.0']],
    ['v1.34.4', 'v2.0.0', 'any', 'refuse', []],
    ['v1.34.4', 'latest', 'any', 'refuse', []],
  ])(
    'for Kubernetes %s to %s with the known releases %j, the decision is %j, with upgrades to %j',
    ([current, wanted, known, action, hops]) => {
      expect(decideVersionChange({ current, wanted, known })).toMatchObject({ action, hops });
    },
  );

  test.for<readonly [current: string, wanted: string, action: VersionChange['action']]>([
    ['v1.34.4', 'v1.34.3', 'downgrade'],
    ['v1.34.4', 'v1.33.13', 'downgrade'],
    ['v1.35.1', 'v1.33.13', 'refuse'],
    ['v1.33.13', 'v1.34.4', 'upgrade'],
  ])('for an undo from Kubernetes %s to %s, the decision is %j', ([current, wanted, action]) => {
    expect(decideVersionChange({ current, wanted, known: 'any', undo: true }).action).toBe(action);
  });

  test.for<readonly [current: string, wanted: string, known: KnownVersions, reason: string]>([
    ['v1.32.0', 'v1.34.4', REAL, 'one minor version at a time, each for the whole control plane: v1.32.0 → v1.33.13 → v1.34.4'],
    [
      'v1.34.4',
      'v1.35.0',
      REAL,
      'Slipway does not know Kubernetes v1.35.0; it knows v1.33.13, v1.34.4 and other patch releases of these minor versions',
    ],
    [
      'v1.31.0',
      'v1.34.4',
      REAL,
      'v1.31.0 → v1.34.4 passes through v1.32, for which Slipway knows no release: a control plane cannot skip a minor version',
    ],
    [
      'v1.34.4',
      'v1.33.13',
      REAL,
      'v1.33.13 is older than v1.34.4: a control plane can be downgraded only with slipway rollout undo, to an earlier revision. To keep its version, write v1.34.4',
    ],
  ])('for Kubernetes %s to %s with the known releases %j, the user is told: %s', ([current, wanted, known, reason]) => {
    expect(decideVersionChange({ current, wanted, known }).reasons).toEqual([reason]);
  });
});

test.for<readonly [string, KnownVersions, boolean]>([
  ['v1.33.13', REAL, true],
  ['v1.33.99', REAL, true],
  ['v1.33.0-rc.1', REAL, false],
  ['v1.33.0-rc.1', ['v1.33.0-rc.1'], true],
  ['v1.35.0', REAL, false],
  ['v2.33.0', REAL, false],
  ['v1.99.0', 'any', true],
  ['v1.99', 'any', false],
])('whether the Kubernetes version %s is supported, given the known releases %j: %s', ([version, known, expected]) => {
  expect(isKnown(version, known)).toBe(expected);
});

test('the newest known Kubernetes patch release is chosen for a minor version', () => {
  expect(newestOf({ major: 1, minor: 33 }, ['v1.33.9', 'v1.33.13', 'v1.34.4'])).toBe('v1.33.13');
  expect(newestOf({ major: 1, minor: 32 }, REAL)).toBeUndefined();
});

/** Matches the message that explains why a version change is allowed or refused. */
const says = (pattern: RegExp): unknown => expect.stringMatching(pattern);

const cluster = (
  controlPlane: string,
  workers: string,
  image: { readonly customImage?: string; readonly inMemory?: object } = {},
): DesiredCluster => {
  const infrastructure = { extraMounts: [], ...image };
  return mapOwners(desired(3, 2), (wanted, { role }) => ({
    ...wanted,
    infrastructure,
    version: role === 'worker' ? workers : controlPlane,
  }));
};
const machines = (controlPlanes: readonly string[], workers: readonly string[] = []) => [
  ...controlPlanes.map((version, index) => machine(`cp-${index + 1}`, 'Running', { version })),
  ...workers.map((version, index) => machine(`w-${index + 1}`, 'Running', { version })),
];
const DEPLOYMENT = 'MachineDeployment/demo-md-0 spec.template.spec.version';
const CONTROL_PLANE = 'KubeadmControlPlane/demo-control-plane spec.version';

const [old, next] = REAL;
const decide = (wanted: DesiredCluster, had: readonly Machine[] = []) =>
  decideClusterVersions({ desired: wanted, machines: had, known: REAL });

describe('validating the Kubernetes versions of a cluster', () => {
  const allOld = machines([old], [old]);

  test.for<readonly [name: string, wanted: DesiredCluster, had: readonly Machine[], action: VersionChange['action']]>([
    ['a new cluster', cluster(old, old), [], 'keep'],
    ['a new cluster with other patch releases of known minor versions', cluster('v1.34.1', 'v1.33.2'), [], 'keep'],
    ['a cluster with a custom image', cluster('v1.40.0', 'v1.40.0', { customImage: 'mine/node:v1.40.0' }), [], 'keep'],
    ['a simulated cluster', cluster('v1.40.0', 'v1.40.0', { inMemory: {} }), [], 'keep'],
    ['an upgrade', cluster(next, next), allOld, 'upgrade'],
    ['a half-done upgrade that is applied again', cluster(next, next), machines([old, next]), 'upgrade'],
    ['an upgrade of the control plane that leaves the workers at their version', cluster(next, old), allOld, 'upgrade'],
    ['a simulated upgrade over several minor versions', cluster('v1.36.0', 'v1.36.0', { inMemory: {} }), allOld, 'chain'],
    [
      'an unchanged cluster whose version Slipway no longer knows',
      cluster('v1.30.1', 'v1.30.1'),
      machines(['v1.30.1'], ['v1.30.1']),
      'keep',
    ],
  ])('the Kubernetes version check accepts %s', ([, wanted, had, action]) => {
    expect(decide(wanted, had).action).toBe(action);
  });

  test('refuses a new cluster of an unknown Kubernetes version', () => {
    const reasons = ['KubeadmControlPlane', 'MachineDeployment'].map((kind) =>
      says(new RegExp(`^${kind}.*does not know Kubernetes v1.40.0`)),
    );
    expect(decide(cluster('v1.40.0', 'v1.40.0'))).toMatchObject({ action: 'refuse', reasons });
  });

  test('refuses an upgrade over several minor versions with one custom image', () => {
    const reasons = [says(/customImage mine\/node:1 has only one version: apply each minor version/)];
    expect(decide(cluster('v1.36.0', 'v1.36.0', { customImage: 'mine/node:1' }), machines([old]))).toMatchObject({
      action: 'refuse',
      reasons,
    });
  });

  test('refuses workers with a newer Kubernetes version than the control plane', () => {
    const reason = `${DEPLOYMENT}: v1.34.4 must not be newer than the control plane, which is v1.33.13; use v1.33.13 or older, or raise the KubeadmControlPlane's spec.version`;
    expect(decide(cluster(old, next), machines([old]))).toMatchObject({ action: 'refuse', reasons: [reason] });
  });

  test('refuses a downgrade of workers', () => {
    const reason = `${DEPLOYMENT}: v1.33.13 is older than v1.34.4: to downgrade workers, use slipway rollout undo machinedeployment/demo-md-0`;
    expect(decide(cluster(next, old), machines([next], [next]))).toMatchObject({ action: 'refuse', reasons: [reason] });
  });

  test('refuses an apply of the old version while an upgrade is half done, and suggests rollout undo', () => {
    const reasons = [says(/^KubeadmControlPlane.*v1\.33\.13 is older than v1\.34\.4.*rollout undo/)];
    expect(decide(cluster(old, old), machines([old, next]))).toMatchObject({ action: 'refuse', reasons });
  });

  test('the Kubernetes version check lists all problems at once, each with its object', () => {
    const { reasons } = decide(cluster(old, next), machines([next], [next]));
    expect(reasons.map((reason) => reason.split(':')[0])).toEqual([CONTROL_PLANE, DEPLOYMENT]);
  });
});
