import { knownReleases, newestRelease } from '../../../api/kubernetes-releases.mjs';
import { execFile } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { promisify } from 'node:util';
import Docker from 'dockerode';
import { expect, onTestFinished, test } from 'vitest';
import { listNetworksInUse } from '../../../activities/docker/host-networks.ts';
import { createDockerInfrastructure } from '../../../activities/docker/infrastructure.ts';
import { haproxyImage } from '../../../api/versions.mjs';
import { listIds } from '../../e2e/harness/docker.ts';
import { apiServerPort, createTestCluster, listObjects } from './test-cluster.ts';
import { subnetOf } from '../../../domain/network/cluster-network.ts';

/** Returns the IDs of all containers, networks and volumes of the Docker engine. */
async function listEngine(): Promise<ReadonlySet<string>> {
  const script = 'docker ps -aq --no-trunc; docker network ls -q --no-trunc; docker volume ls -q';
  const { stdout } = await promisify(execFile)('sh', ['-c', script]);
  return new Set(stdout.split('\n'));
}

test('deleting a cluster removes all its Docker objects, and no others', async () => {
  const testCluster = await createTestCluster();
  const { provider, signal, wantMachine, cluster, allocation, store } = testCluster;
  await provider.addresses.ensureNetwork({ cluster, allocation }, signal);
  await Promise.all([
    provider.endpoint.ensure({ cluster, allocation, apiServerPort }, signal),
    ...[await wantMachine('a'), await wantMachine('b')].map((request) => provider.machines.ensure(request, signal)),
  ]);
  const made = await listIds(`dev.slipway.cluster-uid=${testCluster.cluster.uid}`);
  expect(made).toHaveLength(3 + 1 + 2);
  const before = await listEngine();
  expect(made.filter((id) => !before.has(id))).toEqual([]);

  const { removed } = await provider.deleteCluster(cluster, signal);

  expect(removed.filter((what) => !/^(volume|claim)/.test(what))).toEqual([
    `container ${cluster.name}-a`,
    `container ${cluster.name}-b`,
    `container ${cluster.name}-lb`,
    `network slipway-${cluster.name}`,
  ]);
  expect(removed.filter((what) => what.startsWith('claim '))).toHaveLength(4);
  const after = await listEngine();
  expect(made.filter((id) => after.has(id))).toEqual([]);
  expect(await listObjects(testCluster)).toEqual([]);
  expect(await store.list('claims/')).toEqual([]);
  expect(await provider.deleteCluster(cluster, signal)).toEqual({ removed: [] });
});

test('two installations see and delete only their own clusters, even if the UIDs are equal', async () => {
  const { docker, store, provider, cluster, allocation, signal } = await createTestCluster();
  await provider.addresses.ensureNetwork({ cluster, allocation }, signal);
  const other = createDockerInfrastructure({ docker, store, host: 'elsewhere', isDeleted: async () => false });
  const stranger = { ...cluster, installation: randomUUID() };

  await expect(other.addresses.ensureNetwork({ cluster: stranger, allocation }, signal)).rejects.toThrow(/has another owner/);
  expect(await other.deleteCluster(stranger, signal)).toEqual({ removed: [] });
  expect(await docker.listNetworks({ filters: { name: [`slipway-${cluster.name}`] } })).toHaveLength(1);
});

test('a provider call that is still running when its cluster is deleted leaves nothing behind in Docker', async () => {
  const testCluster = await createTestCluster();
  const { docker, store, provider, signal, wantMachine, cluster, allocation } = testCluster;
  const request = await wantMachine('a');
  await provider.deleteCluster(cluster, signal);
  // Simulates a cluster that is deleted in the middle of a provider call: only the first check finds that it still exists.
  let looks = 0;
  const late = createDockerInfrastructure({ docker, store, host: 'local', isDeleted: async () => (looks += 1) > 1 });
  const scope = { cluster, allocation };
  for (const act of [
    () => late.machines.ensure(request, signal),
    () => late.endpoint.ensure({ ...scope, apiServerPort }, signal),
    () => late.addresses.ensureNetwork(scope, signal),
    () => late.addresses.allocate({ cluster, avoid: [], apiServerPort }, signal),
    () => late.addresses.claimPlaces({ cluster, names: ['a'] }),
  ]) {
    looks = 0;
    await expect(act()).rejects.toThrow(expect.objectContaining({ name: 'ClusterDeletedError' }));
    expect([...(await listObjects(testCluster)), ...(await store.list('claims/'))]).toEqual([]);
  }
  testCluster.markDeleted();
  await expect(provider.machines.ensure(request, signal)).rejects.toThrow(expect.objectContaining({ name: 'ClusterDeletedError' }));
  expect(await listObjects(testCluster)).toEqual([]);
});

test('the same cluster always gets the same subnet and ports, and another cluster gets others', async () => {
  const { provider, cluster, allocation, signal } = await createTestCluster();
  const again = await Promise.all(
    Array.from({ length: 5 }, () => provider.addresses.allocate({ cluster, avoid: [], apiServerPort }, signal)),
  );
  expect(again).toEqual(Array.from({ length: 5 }, () => allocation));

  const neighbours = Array.from({ length: 5 }, (_, index) => ({ ...cluster, name: `neighbour-${index}`, uid: randomUUID() }));
  const others = await Promise.all(
    neighbours.map((neighbour) => provider.addresses.allocate({ cluster: neighbour, avoid: [], apiServerPort }, signal)),
  );
  const all = [allocation, ...others];
  expect(new Set(all.map(({ subnet }) => subnet)).size).toBe(6);
  expect(new Set(all.map(({ apiServerHostPort }) => apiServerHostPort)).size).toBe(6);
  for (const neighbour of neighbours) await provider.deleteCluster(neighbour, signal);

  const ports = await provider.addresses.claimPlaces({ cluster, names: ['a', 'b'] });
  expect(await provider.addresses.claimPlaces({ cluster, names: ['b', 'c', 'a'] })).toMatchObject(ports);
});

