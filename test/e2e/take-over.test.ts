import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { z } from 'zod';
import { isFull } from '../how-many.ts';
import { saveEvidence } from './harness/evidence.ts';
import { createInstallation, type Installation } from './harness/installation.ts';
import { note } from './harness/note.ts';
import { listReleasedBackups, listReleasedMachines, unpackReleasedHome } from './harness/released-home.ts';
import { hasServer } from '../../cli/local/temporal-programs.ts';

const shared = ['blocked', 'halfway', 'held', 'rested'];
/**
 * Saved installations of earlier Slipway releases. Columns: commit, cluster names, backup schedule of the cluster "rested", number of
 * Machines in the cluster "blocked" before its scale became Blocked, and the version to which the cluster "halfway" is being upgraded.
 */
const releases = [
  ['8bf4e5a', shared, '*/30 * * * *', 8, 'v1.34.4'],
  ['8f7c8551', [...shared, 'mended'], '0 3 * * *', 6, 'v1.34.4'],
  ['244a7d0f', [...shared, 'mended', 'guarded'], '0 3 * * *', 6, 'v1.37.3'],
  ['d916cd7a', [...shared, 'mended', 'guarded', 'early', 'late'], '0 3 * * *', 6, 'v1.37.3'],
  ['deb28ec8', [...shared, 'mended', 'guarded', 'early', 'late'], '0 3 * * *', 6, 'v1.37.3'],
  ['a930135a', [...shared, 'mended', 'guarded', 'early', 'late'], '0 3 * * *', 6, 'v1.37.3'],
] as const;

/** `npm test` opens the newest installation, and the full run all. test/integration/store/released-installations.test.ts migrates all. */
const opened = isFull ? releases : releases.slice(-1);

const listed = z.object({ items: z.array(z.object({ name: z.string(), upToDate: z.boolean().nullable() })) });

let installation: Installation;

const succeed = (...args: readonly string[]): Promise<string> => installation.succeed(args);
const machines = async (cluster: string): Promise<readonly string[]> =>
  (await succeed('get', 'machines', '--cluster', cluster, '-o', 'name')).trim().split('\n').toSorted();
const fleetStatus = async (): Promise<unknown> => JSON.parse((await installation.run(['status', 'fleet', 'shop', '-o', 'json'])).stdout);

afterEach(async ({ task }) => {
  if (task.result?.state === 'fail') note(`evidence of "${task.name}": ${await saveEvidence(installation)}`);
}, 120_000);

/**
 * Checks that the clusters of an earlier Slipway release keep working after `slipway up` of this version. To cover a new release, add a row
 * to `releases`, an archive of its SLIPWAY_HOME after `slipway down`, and a test for each new kind of cluster.
 */
