import { describe, expect, test } from 'vitest';
import { approvalGates } from '../../../api/approval-gates.ts';
import { parseManifest } from '../../../api/read/parse-manifest.ts';
import { parseDateTime } from '../../../api/validation/dates.ts';
import { changesBetween } from './support/changes.ts';
import { adviceOf, clusterOf, parseGood } from './support/parse-good.ts';
import { set, writeManifest, type Setting } from './support/small-manifest.ts';
import { toV1Beta2, writeV1Beta2 } from './support/to-v1beta2.ts';

const ofControlPlane = (field: string, value: unknown) => set('KubeadmControlPlane', `spec.${field}`, value);
const ofWorkers = (field: string, value: unknown) => set('MachineDeployment', `spec.${field}`, value);
const SURGE = 'rolloutStrategy.rollingUpdate.maxSurge';
const STRATEGY = 'strategy.rollingUpdate';

const warningsOf = (text: string): readonly string[] => {
  const result = parseManifest(text);
  if (!result.ok) throw new Error('The manifest is not valid');
  return result.warnings.map(({ path, message, expected }) => `${path}: ${message}; ${expected}`);
};

describe('rollout settings of a control plane', () => {
  test("a control plane's rollout settings are read in both API versions, with times in epoch milliseconds", () => {
    const text = writeManifest(
      ofControlPlane('replicas', 3),
      ofControlPlane(SURGE, 0),
      ofControlPlane('rolloutAfter', '2026-03-09T09:00:00+01:00'),
      ofControlPlane('rolloutBefore', { certificatesExpiryDays: 21 }),
    );
    for (const form of [text, toV1Beta2(text)]) {
      const { rollout } = parseGood(form).cluster.controlPlane;
      expect(rollout).toEqual({ maxSurge: 0, after: Date.UTC(2026, 2, 9, 8), certificatesExpiryDays: 21 });
    }
  });

  test.for<readonly [what: string, replicas: number | undefined, isGood: boolean]>([
    ['refused if replicas is omitted', undefined, false],
    ['refused with 1 replica', 1, false],
    ['accepted with 3 replicas', 3, true],
    ['accepted with 5 replicas', 5, true],
  ])("a control plane's maxSurge 0 is %s", ([, replicas, isGood]) => {
    const text = writeManifest(ofControlPlane('replicas', replicas), ofControlPlane(SURGE, 0));
    const advice =
      'a control plane of 1 would lose its majority when the first machine is removed; use 1, or set spec.replicas to 3 or more';
    expect(adviceOf(text)).toEqual(isGood ? [] : [`spec.${SURGE}: ${advice}`]);
    expect(adviceOf(toV1Beta2(text))).toEqual(isGood ? [] : [`spec.rollout.strategy.rollingUpdate.maxSurge: ${advice}`]);
  });

  test.for([
    ['"1"', 1],
    ['"0"', 0],
  ] as const)('reads maxSurge %s of a control plane, written as text, as a number', ([written, maxSurge]) => {
    const text = writeManifest(ofControlPlane('replicas', 3), ofControlPlane(SURGE, JSON.parse(written)));
    for (const form of [text, toV1Beta2(text)]) expect(parseGood(form).cluster.controlPlane.rollout?.maxSurge ?? 1).toBe(maxSurge);
  });

  test.for([2, -1, 0.5, '50%', '2', true])('refuses maxSurge %j for a control plane', (value) => {
    expect(adviceOf(writeManifest(ofControlPlane('replicas', 3), ofControlPlane(SURGE, value)))).toEqual([
      `spec.${SURGE}: is not an allowed value; use 0 or 1`,
    ]);
  });

  test.for([0, 6, 365, 21.5])('refuses certificatesExpiryDays %j', (days) => {
    expect(adviceOf(writeManifest(ofControlPlane('rolloutBefore', { certificatesExpiryDays: days })))).toHaveLength(1);
  });
});

