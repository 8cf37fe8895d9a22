import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { DesiredCluster } from '../../../../api/desired-cluster.ts';
import { compareVersions } from '../../../../api/validation/versions.ts';
import { controlPlaneVersion, type VersionFacts } from '../../../../domain/version/effective-versions.ts';
import type { KnownVersions } from '../../../../domain/version/known-versions.ts';
import { minorsBetween, readVersion } from '../../../../domain/version/minors.ts';
import { newestVersion, oldestVersion } from '../../../../domain/version/oldest-version.ts';
import { firstPool, desired, machine } from '../support/clusters.ts';
import { wantedTemplates } from '../../../../domain/rollout/wanted-templates.ts';
import { withVersion } from '../rollout/support/rolling.ts';
import { withControlPlane } from '../rollout/support/desired-changes.ts';

/** Returns a cluster's specification with these versions of control plane and pools. It is in-memory, so any version is allowed. */
const cluster = (controlPlane: string, ...pools: readonly string[]): DesiredCluster => {
  const base = desired(3, 2);
  return {
    ...base,
    controlPlane: { ...base.controlPlane, version: controlPlane, infrastructure: { extraMounts: [], inMemory: {} } },
    machineDeployments: pools.map((version, index) => ({ ...firstPool(base), name: `md-${index}`, version })),
  };
};

/** Returns the specification of a cluster whose control plane and only pool both have this Kubernetes version. */
const to = (version: string): DesiredCluster => cluster(version, version);

/** Makes Machines from a list of versions such as "1.33.13 1.34.4". */
const list = (names: 'cp' | 'w', versions: string): VersionFacts['machines'] =>
  versions
    .split(' ')
    .filter((version) => version !== '')
    .map((version, index) => machine(`${names}-${index + 1}`, 'Running', { version: `v${version}` }));

const facts = (wanted: DesiredCluster, controlPlanes: string, workers: string, known: KnownVersions = 'any'): VersionFacts => ({
  desired: wanted,
  machines: [...list('cp', controlPlanes), ...list('w', workers)],
  known,
});

const withEtcd = (before: DesiredCluster, image: { readonly imageTag?: string; readonly imageRepository?: string }): DesiredCluster => {
  const { clusterConfiguration } = before.controlPlane;
  return withControlPlane({ clusterConfiguration: { ...clusterConfiguration, etcd: { ...clusterConfiguration.etcd, ...image } } })(before);
};

const withImage = (before: DesiredCluster, customImage: string) =>
  withControlPlane({ infrastructure: { extraMounts: [], customImage } })(before);