test("the network routes of a remote Docker engine are read from that engine's host", async () => {
  const { docker, cluster, allocation, provider, signal } = await createTestCluster();
  await provider.addresses.ensureNetwork({ cluster, allocation }, signal);
  const distant = new Docker();
  distant.info = async () => ({ ...(await docker.info()), Name: 'another-host' });
  const question = { image: haproxyImage, labels: {}, signal };
  const networks = await listNetworksInUse({ docker: distant, ...question });
  expect([...networks].sort()).toEqual([...(await listNetworksInUse({ docker, ...question }))].sort());
  expect(networks).toContain(subnetOf(allocation));
});

test('the Docker provider allocates neither a port that is in use nor a subnet that another network has', async () => {
  const { docker, store, cluster, allocation, provider, signal } = await createTestCluster();
  await provider.deleteCluster(cluster, signal);
  const server = createServer().listen(allocation.apiServerHostPort, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => void server.close());
  const network = await docker.createNetwork({
    Name: `${cluster.name}-stranger`,
    IPAM: { Driver: 'default', Config: [{ Subnet: subnetOf(allocation) }] },
  });
  onTestFinished(() => network.remove());

  const other = await provider.addresses.allocate({ cluster, avoid: [], apiServerPort }, signal);

  expect(other.subnet).not.toBe(subnetOf(allocation));
  expect(other.apiServerHostPort).not.toBe(allocation.apiServerHostPort);
  expect(await store.list('claims/ports/local/')).toEqual([`claims/ports/local/${other.apiServerHostPort}`]);
});

test('the Docker provider names a subnet or port that was taken after its allocation, and succeeds once it is free', async () => {
  const { docker, cluster, allocation, provider, signal, wantMachine } = await createTestCluster();
  const scope = { cluster, allocation };
  const network = await docker.createNetwork({
    Name: `${cluster.name}-stranger`,
    IPAM: { Driver: 'default', Config: [{ Subnet: subnetOf(allocation) }] },
  });
  const refusal = await provider.addresses.ensureNetwork(scope, signal).catch((error: unknown) => error);
  await network.remove();
  expect(refusal).toMatchObject({ name: 'AllocationError', message: expect.stringContaining(subnetOf(allocation)) });
  const request = await wantMachine('a');
  const server = createServer().listen(request.sshPort, '127.0.0.1');
  await once(server, 'listening');
  await expect(provider.machines.ensure(request, signal)).rejects.toThrow(
    expect.objectContaining({ name: 'AllocationError', message: expect.stringContaining(String(request.sshPort)) }),
  );
  server.close();
  await once(server, 'close');
  expect(await provider.machines.ensure(request, signal)).toMatchObject({ state: 'running' });
});

test('the Docker provider refuses a Kubernetes version without a machine image, and names the available ones and the build command', async () => {
  const { provider } = await createTestCluster();
  const infrastructure = { extraMounts: [] };
  await expect(provider.images.check({ version: newestRelease, infrastructure })).resolves.toBeUndefined();
  await expect(provider.images.check({ version: 'v1.37.999', infrastructure })).rejects.toThrow(
    expect.objectContaining({
      name: 'VersionNotAvailableError',
      message: expect.stringMatching(/there is: .*v1\.37\.\d+.*slipway setup --kubernetes-version v1\.37\.999/),
    }),
  );
  await expect(provider.images.check({ version: 'v1.99.0', infrastructure })).rejects.toThrow(
    expect.objectContaining({
      name: 'VersionNotAvailableError',
      message:
        `Slipway does not know Kubernetes v1.99.0; it knows ${knownReleases.join(', ')} ` +
        'and other patch releases of these minor versions. Nothing was started. Use one of these, or a customImage.',
    }),
  );
  await expect(
    provider.images.check({ version: newestRelease, infrastructure: { ...infrastructure, customImage: 'nowhere/none:1' } }),
  ).rejects.toThrow('docker pull nowhere/none:1');
});

test('the Docker provider fails at once with a specific error if the engine is unreachable or the call is aborted', async () => {
  const { docker, store, cluster, allocation, wantMachine } = await createTestCluster();
  const silent = createDockerInfrastructure({
    docker: new Docker({ socketPath: '/nonexistent/docker.sock' }),
    store,
    host: 'local',
    isDeleted: async () => false,
  });
  await expect(silent.machines.list(cluster, AbortSignal.timeout(5_000))).rejects.toThrow(
    expect.objectContaining({ name: 'DockerUnreachableError', message: expect.stringContaining('DOCKER_HOST') }),
  );
  const provider = createDockerInfrastructure({ docker, store, host: 'local', isDeleted: async () => false });
  const request = await wantMachine('a');
  const reason = new Error('the worker shuts down');
  const controller = new AbortController();
  const making = provider.machines.ensure(request, controller.signal);
  controller.abort(reason);
  await expect(making).rejects.toBe(reason);
  await expect(provider.addresses.ensureNetwork({ cluster, allocation }, controller.signal)).rejects.toBe(reason);
});