describe('rollout settings of workers', () => {
  test('the rollout settings of workers are read in both API versions', () => {
    const settings = [
      ofWorkers(`${STRATEGY}.maxSurge`, '025%'),
      ofWorkers(`${STRATEGY}.maxUnavailable`, 2),
      ofWorkers(`${STRATEGY}.deletePolicy`, 'Oldest'),
      ofWorkers('rolloutAfter', '2026-03-09T09:00:00Z'),
      ofWorkers('minReadySeconds', 10),
    ];
    const expected = {
      rollout: { maxSurge: '25%', maxUnavailable: 2, after: Date.UTC(2026, 2, 9, 9) },
      deletePolicy: 'Oldest',
      minReadySeconds: 10,
    };
    const older = writeManifest(...settings, ofWorkers('progressDeadlineSeconds', 60));
    expect(parseGood(older).cluster.machineDeployments[0]).toMatchObject({ ...expected, progressDeadlineSeconds: 60 });
    expect(parseGood(toV1Beta2(writeManifest(...settings))).cluster.machineDeployments[0]).toMatchObject(expected);
  });

  test('maxSurge and maxUnavailable are ignored with a warning if the strategy is OnDelete', () => {
    const text = writeManifest(ofWorkers('strategy', { type: 'OnDelete', rollingUpdate: { maxSurge: 0, maxUnavailable: '50%' } }));
    const advice = 'with OnDelete a machine is replaced only when you delete it; leave it out';
    expect(warningsOf(text)).toEqual([`spec.${STRATEGY}.maxSurge: ${advice}`, `spec.${STRATEGY}.maxUnavailable: ${advice}`]);
    expect(warningsOf(toV1Beta2(text))).toHaveLength(2);
    expect(parseGood(text).cluster.machineDeployments[0]?.rollout).toEqual({ strategy: 'OnDelete' });
  });

  test.for<readonly [maxSurge: unknown, maxUnavailable: unknown, isGood: boolean]>([
    [0, 0, false],
    [0, undefined, false],
    ['0%', undefined, false],
    ['0%', 0, false],
    [0, '0%', false],
    [undefined, 0, true],
    [0, 1, true],
    ['0%', '1%', true],
    ['1%', 0, true],
  ])("a pool's maxSurge and maxUnavailable must not both be 0 (%j and %j, valid: %s)", ([maxSurge, maxUnavailable, isGood]) => {
    const text = writeManifest(ofWorkers(STRATEGY, { maxSurge, maxUnavailable }));
    const wrong =
      'no machine could be replaced: maxUnavailable is 0 as well, which is its default; use 1 for maxSurge or for maxUnavailable';
    expect(adviceOf(text)).toEqual(isGood ? [] : [`spec.${STRATEGY}.maxSurge: ${wrong}`]);
    expect(adviceOf(toV1Beta2(text))).toEqual(isGood ? [] : [`spec.rollout.${STRATEGY}.maxSurge: ${wrong}`]);
  });

  test('reads maxSurge and maxUnavailable as numbers if they are written as strings', () => {
    const text = writeManifest(ofWorkers(STRATEGY, { maxSurge: '2', maxUnavailable: '1' }));
    for (const form of [text, toV1Beta2(text)]) {
      expect(parseGood(form).cluster.machineDeployments[0]?.rollout).toEqual({ maxSurge: 2, maxUnavailable: 1 });
    }
  });

  test.for([-1, 1.5, 1001, '101%', '-1%', '1001', '5.5%', 'all', '', true, [1], {}])(
    'refuses %j as maxSurge and maxUnavailable',
    (value) => {
      for (const field of ['maxSurge', 'maxUnavailable']) {
        expect(adviceOf(writeManifest(ofWorkers(`${STRATEGY}.${field}`, value)))).toEqual([
          `spec.${STRATEGY}.${field}: must be a number of machines or a percentage; use a number from 0 to 1000, or a percentage from "0%" to "100%"`,
        ]);
      }
    },
  );

  test('refuses a progressDeadlineSeconds that is not longer than minReadySeconds', () => {
    const text = writeManifest(ofWorkers('minReadySeconds', 60), ofWorkers('progressDeadlineSeconds', 60));
    expect(adviceOf(text)).toEqual([
      'spec.progressDeadlineSeconds: a machine must be ready for 60 s (minReadySeconds), so every rollout would miss this deadline; use more than 60',
    ]);
    expect(adviceOf(writeManifest(ofWorkers('minReadySeconds', 60), ofWorkers('progressDeadlineSeconds', 61)))).toEqual([]);
  });
});

describe('parseDateTime', () => {
  test.for<readonly [string, string, number | undefined]>([
    ['parses', '2026-03-09T09:00:00Z', Date.UTC(2026, 2, 9, 9)],
    ['parses', '2026-03-09T09:00:00.25-05:30', Date.UTC(2026, 2, 9, 14, 30, 0, 250)],
    ['parses', '2028-02-29T00:00:00Z', Date.UTC(2028, 1, 29)],
    ['refuses', '2026-02-29T00:00:00Z', undefined],
    ['refuses', '2026-13-01T00:00:00Z', undefined],
    ['refuses', '2026-03-09T24:00:00Z', undefined],
    ['refuses', '2026-03-09T09:60:00Z', undefined],
    ['refuses', '2026-03-09 09:00:00Z', undefined],
    ['refuses', '2026-03-09T09:00:00', undefined],
    ['refuses', '2026-03-09', undefined],
    ['refuses', '', undefined],
  ])('parseDateTime %s the time %j', ([, text, time]) => {
    expect(parseDateTime(text)).toBe(time);
  });
});

const GATES = 'slipway.dev/approve-before';
const annotate = (kind: string, key: string, value: string): string =>
  writeManifest({ kind, path: ['metadata', 'annotations', key], value });