describe.each(opened)(
  'upgrading Slipway over an installation of release %s',
  (release, clusters, schedule, machinesBeforeBlocked, upgradedTo) => {
    let told = '';
    let released: { readonly machines: readonly string[]; readonly backups: ReadonlyMap<string, readonly string[]> };

    beforeAll(async () => {
      installation = await createInstallation('take-over');
      await unpackReleasedHome(release, installation.home.root);
      const { root } = installation.home;
      released = {
        machines: listReleasedMachines(root),
        backups: new Map(clusters.map((name) => [name, listReleasedBackups(root, name)])),
      };
      await installation.up();
      told = installation.transcript.at(-1)?.stderr ?? '';
    }, 300_000);

    afterAll(async () => {
      await installation.remove();
    }, 180_000);

    test('after an upgrade of Slipway, `slipway up` takes over the existing clusters and prints their names', () => {
      const names = clusters
        .map((name) => `cluster ${name}`)
        .toSorted()
        .join(', ');
      expect(told).toContain(`taken over from an older version: ${names}`);
      expect(told).not.toContain('was not taken over');
      expect(told).toMatch(hasServer() ? /is being closed[^]*slipway user add/ : /this installation is open: .*slipway up --close/);
    });

    test('after an upgrade of Slipway, all Machines stay, and only those of the Kubernetes upgrade are outdated', async () => {
      const found = await Promise.all(
        clusters.map(async (name) => listed.parse(JSON.parse(await succeed('get', 'machines', '--cluster', name, '-o', 'json')))),
      );
      const all = found.flatMap(({ items }) => items);
      expect(all.map(({ name }) => name).toSorted()).toEqual(released.machines);
      const outdated = all.filter(({ upToDate }) => upToDate === false).map(({ name }) => name);
      expect(outdated.toSorted()).toEqual(released.machines.filter((name) => name.startsWith('halfway-')));
    });

    test('after an upgrade of Slipway, the old manifest still conflicts with the replicas that `scale` has set', async () => {
      const example = readFileSync(new URL('../../examples/in-memory.yaml', import.meta.url), 'utf8');
      const [version = ''] = /v1\.\d+\.\d+/.exec(await succeed('get', 'machines', '--cluster', 'rested', '-o', 'wide')) ?? [];
      const stdin = example.replaceAll('in-memory', 'rested').replaceAll(/v1\.\d+\.\d+/g, version);
      const { stderr } = await installation.run(['plan', '-f', '-'], { stdin });
      expect(stderr).toMatch(/replicas: 4 → 3: \S+ set 4 since the last apply/);
    });

    test('after an upgrade of Slipway, an idle cluster keeps its replicas, backups and backup schedule, and can be scaled', async () => {
      expect(await machines('rested')).toHaveLength(7);
      expect(await succeed('backup', 'verify', 'cluster/rested')).toContain('all checksums correct');
      expect(await succeed('backup', 'schedule', 'cluster/rested')).toContain(schedule);
      await (await installation.temporal()).schedule.getHandle('cluster/rested/backup-schedule').trigger();
      await expect
        .poll(async () => (await succeed('backup', 'list', 'cluster/rested', '-o', 'name')).trim().split('\n').length, { timeout: 120_000 })
        .toBeGreaterThan(1);
      await succeed('scale', 'md/rested-md-0', '--cluster', 'rested', '--replicas', '5', '--yes');
      expect(await machines('rested')).toHaveLength(8);
    });

    test('pauses set under an older release of Slipway keep their actor and reason, and can be ended', async () => {
      const described = await succeed('describe', 'cluster', 'held');
      expect(described).toMatch(/all new steps of the cluster.*\n +paused by root@vm: audit week/);
      expect(described).toMatch(/its rollout is paused by root@vm: (shop opens at nine|audit week)/);
      await succeed('resume', 'cluster/held');
      expect(await succeed('describe', 'cluster', 'held')).not.toMatch(/all new steps of the cluster/);
    });

    test('an operation that became Blocked under an older release of Slipway can be aborted', async () => {
      expect(await succeed('get', 'operations', '--cluster', 'blocked')).toMatch(/blocked-scale-\d .* Blocked/);
      await succeed('resume', 'cluster/blocked', '--abort', '--yes');
      expect(await machines('blocked')).toHaveLength(machinesBeforeBlocked);
    });

    test('after an upgrade of Slipway, a Kubernetes upgrade that waits for approval can be completed', async () => {
      for (const gate of ['control-plane', 'after-canary']) {
        // Retries `slipway approve`, because an approval gate can be approved only once the rollout waits for it.
        const approve = async () => (await installation.run(['approve', 'cluster/halfway', '--gate', gate, '--reason', 'looked at'])).code;
        await expect.poll(approve, { timeout: 300_000, interval: 1_000 }).toBe(0);
      }
      await succeed('rollout', 'status', 'cluster/halfway');
      const versions = (await succeed('get', 'machines', '--cluster', 'halfway', '-o', 'wide')).match(/v1\.3\d\.\d+/g) ?? [];
      expect(new Set(versions)).toEqual(new Set([upgradedTo]));
    });

    test.each(clusters.filter((name) => name === 'mended'))(
      'after an upgrade of Slipway, earlier remediations are still listed, and a Machine set aside by a breakfix can be retired',
      async () => {
        expect(await succeed('get', 'breakfix')).toMatch(/mended-\S+ .*KernelDeadlock/);
        expect(await succeed('get', 'remediations')).toContain('mended-');
        const name = /(mended-\S+) .*KernelDeadlock/.exec(await succeed('get', 'breakfix'))?.[1] ?? '';
        await succeed('breakfix', 'retire', name, '--cluster', 'mended', '--reason', 'its disk is broken');
        await expect.poll(async () => succeed('get', 'breakfix'), { timeout: 120_000 }).not.toContain(name);
      },
    );

    test.each(clusters.filter((name) => name === 'guarded'))(
      'after an upgrade of Slipway, the manifest of a cluster with safeguards is unchanged, and its key for Secrets can be rotated',
      async (cluster) => {
        const manifest = readFileSync(new URL(`../fixtures/releases/${release}-${cluster}.yaml`, import.meta.url), 'utf8');
        const before = await machines(cluster);
        expect(await installation.succeed(['plan', '-f', '-'], { stdin: manifest })).toContain('nothing to do');
        expect(await succeed('backup', 'verify', `cluster/${cluster}`)).toContain('all checksums correct');
        await installation.succeed(['apply', '-f', '-', '--yes'], { stdin: manifest.replace('secretsKey: 2', 'secretsKey: 3') });
        expect(await succeed('rollout', 'history', `cluster/${cluster}`)).toContain('secretsKey: 2 → "3, from seed 1"');
        expect(await machines(cluster)).toEqual(before);
      },
    );

    test.each(clusters.filter((name) => name === 'late'))(
      'after an upgrade of Slipway, a fleet whose wave waits for approval can be completed, and its manifests are then unchanged',
      async (cluster) => {
        const [early, before] = [await machines('early'), await machines(cluster)];
        expect(await fleetStatus()).toMatchObject({ phase: 'WaitingForApproval' });
        await succeed('approve', 'fleet', 'shop', '--wave', 'late', '--reason', 'looked at');
        await expect.poll(fleetStatus, { timeout: 120_000, interval: 1_000 }).toMatchObject({ phase: 'Succeeded' });
        const after = await machines(cluster);
        expect(after).toEqual(expect.arrayContaining([...before]));
        expect(after.filter((name) => name.includes('-md-0-'))).toHaveLength(4);
        expect(await machines('early')).toEqual(early);
        const folder = join(import.meta.dirname, `../fixtures/releases/${release}-fleet`);
        expect(await succeed('plan', '-f', folder)).toContain('nothing to do');
      },
    );

    test.each(clusters.filter((name) => isFull && (name === 'rested' || name === 'guarded')))(
      'after an upgrade of Slipway, the cluster %s recovers from a backup of the older release without a new Machine',
      async (cluster) => {
        const [backup = ''] = released.backups.get(cluster) ?? [];
        await succeed('recover', `cluster/${cluster}`, '--backup', backup, '--yes');
        await succeed('rollout', 'status', `cluster/${cluster}`);
        const names = (await machines(cluster)).map((name) => name.replace('machine/', ''));
        expect(names).toEqual(released.machines.filter((name) => name.startsWith(`${cluster}-`)));
      },
    );

    test('an upgrade of Slipway keeps the history of earlier operations', async () => {
      expect(await succeed('history', 'cluster', 'rested')).toContain('rested-scale-2');
    });

    test.each([
      ['version', { version: '0.0.1' }, 'it replaces a worker of version 0.0.1'],
      ['workflow generation, as after a git pull', { generation: 5 }, 'it replaces a worker that ran older code'],
    ])('`slipway up` replaces a running Temporal worker that has a different %s', async (_what, other, message) => {
      const path = join(installation.home.run, 'worker.json');
      const record: unknown = JSON.parse(readFileSync(path, 'utf8'));
      writeFileSync(path, JSON.stringify({ ...Object(record), ...other }));
      await installation.up();
      expect(installation.transcript.at(-1)?.stderr).toContain(message);
    });
  },
);
