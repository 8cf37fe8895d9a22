import { randomBytes, randomUUID } from 'node:crypto';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import Docker from 'dockerode';
import { onTestFinished } from 'vitest';
import { createDockerInfrastructure } from '../../../activities/docker/infrastructure.ts';
import type { Infrastructure } from '../../../activities/seams/provider.ts';
import type { MachineRequest } from '../../../activities/seams/machines.ts';
import type { Store } from '../../../activities/seams/store.ts';
import { openFileStore } from '../../../activities/store/file-store.ts';
import type { ClusterAllocation } from '../../../domain/network/cluster-network.ts';
import type { ClusterIdentity } from '../../../domain/state/identity.ts';
import { versions } from '../../../api/versions.mjs';
import { createKeyPair } from '../../integration/ssh/in-process-server.ts';
import { subnetOf } from '../../../domain/network/cluster-network.ts';

export const apiServerPort = 6443;

export type TestCluster = {
  readonly docker: Docker;
  readonly store: Store;
  readonly provider: Infrastructure;
  readonly cluster: ClusterIdentity;
  readonly allocation: ClusterAllocation;
  readonly signal: AbortSignal;
  /** Makes the provider see the cluster as deleted, as it would after a delete was recorded in the store. */
  readonly markDeleted: () => void;
  /** Returns the request for the cluster's next Machine, with a port reserved. */
  readonly wantMachine: (name: string) => Promise<MachineRequest>;
};

/** Creates a cluster with an installation of its own on the real Docker engine, and removes it after the test. */
export async function createTestCluster(): Promise<TestCluster> {
  const docker = new Docker();
  const folder = await mkdtemp(join(tmpdir(), 'slipway-contract-'));
  const store = await openFileStore(folder);
  const cluster = { installation: store.id, name: `contract-${randomBytes(3).toString('hex')}`, uid: randomUUID() };
  let deleted = false;
  const provider = createDockerInfrastructure({ docker, store, host: 'local', isDeleted: async () => deleted });
  onTestFinished(async () => {
    // Marks the cluster as deleted, so that activities which a failed test has left running remove the Docker objects that they create.
    deleted = true;
    await provider.deleteCluster(cluster, AbortSignal.timeout(600_000));
    await rm(folder, { recursive: true });
  });
  const signal = AbortSignal.timeout(600_000);
  const allocation = await provider.addresses.allocate({ cluster, avoid: ['10.244.0.0/16', '10.96.0.0/12'], apiServerPort }, signal);
  let address = 10;
  const wantMachine = async (suffix: string): Promise<MachineRequest> => {
    const machine = `${cluster.name}-${suffix}`;
    const ports = await provider.addresses.claimPlaces({ cluster, names: [machine] });
    return {
      cluster,
      allocation,
      machine,
      machineUid: randomUUID(),
      role: 'worker',
      owner: `${cluster.name}-md-0`,
      version: versions.kubernetes,
      address: subnetOf(allocation).replace(/0\/21$/, String(address++)),
      sshPort: ports[machine]?.sshPort ?? 0,
      spec: { extraMounts: [] },
      sshAuthorizedKey: createKeyPair().publicKey,
      sshHostKey: createKeyPair().privateKey,
    };
  };
  return { docker, store, provider, cluster, allocation, signal, wantMachine, markDeleted: () => void (deleted = true) };
}

/** Returns the names of all Docker objects with the cluster's UID. */
export async function listObjects({ docker, cluster }: TestCluster): Promise<readonly string[]> {
  const filters = { label: [`dev.slipway.cluster-uid=${cluster.uid}`] };
  const [containers, networks, { Volumes }] = await Promise.all([
    docker.listContainers({ all: true, filters }),
    docker.listNetworks({ filters }),
    docker.listVolumes({ filters }),
  ]);
  return [
    ...containers.map((container) => `container ${container.Names[0]?.slice(1)}`),
    ...networks.map((network) => `network ${network.Name}`),
    ...(Volumes ?? []).map(() => 'volume'),
  ].sort();
}

/** Runs a command in a container, and returns its standard output. */
export async function lookInside(docker: Docker, container: string, script: string): Promise<string> {
  const exec = await docker.getContainer(container).exec({ Cmd: ['sh', '-c', script], AttachStdout: true, Tty: true });
  const stream = await exec.start({ Tty: true });
  let text = '';
  for await (const chunk of stream) text += String(chunk);
  return text.replaceAll('\r', '').trim();
}