describe('approval gates', () => {
  test.for<readonly [string, readonly string[]]>([
    ['control-plane', ['control-plane']],
    ['after-canary', ['after-canary']],
    [' after-canary , control-plane,', ['control-plane', 'after-canary']],
    ['control-plane,control-plane', ['control-plane']],
    ['', []],
  ])("the Cluster's annotation value %j is read as the approval gates %j", ([value, gates]) => {
    const { cluster, warnings } = parseGood(annotate('Cluster', GATES, value));
    expect(approvalGates(cluster.metadata)).toEqual(gates);
    expect(warnings).toEqual([]);
  });

  test('a manifest with an unknown approval gate is refused', () => {
    expect(adviceOf(annotate('Cluster', GATES, 'control-plane,canary'))).toEqual([
      `metadata.annotations[${GATES}]: there is no gate "canary"; use "control-plane" and "after-canary", separated by a comma`,
    ]);
  });

  test.for([
    ['Cluster', 'slipway.dev/deletion-protection', 'yes', '"true" or "false"'],
    ['Cluster', 'slipway.dev/kube-proxy-mode', 'ipvs', '"iptables" or "nftables"'],
    ['MachineDeployment', 'slipway.dev/allow-data-loss', 'True', '"true" or "false"'],
    ['KubeadmControlPlane', 'slipway.dev/upgrade', 'inplace', '"in-place" or "replace"'],
  ] as const)('a %s whose annotation %s has the value %j is refused', ([kind, key, value, known]) => {
    expect(adviceOf(annotate(kind, key, value))).toEqual([`metadata.annotations[${key}]: Slipway does not know this value; use ${known}`]);
  });

  test('warns of an unknown slipway.dev annotation, and of one on the wrong kind', () => {
    expect(warningsOf(annotate('Cluster', 'slipway.dev/approve', 'x'))).toEqual([
      `metadata.annotations[slipway.dev/approve]: Slipway knows no annotation with this name on this kind; leave it out, or use one of ${GATES}, slipway.dev/network-addon, slipway.dev/network-policies, slipway.dev/deletion-protection, slipway.dev/kube-proxy-mode`,
    ]);
    expect(warningsOf(annotate('MachineDeployment', GATES, 'after-canary'))).toEqual([
      `metadata.annotations[${GATES}]: Slipway reads this annotation only on a Cluster; put it on the Cluster`,
    ]);
    expect(warningsOf(annotate('KubeadmControlPlane', 'slipway.dev/approve', 'x'))).toEqual([
      'metadata.annotations[slipway.dev/approve]: Slipway knows no annotation with this name on this kind; leave it out, or use one of slipway.dev/allow-data-loss, slipway.dev/upgrade',
    ]);
  });
});

const change = (...settings: readonly Setting[]) => changesBetween(clusterOf(), clusterOf(...settings));
const joiningWith = (value: unknown) => parseGood(writeV1Beta2(ofControlPlane('kubeadmConfigSpec.joinConfiguration', value))).cluster;
const effectsOfJoin = (value: unknown) => changesBetween(clusterOf(), joiningWith(value)).map(({ effect }) => effect);
const control = (field: string) => `KubeadmControlPlane/demo-cp.spec.${field}`;

describe('a change of rollout settings', () => {
  test("a change of rollout settings replaces no Machine, and is shown with the manifest's field names and formats", () => {
    expect(
      change(
        ofControlPlane('rolloutAfter', '2026-03-09T10:00:00+01:00'),
        ofControlPlane('rolloutBefore', { certificatesExpiryDays: 21 }),
        ofControlPlane('machineTemplate.nodeDrainTimeout', '90s'),
      ),
    ).toEqual([
      { field: control('machineTemplate.spec.deletion.nodeDrainTimeoutSeconds'), from: undefined, to: 90, effect: 'record' },
      { field: control('rollout.after'), from: undefined, to: '2026-03-09T09:00:00.000Z', effect: 'record' },
      { field: control('rollout.before.certificatesExpiryDays'), from: undefined, to: 21, effect: 'record' },
    ]);
  });

  test("changing joinConfiguration's control-plane health check timeout replaces no Machine, but its discovery timeout or skipPhases does", () => {
    expect(effectsOfJoin({ timeouts: { controlPlaneComponentHealthCheckSeconds: 100 } })).toEqual(['record']);
    expect(effectsOfJoin({ timeouts: { discoverySeconds: 100 } })).toEqual(['rollout']);
    expect(effectsOfJoin({ skipPhases: ['preflight'] })).toEqual(['rollout']);
  });

  test('a cluster cannot be moved to the simulator', () => {
    const cluster = clusterOf();
    const infrastructure = { ...cluster.controlPlane.infrastructure, inMemory: {} };
    const simulated = { ...cluster, controlPlane: { ...cluster.controlPlane, infrastructure } };
    expect(changesBetween(cluster, simulated)).toContainEqual({
      field: 'DevCluster(Cluster/demo).spec.backend',
      from: 'docker',
      to: 'inMemory',
      effect: 'immutable',
    });
  });
});