describe('the Kubernetes version of new Machines', () => {
  type Row = readonly [name: string, wanted: DesiredCluster, controlPlanes: string, workers: string, next: string, pools: string[]];
  test.for<Row>([
    ['is the one in the manifest in a new cluster', cluster('v1.34.4', 'v1.33.13'), '', '', 'v1.34.4', ['v1.33.13']],
    ['is the current one if the manifest has not changed', to('v1.34.4'), '1.34.4 1.34.4', '1.34.4', 'v1.34.4', ['v1.34.4']],
    [
      'is the new one for control planes and the old one for workers when an upgrade begins',
      to('v1.34.4'),
      '1.33.13 1.33.13 1.33.13',
      '1.33.13',
      'v1.34.4',
      ['v1.33.13'],
    ],
    [
      'stays the old one for workers while one old control plane is left',
      to('v1.34.4'),
      '1.33.13 1.34.4 1.34.4',
      '1.33.13',
      'v1.34.4',
      ['v1.33.13'],
    ],
    [
      'is the new one for workers too once all control planes are upgraded',
      to('v1.34.4'),
      '1.34.4 1.34.4 1.34.4',
      '1.33.13',
      'v1.34.4',
      ['v1.34.4'],
    ],
    [
      'stays the older one in a pool that the manifest keeps at that version',
      cluster('v1.34.4', 'v1.33.9', 'v1.34.4'),
      '1.33.13 1.34.4',
      '1.33.9',
      'v1.34.4',
      ['v1.33.9', 'v1.33.13'],
    ],
    [
      'stays the old one for workers while a patch upgrade of the control plane runs',
      to('v1.34.5'),
      '1.34.4 1.34.5',
      '1.34.4',
      'v1.34.5',
      ['v1.34.4'],
    ],
    [
      'is v1.34 for control planes and v1.33 for workers when an upgrade from v1.33 to v1.36 begins',
      to('v1.36.1'),
      '1.33.13 1.33.13',
      '1.33.13',
      'v1.34.4',
      ['v1.33.13'],
    ],
    [
      'is v1.35 for control planes and v1.34 for workers once all control planes have reached v1.34 on the way to v1.36',
      to('v1.36.1'),
      '1.34.4 1.34.4',
      '1.33.13',
      'v1.35.12',
      ['v1.34.4'],
    ],
    [
      'is v1.35 for control planes and v1.34 for workers while control planes are at v1.34 and v1.35 on the way to v1.36',
      to('v1.36.1'),
      '1.34.4 1.35.12',
      '1.33.13',
      'v1.35.12',
      ['v1.34.4'],
    ],
    [
      'is v1.36 for control planes and v1.35 for workers in the last stage of an upgrade from v1.33 to v1.36',
      to('v1.36.1'),
      '1.35.12 1.36.1',
      '1.33.13',
      'v1.36.1',
      ['v1.35.12'],
    ],
    [
      'does not advance for control planes if a worker would fall four minor versions behind',
      to('v1.37.0'),
      '1.36.0 1.36.0',
      '1.36.0 1.33.13',
      'v1.36.0',
      ['v1.36.0'],
    ],
    [
      'advances for control planes once no worker would be more than three minor versions behind',
      to('v1.37.0'),
      '1.36.0 1.36.0',
      '1.36.0 1.34.0',
      'v1.37.0',
      ['v1.36.0'],
    ],
    [
      'stays the new one for control planes if one already has it, even if a worker is four minor versions behind',
      to('v1.37.0'),
      '1.36.0 1.37.0',
      '1.33.13',
      'v1.37.0',
      ['v1.36.0'],
    ],
    [
      'is the old one for all Machines if an upgrade is undone half-way',
      to('v1.33.13'),
      '1.33.13 1.34.4',
      '1.33.13',
      'v1.33.13',
      ['v1.33.13'],
    ],
    [
      'is the old one for all Machines if a finished patch upgrade is undone',
      to('v1.34.4'),
      '1.34.5 1.34.5',
      '1.34.5',
      'v1.34.4',
      ['v1.34.4'],
    ],
    [
      'goes back for workers first if a finished minor upgrade is undone',
      to('v1.33.13'),
      '1.34.4 1.34.4',
      '1.34.4',
      'v1.34.4',
      ['v1.33.13'],
    ],
  ])('the Kubernetes version of new Machines %s', ([, wanted, controlPlanes, workers, controlPlane, pools]) => {
    const versions = wantedTemplates(facts(wanted, controlPlanes, workers));
    expect(versions.controlPlane.version).toBe(controlPlane);
    expect([...versions.workers.values()].map(({ version }) => version)).toEqual(pools);
  });

  test('an upgrade over several minor versions uses the newest known release of each', () => {
    const known = ['v1.33.13', 'v1.34.2', 'v1.34.4', 'v1.35.3'];
    expect(controlPlaneVersion(facts(withVersion(desired(), 'v1.35.3'), '1.33.13', '1.33.13', known))).toEqual({
      version: 'v1.34.4',
      reasons: ['one minor version at a time, each for the whole control plane: v1.33.13 → v1.34.4 → v1.35.3'],
      held: false,
    });
  });

  test("if an old worker holds the control plane's upgrade back, the reason names that worker", () => {
    const held = facts(to('v1.37.0'), '1.36.0', '1.33.13 1.36.0');
    expect(controlPlaneVersion(held)).toEqual({
      version: 'v1.36.0',
      reasons: ['w-1 is at v1.33.13: with a control plane of v1.37.0 it would be 4 minor versions behind, and at most 3 are allowed'],
      held: true,
    });
    expect(wantedTemplates(held).workers.get('md-0')?.version).toBe('v1.36.0');
    const back = controlPlaneVersion(facts(to('v1.33.13'), '1.34.4', '1.34.4'));
    expect(back.reasons).toEqual(['w-1 is at v1.34.4: workers must be downgraded before the control plane goes back to v1.33.13']);
  });

  describe('for a control plane whose etcd may be too old for the upgrade', () => {
    const [v133, v134] = [cluster('v1.33.13'), cluster('v1.34.4')];
    type EtcdRow = readonly [name: string, wanted: DesiredCluster, controlPlanes: string, etcd: string, answer: string];
    test.for<EtcdRow>([
      [
        'stays at v1.33 to bring a newer etcd 3.5 first, if a member runs 3.5.24',
        v134,
        '1.33.13 1.33.13',
        '3.5.24 3.5.35',
        'v1.33.13 olderEtcd',
      ],
      [
        'is the newest known patch release of v1.33 while a newer etcd 3.5 is brought first',
        v134,
        '1.33.9 1.33.13',
        '3.5.24 3.5.24',
        'v1.33.13 olderEtcd',
      ],
      ["is the manifest's version if the members' etcd versions were not checked", v134, '1.33.13', '-', 'v1.34.4'],
      ["is the manifest's version if all etcd members are new enough", v134, '1.33.13 1.33.13', '3.5.26 3.5.35', 'v1.34.4'],
      ["is the manifest's version once a control plane of that version has joined", v134, '1.33.13 1.34.4', '3.5.24 -', 'v1.34.4'],
      ['is the next minor version if that still ships etcd 3.5', v134, '1.32.0', '3.5.16', 'v1.33.13'],
      [
        'stays at v1.36 to bring a newer etcd 3.6 before etcd 3.7',
        cluster('v1.37.3'),
        '1.36.8 1.36.8',
        '3.6.10 3.6.17',
        'v1.36.8 olderEtcd',
      ],
      [
        "is the manifest's version if every etcd 3.6 member is new enough for 3.7",
        cluster('v1.37.3'),
        '1.36.8 1.36.8',
        '3.6.11 3.6.17',
        'v1.37.3',
      ],
      [
        "is the manifest's version if etcd's imageTag pins the running etcd version",
        withEtcd(v134, { imageTag: '3.5.24-0' }),
        '1.33.13',
        '3.5.24',
        'v1.34.4',
      ],
      [
        "brings a newer etcd 3.5 first if only etcd's imageTag changes to 3.6",
        withEtcd(v133, { imageTag: '3.6.5-0' }),
        '1.33.13',
        '3.5.24',
        'v1.33.13 olderEtcd',
      ],
      ['is refused if the current Kubernetes version ships no newer etcd 3.5', v134, '1.34.4', '3.5.24', 'v1.34.4 held refused'],
      [
        'is refused if etcd is too old and comes from a custom imageRepository',
        withEtcd(v134, { imageRepository: 'registry.example.com' }),
        '1.33.13',
        '3.5.24',
        'v1.33.13 held refused',
      ],
      [
        'is refused if etcd is too old and the Machines have a custom image',
        withImage(v134, 'mine:1'),
        '1.33.13',
        '3.5.24',
        'v1.33.13 held refused',
      ],
    ])('the version of a new control plane %s', ([, wanted, controlPlanes, etcd, answer]) => {
      const versions = etcd.split(' ');
      const machines = list('cp', controlPlanes).map((each, index) => ({
        ...each,
        ...(versions[index] === '-' ? {} : { etcd: versions[index] }),
      }));
      const found = controlPlaneVersion({ desired: wanted, machines, known: 'any' });
      const flags = (['held', 'refused', 'olderEtcd'] as const).filter((flag) => found[flag] === true);
      expect([found.version, ...flags].join(' ')).toBe(answer);
    });

    test('if an old etcd holds an upgrade back, the reason names the member, and says what to do if the upgrade is refused', () => {
      const machines = list('cp', '1.33.13').map((each) => ({ ...each, etcd: '3.5.24' }));
      const reasonsOf = (wanted: DesiredCluster) => controlPlaneVersion({ desired: wanted, machines, known: 'any' }).reasons.join();
      expect(reasonsOf(v134)).toBe(
        'etcd of cp-1 (3.5.24) is too old to be upgraded to 3.6: it must be updated to 3.5.26 or a later 3.5 first, with new control planes of v1.33.13',
      );
      expect(reasonsOf(withImage(v134, 'mine:1'))).toContain(
        'customImage mine:1 is an image of a later version: first apply v1.33.13 with etcd.local.imageTag 3.5.26 or a later 3.5',
      );
    });
  });
});

