import { createHash } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { DeliveredObject } from '../../../api/delivered-objects.ts';
import { removeStaticPodsOfLostNodes } from '../../../activities/kubernetes/lost-static-pods.ts';
import { createCertificateAuthority } from '../../../activities/pki/certificate-authority.ts';
import type { SnapshotPart } from '../../../activities/seams/etcd-snapshots.ts';
import { addonsToCome } from '../../../domain/addons/addon-rollout.ts';
import type { Machine } from '../../../domain/state/machine.ts';
import { releaseOf, versions } from '../../../api/versions.mjs';
import { quiet, type ContractWorld } from './world.ts';

/** An image that every real machine contains, so that nothing is pulled. */
const image = `registry.k8s.io/pause:${releaseOf(versions.kubernetes).pause}`;
const deployment = (name: string, replicas: number): DeliveredObject => ({
  apiVersion: 'apps/v1',
  kind: 'Deployment',
  metadata: { name, namespace: 'default' },
  spec: {
    replicas,
    selector: { matchLabels: { app: name } },
    template: { metadata: { labels: { app: name } }, spec: { terminationGracePeriodSeconds: 1, containers: [{ name: 'pause', image }] } },
  },
});
const budget = (name: string, limits: object): DeliveredObject => ({
  apiVersion: 'policy/v1',
  kind: 'PodDisruptionBudget',
  metadata: { name, namespace: 'default' },
  spec: { selector: { matchLabels: { app: 'web' } }, ...limits },
});
/** Returns Cluster API's Node annotations that list the labels and taints which the Node got from its Machine. */
const brought = (label: string, taints: string) => ({
  'cluster.x-k8s.io/labels-from-machine': label,
  'cluster.x-k8s.io/taints-from-machine': taints,
});
const configMap = (name: string): DeliveredObject => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { name, namespace: 'default' },
  data: { a: 'b' },
});

/** containerd's error on a Node without a network add-on, as the kubelet reports it. */
const withoutNetwork =
  'container runtime network not ready: NetworkReady=false reason:NetworkPluginNotReady message:Network plugin returns error: cni plugin not initialized';

const sha256 = (bytes: Uint8Array) => createHash('sha256').update(bytes).digest('hex');

async function* somethingElse(): AsyncGenerator<Uint8Array> {
  yield Buffer.from('something else');
  await delay(10);
}

/**
 * Tests what every Bootstrapper, EtcdMembers, WorkloadCluster and NodeMaintenance must do, on one cluster. Each test
 * continues where the one before it has ended.
 */
