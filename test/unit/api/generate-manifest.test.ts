import { assert, integer, property, record, stringMatching, constantFrom } from 'fast-check';
import { describe, expect, test } from 'vitest';
import { DEFAULT_BACKUP_SCHEDULE } from '../../../api/backup-schedule.ts';
import { generateManifest, InvalidGenerateOptionsError, type GenerateOptions } from '../../../api/generate/manifest.ts';
import { describeProblem } from '../../../api/read/manifest-problem.ts';
import { parseGood } from './support/parse-good.ts';
import { howMany } from '../../how-many.ts';

const DEMO: GenerateOptions = {
  name: 'demo',
  kubernetesVersion: 'v1.34.4',
  controlPlaneMachineCount: 3,
  workerMachineCount: 2,
};

describe('generateManifest', () => {
  test('generated manifests have the form that clusterctl prints', async () => {
    await expect(generateManifest(DEMO)).toMatchFileSnapshot('../../golden/api/generated.yaml');
    const older = generateManifest({ ...DEMO, apiVersion: 'v1beta1' });
    await expect(older).toMatchFileSnapshot('../../golden/api/generated-v1beta1.yaml');
    expect(parseGood(older)).toEqual(parseGood(generateManifest(DEMO)));
  });

  test('a manifest for SSH hosts has no Docker objects', async () => {
    const options = { ...DEMO, infrastructure: 'ssh', controlPlaneEndpoint: { host: '192.0.2.10' } } as const;
    await expect(generateManifest(options)).toMatchFileSnapshot('../../golden/api/generated-ssh.yaml');
    const { cluster, warnings } = parseGood(generateManifest(options));
    expect(cluster.endpoint).toEqual({ host: '192.0.2.10', port: 6443 });
    expect(warnings).toEqual([]);
    expect(parseGood(generateManifest({ ...options, apiVersion: 'v1beta1' }))).toEqual({ cluster, warnings });
  });

  test('a manifest for SSH hosts has a BackupSchedule, and one for Docker has none', () => {
    const options = { ...DEMO, namespace: 'team-a', infrastructure: 'ssh', controlPlaneEndpoint: { host: '192.0.2.10' } } as const;
    expect(parseGood(generateManifest(options)).cluster.backupSchedule).toEqual({
      name: DEMO.name,
      ...DEFAULT_BACKUP_SCHEDULE,
      drillEveryMs: 168 * 3_600_000,
    });
    expect(parseGood(generateManifest(DEMO)).cluster.backupSchedule).toBeUndefined();
  });

  test('a generated manifest has all objects in the requested namespace', () => {
    const { cluster, warnings } = parseGood(generateManifest({ ...DEMO, namespace: 'team-a' }));
    expect(cluster.namespace).toBe('team-a');
    expect(warnings).toEqual([]);
  });

  test('for any valid options, the generated manifest describes the requested cluster', async () => {
    const anyOptions = record({
      name: stringMatching(/^[a-z]([a-z0-9-]{0,40}[a-z0-9])?$/),
      kubernetesVersion: stringMatching(/^v1\.(3[0-9])\.([0-9]|1[0-9])(-rc\.[0-9])?$/),
      controlPlaneMachineCount: constantFrom(1, 3, 5, 7),
      workerMachineCount: integer({ min: 0, max: 993 }),
      namespace: constantFrom('default', 'team-a', 'x'),
    });
    const isFaithful = property(anyOptions, constantFrom('v1beta1', 'v1beta2'), (options, apiVersion) => {
      const text = generateManifest({ ...options, apiVersion });
      const { cluster, warnings } = parseGood(text);
      expect(warnings).toEqual([]);
      expect({
        name: cluster.name,
        namespace: cluster.namespace,
        kubernetesVersion: cluster.controlPlane.version,
        controlPlaneMachineCount: cluster.controlPlane.replicas,
        workerMachineCount: cluster.machineDeployments[0]?.replicas,
      }).toEqual(options);
      expect(cluster.machineDeployments[0]?.version).toBe(options.kubernetesVersion);
      expect(generateManifest({ ...options, apiVersion })).toBe(text);
    });
    await expect(assert(isFaithful, { numRuns: howMany(30) })).resolves.toBeUndefined();
  });
});

const podNetworkFor = (controlPlaneMachineCount: number, workerMachineCount: number): string =>
  parseGood(generateManifest({ ...DEMO, controlPlaneMachineCount, workerMachineCount })).cluster.network.podCIDR;

test('the Pod network of a generated manifest has room for a thousand Machines', () => {
  expect(podNetworkFor(3, 997)).toBe('10.244.0.0/14');
  expect(podNetworkFor(1, 254)).toBe('10.244.0.0/16');
});

const refusalOf = (options: Partial<GenerateOptions>): InvalidGenerateOptionsError => {
  try {
    generateManifest({ ...DEMO, ...options });
  } catch (error) {
    if (error instanceof InvalidGenerateOptionsError) return error;
    throw error;
  }
  throw new Error('The options were accepted');
};

describe('generating a manifest refuses invalid options', () => {
  test.for<readonly [string, Partial<GenerateOptions>, string]>([
    ['an even number of control planes', { controlPlaneMachineCount: 2 }, 'spec.replicas'],
    ['a fractional number of workers', { workerMachineCount: 0.5 }, 'spec.replicas'],
    ['a count that is not a number', { workerMachineCount: Number.NaN }, 'spec.replicas'],
    ['too many machines', { workerMachineCount: 999 }, 'spec.replicas'],
    ['a version without patch', { kubernetesVersion: 'v1.34' }, 'spec.version'],
    ['a name in upper case', { name: 'Demo' }, 'metadata.name'],
    ['a name that contains YAML', { name: 'demo\nspec: {paused: true}' }, 'metadata.name'],
    ['a name that is too long for its suffixes', { name: 'n'.repeat(45) }, 'metadata.name'],
    ['a namespace with a slash', { namespace: 'a/b' }, 'metadata.namespace'],
    ['three control planes on hosts without an endpoint', { infrastructure: 'ssh' }, 'spec.controlPlaneEndpoint: Required value'],
    ['an invalid endpoint', { infrastructure: 'ssh', controlPlaneEndpoint: { host: 'localhost' } }, 'spec.controlPlaneEndpoint.host'],
    ['an endpoint for a Docker cluster', { controlPlaneEndpoint: { host: '192.0.2.10' } }, 'spec.controlPlaneEndpoint: Forbidden'],
  ])('generating a manifest refuses %s', ([, options, path]) => {
    expect(refusalOf(options).message).toContain(path);
  });

  test.for<readonly [string, Partial<GenerateOptions>, readonly string[]]>([
    ['a name in upper case', { name: 'Demo' }, ['metadata.name: Invalid value: "Demo"']],
    ['a name of 45 characters', { name: 'n'.repeat(45) }, [`metadata.name: Too long: "${'n'.repeat(45)}-control-plane"`]],
    ['a version without "v"', { kubernetesVersion: '1.34.4' }, ['spec.version: Invalid value: "1.34.4"']],
    [
      'an invalid namespace and two invalid counts',
      { namespace: 'Team', controlPlaneMachineCount: 2, workerMachineCount: 1001 },
      ['metadata.namespace: Invalid value: "Team"', 'spec.replicas: Invalid value: 2', 'spec.replicas: Invalid value: 1001'],
    ],
  ])('generating a manifest gives exactly one error for each invalid option, given %s', ([, options, expected]) => {
    expect(refusalOf(options).problems.map(describeProblem)).toEqual(expected.map((text) => expect.stringContaining(text)));
  });
});