/** Kubernetes versions of all Machines in a simulated upgrade, which replaces outdated Machines in any order. */
type World = { readonly controlPlanes: readonly string[]; readonly workers: readonly (readonly string[])[] };

const machinesOf = ({ controlPlanes, workers }: World): VersionFacts['machines'] => [
  ...controlPlanes.map((version, index) => machine(`cp-${index + 1}`, 'Running', { version })),
  ...workers.flatMap((pool, index) =>
    pool.map((version, position) => machine(`w-${index * 10 + position + 1}`, 'Running', { version, owner: `md-${index}` })),
  ),
];

const replace = (versions: readonly string[], version: string): readonly (readonly string[])[] =>
  versions.flatMap((had, index) => (had === version ? [] : [versions.with(index, version)]));

/** Returns every cluster state that can result from replacing one more outdated Machine. */
const nextWorlds = (wanted: DesiredCluster, world: World): readonly World[] => {
  const { controlPlane, workers } = wantedTemplates({ desired: wanted, machines: machinesOf(world) });
  return [
    ...replace(world.controlPlanes, controlPlane.version).map((controlPlanes) => ({ ...world, controlPlanes })),
    ...world.workers.flatMap((pool, index) =>
      replace(pool, workers.get(`md-${index}`)?.version ?? '').map((changed) => ({
        ...world,
        workers: world.workers.with(index, changed),
      })),
    ),
  ];
};