export function describeRunningCluster(create: () => Promise<ContractWorld>): void {
  let world: ContractWorld;
  let first: Machine;
  let second: Machine;
  let worker: Machine;

  beforeAll(async () => {
    world = await create();
    const { endpoint, scope, apiServerPort, signal } = world;
    await endpoint.ensure({ ...scope, apiServerPort }, signal);
    first = await world.name('cp-1', 'control-plane');
    second = await world.name('cp-2', 'control-plane');
    worker = await world.name('w-1', 'worker');
    await Promise.all([first, second, worker].map((machine) => world.provision(machine)));
  });
  afterAll(() => world.remove());

  const reset = (machine: Machine, resetStep: number) =>
    world.bootstrapper.reset(
      world.target(machine),
      { step: resetStep, generation: resetStep * 1000 + 1 },
      { signal: world.signal, onOutput: quiet },
    );

  const observe = () => world.members.observe(world.target(first), world.signal);
  const healthyComponents = async () => {
    const components = await world.workload.listComponents(world.access, world.signal);
    return components
      .filter(({ healthy }) => healthy)
      .map(({ machine, type }) => `${machine} ${type}`)
      .toSorted();
  };

  const podsOf = async (name: string) => {
    const pods = await world.maintenance.listPods(world.access, worker.name, world.signal);
    return pods.filter((pod) => pod.name.startsWith(`${name}-`) && pod.phase === 'Running' && pod.deletingSince === undefined);
  };
  const evictOne = async (name: string) => {
    const [pod] = await podsOf(name);
    return pod === undefined ? undefined : world.maintenance.evict(world.access, pod, world.signal);
  };

  describe('bootstrapping a Machine with kubeadm', () => {
    test('kubeadm fails without bootstrap data, and a repeated request returns the same failure', async () => {
      await world.serve(first);
      const failed = await world.run(first, 'init', 11_001);
      expect(failed.exitCode).not.toBe(0);
      expect(failed.stdout + failed.stderr).toContain('kubeadm.yaml');
      expect((await world.run(first, 'init', 11_002)).exitCode).toBe(failed.exitCode);
    });

    test('kubeadm init succeeds once the Machine is reset and has bootstrap data; a retry returns the same result, and a stale attempt is refused', async () => {
      for (let time = 0; time < 2; time += 1) expect(await reset(first, 10)).toMatchObject({ exitCode: 0 });
      await world.writeBootstrapData(first, 'init');
      expect(await world.run(first, 'init', 12_001)).toMatchObject({ exitCode: 0 });
      expect(await world.run(first, 'init', 13_001)).toMatchObject({ exitCode: 0 });
      await expect(world.run(first, 'init', 12_002)).rejects.toMatchObject({ name: 'FencedAttemptError' });
      await world.untilApiAnswers();
    });
  });

  describe('access to the workload cluster', () => {
    test("without a network add-on, the first Node is not Ready, and the kubelet's reason is shown", async () => {
      const said: string[] = [];
      const patience = AbortSignal.any([world.signal, AbortSignal.timeout(5000)]);
      await expect(
        world.workload.waitForNodeReady(world.access, first.name, { signal: patience, onProgress: (waitingFor) => said.push(waitingFor) }),
      ).rejects.toBeInstanceOf(Error);
      expect(said.at(-1)).toMatch(new RegExp(`^Node ${first.name}: KubeletNotReady: .*${withoutNetwork}`));
      expect(await world.workload.listNodes(world.access, world.signal)).toMatchObject([
        { name: first.name, ready: 'False', reason: 'KubeletNotReady', message: expect.stringContaining(withoutNetwork) },
      ]);
      await expect
        .poll(async () => addonsToCome(await world.workload.listAddonRollouts(world.access, world.signal)))
        .toEqual(['coredns 0/2 available']);
    });

    test('with a network add-on, the first Node becomes Ready and reports its kubelet version', async () => {
      await world.installNetwork();
      const node = await world.untilReady(first);
      expect(node).toMatchObject({ name: first.name, ready: 'True', kubeletVersion: first.version });
      expect(Math.abs(Date.now() - node.readySince)).toBeLessThan(10 * 60_000);
      expect(await world.workload.listNodes(world.access, world.signal)).toHaveLength(1);
      expect(await world.workload.hasKubeadmConfig(world.access, world.signal)).toBe(true);
    });

    test('labels and manifests can be applied to the cluster twice', async () => {
      const metadata = { labels: { 'example.com/a': 'b' }, annotations: { 'example.com/c': 'd' } };
      for (let time = 0; time < 2; time += 1) {
        expect(await world.workload.updateNode(world.access, first.name, metadata, world.signal)).toBe(true);
        await world.workload.apply(world.access, [configMap('seams')], world.signal);
      }
      expect(await world.workload.listNodes(world.access, world.signal)).toHaveLength(1);
    });

    test("updating a Node sets its Machine's labels, annotations and taints, removes Slipway's outdated ones, and keeps those of other clients", async () => {
      const { workload, access, signal } = world;
      const taint = { key: 'example.com/own', value: 'yes', effect: 'PreferNoSchedule' } as const;
      const wanted = {
        labels: { 'node.cluster.x-k8s.io/a': '1' },
        annotations: brought('node.cluster.x-k8s.io/a', 'example.com/own:PreferNoSchedule'),
        taints: [taint],
      };
      expect(await workload.updateNode(access, first.name, wanted, signal)).toBe(true);
      const there = await world.readNode(first.name);
      expect(there).toMatchObject({
        labels: { 'example.com/a': 'b', ...wanted.labels },
        annotations: { 'example.com/c': 'd', ...wanted.annotations },
      });
      expect(there.taints).toContainEqual(taint);
      expect(await workload.updateNode(access, first.name, { labels: {}, annotations: brought('', ''), taints: [] }, signal)).toBe(true);
      const left = await world.readNode(first.name);
      expect(left.labels).toMatchObject({ 'example.com/a': 'b' });
      expect(left.labels).not.toHaveProperty('node.cluster.x-k8s.io/a');
      expect(left.taints).toEqual(there.taints.filter(({ key }) => key !== taint.key));
      expect(await workload.updateNode(access, 'no-such-node', wanted, signal)).toBe(false);
    });

    test('the four static Pods of the control plane become healthy', async () => {
      const types = ['APIServerPodHealthy', 'ControllerManagerPodHealthy', 'EtcdPodHealthy', 'SchedulerPodHealthy'];
      await expect.poll(healthyComponents).toEqual(types.map((type) => `${first.name} ${type}`));
    });
  });

  describe("managing etcd's members", () => {
    test("the first control plane is the only etcd voter, healthy and leading, with its Machine's name and address", async () => {
      const member = {
        id: expect.stringMatching(/^[0-9a-f]{1,16}$/),
        name: first.name,
        peerUrls: [`https://${first.address}:2380`],
        learner: false,
        healthy: true,
      };
      expect(await world.members.list(world.target(first), world.signal)).toEqual([member]);
      expect(await observe()).toMatchObject([
        { ...member, leader: true, version: releaseOf(first.version).etcd.slice(1), dbBytes: expect.any(Number) },
      ]);
    });

    test('removing an unknown etcd member succeeds, and removing the last one is refused', async () => {
      await world.members.remove(world.target(first), 'abc', world.signal);
      const [last] = await observe();
      await expect(world.members.remove(world.target(first), last?.id ?? '', world.signal)).rejects.toMatchObject({ name: 'EtcdctlError' });
      expect(await observe()).toHaveLength(1);
    });

    test('a second control plane joins in three steps (prepare, etcd, serve), and is an etcd voter after the second step', async () => {
      await world.join(second, 'join-control-plane', ['prepare', 'etcd']);
      expect((await observe()).map(({ name, learner }) => [name, learner])).toEqual(
        expect.arrayContaining([
          [first.name, false],
          [second.name, false],
        ]),
      );
      await world.serve(first, second);
      expect(await world.run(second, 'serve', 1001)).toMatchObject({ exitCode: 0 });
      await world.untilReady(second);
      const up = async () => (await world.endpoint.listBackends(world.scope, world.signal)).map(({ state }) => state);
      await expect.poll(up).toEqual(['up', 'up']);
    });

    test("etcd's leadership can be moved, and moving it to the current leader changes nothing", async () => {
      const other = (await observe()).find(({ leader }) => leader === false);
      for (let time = 0; time < 2; time += 1) await world.members.moveLeader(world.target(first), other?.id ?? '', world.signal);
      expect((await observe()).find(({ leader }) => leader === true)?.id).toBe(other?.id);
      const home = (await observe()).find(({ name }) => name === first.name);
      await world.members.moveLeader(world.target(second), home?.id ?? '', world.signal);
      expect((await observe()).find(({ leader }) => leader === true)?.name).toBe(first.name);
    });

    test("reading etcd's members fails while one of two voters is down, and succeeds when it is back", async () => {
      await world.powerOff(second);
      await expect(observe()).rejects.toMatchObject({ name: 'EtcdctlError' });
      await world.provision(second);
      await expect.poll(async () => (await observe().catch(() => [])).filter(({ healthy }) => healthy).length).toBe(2);
    });

    test('an etcd member can be removed, and the other members still work', async () => {
      await world.serve(first);
      const gone = (await observe()).find(({ name }) => name === second.name);
      await expect
        .poll(async () => world.members.remove(world.target(first), gone?.id ?? '', world.signal).then(() => 'removed', String))
        .toBe('removed');
      expect(await observe()).toMatchObject([{ name: first.name, healthy: true, leader: true }]);
      await world.untilApiAnswers();
    });
  });

  const take = (id: string, attempt: number) =>
    world.snapshots.take(
      world.target(first),
      { id, attempt, files: ['/etc/kubernetes', '/no/such file'] },
      { signal: world.signal, onOutput: quiet },
    );
  const read = async (id: string, part: SnapshotPart): Promise<Buffer> => {
    const chunks: Uint8Array[] = [];
    await world.snapshots.read(
      world.target(first),
      { id, part },
      { signal: world.signal, onChunk: async (chunk) => void chunks.push(Buffer.from(chunk)) },
    );
    return Buffer.concat(chunks);
  };
  describe('taking etcd snapshots', () => {
    const id = '20261121-144055-x7k2p9';

    test('an etcd snapshot is taken once, has the reported size and hash, and can be read twice', async () => {
      const taken = await take(id, 1);
      expect(taken.etcd).toMatchObject({ machine: first.name, hash: expect.stringMatching(/^[0-9a-f]{8}$/) });
      await world.workload.apply(world.access, [configMap('after')], world.signal);
      expect(await take(id, 2)).toEqual(taken);
      for (let time = 0; time < 2; time += 1) {
        const [snapshot, files] = [await read(id, 'etcd-snapshot.db'), await read(id, 'control-plane-files.tar')];
        expect([snapshot.length, sha256(snapshot)]).toEqual([taken.etcd.bytes, taken.etcd.sha256]);
        expect([files.length, sha256(files)]).toEqual([taken.files.bytes, taken.files.sha256]);
        // A complete etcd snapshot ends with the SHA-256 of its preceding bytes.
        expect(sha256(snapshot.subarray(0, -32))).toBe(snapshot.subarray(-32).toString('hex'));
      }
    });

    test('an etcd snapshot can be discarded twice, and is gone afterwards', async () => {
      for (let time = 0; time < 2; time += 1) await world.snapshots.discard(world.target(first), { id }, world.signal);
      await expect(read(id, 'etcd-snapshot.db')).rejects.toMatchObject({ name: 'SnapshotFailedError' });
    });
  });

  describe('draining and deleting Nodes', () => {
    test('a worker Machine that was reset with kubeadm joins again only after its old Node was deleted', async () => {
      await world.join(worker, 'join-worker', ['join']);
      await world.untilReady(worker);
      expect(await reset(worker, 11)).toMatchObject({ exitCode: 0 });
      await world.writeBootstrapData(worker, 'join-worker');
      const refused = await world.run(worker, 'join', 12_001);
      expect(refused.exitCode).not.toBe(0);
      expect(refused.stdout + refused.stderr).toContain(
        `a Node with name "${worker.name}" and status "Ready" already exists in the cluster`,
      );
      // Files left by the failed first attempt make kubeadm join fail until the Machine is reset.
      const inItsWay = await world.run(worker, 'join', 13_001);
      expect(inItsWay.stdout + inItsWay.stderr).toContain('/etc/kubernetes/bootstrap-kubelet.conf already exists');
      expect(await reset(worker, 12)).toMatchObject({ exitCode: 0 });
      await world.maintenance.deleteNode(world.access, worker.name, world.signal);
    });

    test('a worker joins and accepts Pods', async () => {
      const hasBegun = (generation: number) =>
        world.bootstrapper.hasBegun(world.target(worker), { stage: 'join', generation }, world.signal);
      expect(await hasBegun(14_001)).toBe(false);
      await world.join(worker, 'join-worker', ['join'], 14_001);
      // The join has succeeded, so a retry neither runs kubeadm join nor writes its bootstrap files again.
      expect([await hasBegun(14_002), await hasBegun(15_001)]).toEqual([true, true]);
      await world.untilReady(worker);
      await world.workload.apply(
        world.access,
        [deployment('web', 2), deployment('free', 1), budget('guard', { minAvailable: 2 })],
        world.signal,
      );
      await expect.poll(async () => [(await podsOf('web')).length, (await podsOf('free')).length]).toEqual([2, 1]);
      expect((await podsOf('web')).map(({ controller, mirror, emptyDir }) => [controller?.kind, mirror, emptyDir])).toEqual([
        ['ReplicaSet', false, false],
        ['ReplicaSet', false, false],
      ]);
    });

    test('an eviction is reported as accepted, as refused by a named PodDisruptionBudget, or as impossible for a Pod with several budgets', async () => {
      const [free] = await podsOf('free');
      expect(await evictOne('free')).toEqual({ kind: 'accepted' });
      await expect.poll(async () => (await podsOf('free')).map(({ uid }) => uid === free?.uid)).toEqual([false]);
      await expect
        .poll(() => evictOne('web'))
        .toMatchObject({
          kind: 'refused',
          budgets: ['guard'],
          message: expect.stringContaining("would violate the pod's disruption budget"),
        });
      await world.workload.apply(world.access, [budget('second', { maxUnavailable: 0 })], world.signal);
      expect(await evictOne('web')).toMatchObject({
        kind: 'several',
        message: expect.stringContaining('more than one PodDisruptionBudget'),
      });
      expect(await podsOf('web')).toHaveLength(2);
    });

    test('a Pod can be deleted even if a PodDisruptionBudget protects it, and is not recreated on a cordoned Node', async () => {
      expect(await world.maintenance.cordon(world.access, worker.name, world.signal)).toBe(true);
      for (const pod of [...(await podsOf('web')), ...(await podsOf('free'))]) {
        await world.maintenance.deletePod(world.access, pod, 0, world.signal);
      }
      await expect.poll(async () => [...(await podsOf('web')), ...(await podsOf('free'))].length).toBe(0);
    });

    test("listing a Node's Pods identifies DaemonSet Pods and mirror Pods, also on a cordoned Node", async () => {
      expect(await world.maintenance.cordon(world.access, 'no-such-node', world.signal)).toBe(false);
      const pods = await world.maintenance.listPods(world.access, worker.name, world.signal);
      expect(pods).toContainEqual(
        expect.objectContaining({ namespace: 'kube-system', controller: { kind: 'DaemonSet', name: 'kube-proxy' }, mirror: false }),
      );
      const mirrors = (await world.maintenance.listPods(world.access, first.name, world.signal)).filter(({ mirror }) => mirror);
      expect(mirrors).toHaveLength(4);
    });

    test('uncordoning affects only Nodes that Slipway cordoned to remove their Machine, can be repeated, and ignores missing Nodes', async () => {
      expect(await world.maintenance.cordon(world.access, worker.name, world.signal)).toBe(true);
      for (let time = 0; time < 2; time += 1) expect(await world.maintenance.uncordon(world.access, worker.name, world.signal)).toBe(true);
      await expect.poll(async () => (await podsOf('web')).length).toBe(2);
      expect(await world.maintenance.uncordon(world.access, 'no-such-node', world.signal)).toBe(false);
    });

    test('a Node can be deleted twice', async () => {
      for (const machine of [worker, second, worker]) await world.maintenance.deleteNode(world.access, machine.name, world.signal);
      await world.maintenance.taintOutOfService(world.access, worker.name, world.signal);
      expect(await world.maintenance.listAttachedVolumes(world.access, worker.name, world.signal)).toEqual([]);
    });
  });

  const write = (word: string) =>
    world.workload.updateNode(world.access, first.name, { labels: { 'example.com/written': word }, annotations: {} }, world.signal);

  describe('the steps of a recovery from a snapshot', () => {
    const id = '20261121-150000-q1w2e3';
    let third: Machine;

    test('an etcd snapshot is copied to another Machine once, and stopping a control plane twice leaves no API server', async () => {
      third = await world.name('cp-3', 'control-plane');
      await world.provision(third);
      await write('before');
      const { etcd } = await take(id, 1);
      const bytes = await read(id, 'etcd-snapshot.db');
      let reads = 0;
      const content = async function* (): AsyncGenerator<Uint8Array> {
        reads += 1;
        yield bytes.subarray(0, 1000);
        await delay(10);
        yield bytes.subarray(1000);
      };
      // Copies the etcd snapshot to the Machine twice. The second call finds it already there, and must not read it again.
      for (let time = 0; time < 2; time += 1) {
        await world.snapshots.deliver(world.target(third), { id, bytes: etcd.bytes, sha256: etcd.sha256, content }, world.signal);
      }
      expect(reads).toBe(1);
      await write('too-late');
      for (let time = 0; time < 2; time += 1) {
        expect(await world.bootstrapper.stopControlPlane(world.target(first), world.signal)).toMatchObject({ exitCode: 0 });
      }
      await expect.poll(() => world.workload.isReady(world.access, world.signal)).toBe(false);
    });

    test('a stopped control plane stays stopped after a reboot, and stopping it fails while its Machine is off', async () => {
      await world.powerOff(first);
      await expect(world.bootstrapper.stopControlPlane(world.target(first), world.signal)).rejects.toBeInstanceOf(Error);
      await world.provision(first);
      await expect(world.members.observe(world.target(first), world.signal)).rejects.toMatchObject({ name: 'EtcdctlError' });
      expect(await world.workload.isReady(world.access, world.signal)).toBe(false);
    });

    test('an etcd snapshot copied to a Machine is refused if its content does not match the declared SHA-256 hash', async () => {
      const wrong = { id: '20261121-150000-aaaaaa', bytes: 14, sha256: '0'.repeat(64), content: somethingElse };
      await expect(world.snapshots.deliver(world.target(third), wrong, world.signal)).rejects.toMatchObject({
        name: 'SnapshotFailedError',
      });
    });

    test('another Machine restores the cluster from an etcd snapshot, with one etcd member and the Nodes that the snapshot has', async () => {
      await world.serve(third);
      await world.writeBootstrapData(third, 'init');
      const restore = { backup: { id, createdAt: Date.now(), kubernetesVersion: third.version }, acceptedAt: Date.now() };
      for (const generation of [1001, 1002]) {
        expect(await world.run(third, 'restore', generation, { restore })).toMatchObject({ exitCode: 0 });
      }
      await world.untilApiAnswers();
      expect(await world.members.observe(world.target(third), world.signal)).toMatchObject([
        { name: third.name, learner: false, peerUrls: [`https://${third.address}:2380`] },
      ]);
      await expect
        .poll(async () => (await world.workload.listNodes(world.access, world.signal)).map(({ name }) => name))
        .toEqual(expect.arrayContaining([first.name, third.name]));
      expect((await world.readNode(first.name)).labels).toMatchObject({ 'example.com/written': 'before' });
    });

    test('the Node and static Pods of a Machine that was lost before a recovery can be deleted twice', async () => {
      for (let time = 0; time < 2; time += 1) {
        await world.maintenance.deleteNode(world.access, first.name, world.signal);
        await removeStaticPodsOfLostNodes(world);
      }
      const machines = new Set((await world.workload.listComponents(world.access, world.signal)).map(({ machine }) => machine));
      expect(machines).not.toContain(first.name);
      expect((await world.workload.listNodes(world.access, world.signal)).map(({ name }) => name)).not.toContain(first.name);
    });

    test('Slipway finds a running cluster by its certificate authority, and does not confuse it with another', async () => {
      const where = await world.whereabouts();
      await expect.poll(() => world.workload.isServing(where, world.signal)).toBe(true);
      const { certificatePem } = await createCertificateAuthority({ commonName: 'kubernetes', now: Date.now() });
      expect(await world.workload.isServing({ ...where, uid: 'another', caCertificate: certificatePem }, world.signal)).toBe(false);
    });

    test.each(['kept', 'own'] as const)(
      "changing a restored cluster's API endpoint is idempotent and leaves the API server ready (cluster keys: %j)",
      async (keys) => {
        const move = { from: `https://${world.allocation.loadBalancerAddress}:${world.apiServerPort}`, to: 'https://192.0.2.1:6443', keys };
        for (let time = 0; time < 2; time += 1) await world.workload.moveEndpoint(world.access, move, world.signal);
        expect(await world.workload.isReady(world.access, world.signal)).toBe(true);
      },
    );

    test('the API does not answer while no control-plane Machine is running', async () => {
      await world.powerOff(third);
      expect(await world.workload.isServing(await world.whereabouts(), world.signal)).toBe(false);
      expect(await world.workload.isReady(world.access, world.signal)).toBe(false);
      await expect(world.workload.listNodes(world.access, AbortSignal.timeout(20_000))).rejects.toBeInstanceOf(Error);
    });
  });
}
