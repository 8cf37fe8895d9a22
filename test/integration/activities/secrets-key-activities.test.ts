import { MockActivityEnvironment } from '@temporalio/testing';
import { expect, test } from 'vitest';
import { createKubeadmBootstrapper } from '../../../activities/kubeadm/bootstrapper.ts';
import { createSecretsKeyActivities } from '../../../activities/entry/secrets-key-activities.ts';
import { renderEncryptionConfig } from '../../../domain/kubeadm/encryption-config.ts';
import { acceptedCluster, allocation } from '../../unit/domain/support/clusters.ts';
import { fakeRunner } from '../ssh/fake-runner.ts';

const { identity: cluster, machines } = acceptedCluster({ controlPlanes: 3, workers: 0 });

/** Three control planes whose API servers write with key `first`. SSH does not reach the last one while `world.isCut` is true. */
function controlPlanes(first: number) {
  const keys: Record<string, string> = first === 0 ? {} : { [first]: 'secret' };
  const files = new Map(machines.map(({ name }) => [name, renderEncryptionConfig(keys, first)]));
  const reach = (machine: string): void => {
    if (world.isCut && machine === machines.at(-1)?.name) throw new Error('no route');
  };
  const runner = fakeRunner({
    async run({ machine }, script) {
      reach(machine);
      return { exitCode: 0, stdout: script.startsWith('cat ') ? (files.get(machine) ?? '') : '', stderr: '' };
    },
    async writeFiles({ machine }, [file]) {
      reach(machine);
      files.set(machine, String(file?.content));
    },
  });
  const activities = createSecretsKeyActivities({
    bootstrapper: createKubeadmBootstrapper(runner),
    retired: { add: async () => undefined },
    workload: { rewriteSecrets: async () => undefined },
    secrets: { ensureSecretsKeys: async (_uid, key) => Object.assign(keys, key === 0 ? {} : { [key]: 'secret' }) },
  });
  const world = {
    isCut: false,
    async load(key: number, use: 'read' | 'write') {
      await new MockActivityEnvironment().run(() =>
        activities.loadSecretsKey({ cluster, allocation, machines, apiServerPort: 6443, key, use }),
      );
    },
    files,
    writers: () => [...files.values()].map((file) => /identity|key-\d+/.exec(file)?.[0]),
  };
  return world;
}

test.for([
  { first: 1, failed: 2, next: 1, writer: 'key-1' },
  { first: 1, failed: 2, next: 3, writer: 'key-1' },
  { first: 0, failed: 1, next: 0, writer: 'identity' },
])(
  'after a rotation from $first to $failed missed a control plane, the first phase of a rotation to $next changes no key that writes',
  async ({ first, failed, next, writer }) => {
    const world = controlPlanes(first);
    world.isCut = true;
    await expect(world.load(failed, 'read')).rejects.toThrow('no route');
    await expect(world.load(next, 'read')).rejects.toThrow('no route');
    expect(world.writers()).toEqual([writer, writer, writer]);
  },
);

test('a rotation that stopped in its second phase leaves each API server its key until all can read the next', async () => {
  const world = controlPlanes(1);
  await world.load(2, 'read');
  world.isCut = true;
  await expect(world.load(2, 'write')).rejects.toThrow('no route');
  world.isCut = false;
  await world.load(3, 'read');
  expect(world.writers()).toEqual(['key-2', 'key-2', 'key-1']);
  await world.load(3, 'write');
  expect(world.writers()).toEqual(['key-3', 'key-3', 'key-3']);
});

test('API servers that have started with the key are not made to wait for a reload', async () => {
  const world = controlPlanes(2);
  const before = new Map(world.files);
  await world.load(2, 'read');
  await world.load(2, 'write');
  expect(world.files).toEqual(before);
});