const versionOf = (minor: fc.Arbitrary<number>) => fc.tuple(minor, fc.integer({ min: 0, max: 3 })).map(([m, patch]) => `v1.${m}.${patch}`);

const worker = (behind: number, of: string): string => (behind === 0 ? of : `v1.${readVersion(of).minor - behind}.1`);

const upgrades = fc
  .record({
    from: fc.integer({ min: 30, max: 34 }),
    patch: fc.integer({ min: 0, max: 3 }),
    controlPlanes: fc.constantFrom(1, 3),
    pools: fc.array(
      fc.record({ behind: fc.integer({ min: 0, max: 3 }), count: fc.integer({ min: 1, max: 3 }), stays: fc.integer({ min: 0, max: 3 }) }),
      { minLength: 1, maxLength: 3 },
    ),
    target: versionOf(fc.integer({ min: 30, max: 39 })),
    choices: fc.iterator(fc.nat(1000), { minLength: Infinity }),
  })
  .map(({ from, patch, controlPlanes, pools, target, choices }) => {
    const start = `v1.${from}.${patch}`;
    const wanted = compareVersions(readVersion(target), readVersion(start)) < 0 ? start : target;
    const had = pools.map(({ behind }) => worker(behind, start));
    // The generated target version of a MachineDeployment is never older than its current one.
    const asked = pools.map(({ stays }, index) => {
      const later = worker(stays, wanted);
      return compareVersions(readVersion(later), readVersion(had[index] ?? start)) < 0 ? wanted : later;
    });
    return {
      wanted: cluster(wanted, ...asked),
      world: {
        controlPlanes: Array<string>(controlPlanes).fill(start),
        workers: pools.map(({ count }, index) => Array<string>(count).fill(had[index] ?? start)),
      },
      choices,
    };
  });

const expectSound = ({ controlPlanes, workers }: World): void => {
  const [oldest, newest] = [
    readVersion(oldestVersion(controlPlanes.map(asVersioned)) ?? ''),
    readVersion(newestVersion(controlPlanes.map(asVersioned)) ?? ''),
  ];
  expect(minorsBetween(oldest, newest)).toBeLessThanOrEqual(1);
  for (const version of workers.flat()) {
    expect(compareVersions(readVersion(version), oldest)).toBeLessThanOrEqual(0);
    expect(minorsBetween(readVersion(version), newest)).toBeLessThanOrEqual(3);
  }
};
const asVersioned = (version: string) => ({ version });

test('an upgrade finishes whichever Machine is replaced next, with API servers at most one minor version apart and kubelets at most three behind', async () => {
  await fc.assert(
    fc.property(upgrades, ({ wanted, world: start, choices }) => {
      let world: World = start;
      for (let step = 0; step < 400; step += 1) {
        expectSound(world);
        const next = nextWorlds(wanted, world);
        if (next.length === 0) break;
        const [choice = 0] = [choices.next().value];
        world = next[choice % next.length] ?? world;
      }
      expect(new Set(world.controlPlanes)).toEqual(new Set([wanted.controlPlane.version]));
      expect(world.workers.map((pool) => [...new Set(pool)])).toEqual(wanted.machineDeployments.map(({ version }) => [version]));
    }),
    { numRuns: 300 },
  );
});
