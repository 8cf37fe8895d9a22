import { releaseBefore } from '../../../api/kubernetes-releases.mjs';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { removeStaticPodsOfLostNodes } from '../../../activities/kubernetes/lost-static-pods.ts';
import { addonsToCome } from '../../../domain/addons/addon-rollout.ts';
import type { Machine } from '../../../domain/state/machine.ts';
import { releaseOf, versions } from '../../../api/versions.mjs';
import type { ContractWorld } from './world.ts';

const etcdOf = (version: string): string => releaseOf(version).etcd.slice(1);
const reference = ({ name, uid }: Machine) => ({ machine: name, machineUid: uid });
const older = releaseBefore;
const newer = versions.kubernetes;

/**
 * Tests how Machines of two minor versions work together (docs/reference/upgrade-facts.md), on one cluster. Each test continues
 * where the one before it has ended.
 */
export function describeUpgrade(create: () => Promise<ContractWorld>): void {
  let world: ContractWorld;
  let old: Machine;
  let next: Machine;
  let worker: Machine;

  beforeAll(async () => {
    world = await create();
    const { endpoint, scope, apiServerPort, signal } = world;
    await endpoint.ensure({ ...scope, apiServerPort }, signal);
    old = { ...(await world.name('cp-1', 'control-plane')), version: older };
    next = { ...(await world.name('cp-2', 'control-plane')), version: newer };
    worker = { ...(await world.name('w-1', 'worker')), version: older };
    await Promise.all([old, next, worker].map((machine) => world.provision(machine)));
    await world.serve(old);
    await world.join(old, 'init', ['init']);
    await world.untilApiAnswers();
    await world.installNetwork();
  });
  afterAll(() => world.remove());

  const memberVersions = async () => {
    const members = await world.members.observe(world.target(next), world.signal);
    return Object.fromEntries(members.map(({ name, version }) => [name, version]));
  };

  describe('an upgrade from one minor version of Kubernetes to the next', () => {
    test("during an upgrade, kubeadm's configuration can be uploaded from an old Machine, and from a new Machine that has not joined yet", async () => {
      for (const [machine, step] of [
        [old, 1],
        [next, 2],
        [next, 2],
      ] as const) {
        await expect(world.uploadConfig(machine, { version: newer, node: old.name, step })).resolves.toBeUndefined();
      }
    });

    test("an in-place upgrade writes the API server's policy files to a control plane, because its new arguments may name them", async () => {
      using writeFile = vi.spyOn(world.bootstrapper, 'writeFile');
      using kubeadm = vi.spyOn(world.bootstrapper, 'runUpgrade').mockResolvedValue({ exitCode: 0, stdout: '', stderr: '' });
      for (const machine of [old, worker]) await world.upgradeAuditedNode(machine);
      const written = writeFile.mock.calls.map(([{ machine }, { path }]) => [machine, path]);
      expect(written).toEqual(
        ['/etc/kubernetes/slipway/audit-policy.yaml', '/etc/kubernetes/pki/authentication.yaml'].map((path) => [old.name, path]),
      );
      expect(writeFile).toHaveBeenCalledBefore(kubeadm);
    });

    test('kubeadm refuses a configuration that is two minor versions older, and names both versions', async () => {
      await expect(world.uploadConfig(next, { version: 'v1.31.0', node: old.name, step: 3 })).rejects.toMatchObject({
        name: 'KubeadmFailedError',
        message: expect.stringContaining('Current version: v1.31.0'),
      });
    });

    test('during an upgrade, the kube-proxy and CoreDNS images that a Machine lacks are copied to it only once', async () => {
      const { images, scope, signal, desired } = world;
      const carry = () =>
        images.carry(
          { ...scope, from: reference(old), to: reference(next), version: old.version, repositories: ['kube-proxy', 'coredns'] },
          signal,
        );
      const addons = [`registry.k8s.io/coredns/coredns:${releaseOf(older).coredns}`, `registry.k8s.io/kube-proxy:${older}`];
      // Simulated Machines have no container images, so none are copied to them.
      expect((await carry()).toSorted()).toEqual(desired.controlPlane.infrastructure.inMemory === undefined ? addons : []);
      expect(await carry()).toEqual([]);
    });

    test('a control plane of the next minor version, with a newer etcd, joins the old control plane', async () => {
      await world.join(next, 'join-control-plane', ['prepare', 'etcd']);
      await world.serve(old, next);
      await world.join(next, 'join-control-plane', ['serve']);
      expect(await world.untilReady(next)).toMatchObject({ kubeletVersion: newer });
      expect(await memberVersions()).toEqual({ [old.name]: etcdOf(older), [next.name]: etcdOf(newer) });
    });

    test('during an upgrade, a worker of the older Kubernetes version can still join', async () => {
      await world.join(worker, 'join-worker', ['join']);
      expect(await world.untilReady(worker)).toMatchObject({ kubeletVersion: older });
    });

    test('upgrading the add-ons fails while an old control plane is left, and changes nothing', async () => {
      await expect(world.upgradeAddons(next, { version: newer, step: 1 })).rejects.toMatchObject({
        name: 'KubeadmFailedError',
        message: expect.stringContaining(`[${old.name}] have not been upgraded`),
      });
    });

    test('the add-ons can be upgraded after the old control plane is gone, also repeatedly', async () => {
      const { members, machines, maintenance, bootstrapper, scope, access, signal } = world;
      const { id = '' } = (await members.observe(world.target(next), signal)).find(({ name }) => name === old.name) ?? {};
      const own = (await members.observe(world.target(next), signal)).find(({ name }) => name === next.name);
      await world.serve(next);
      await members.moveLeader(world.target(next), own?.id ?? '', signal);
      await bootstrapper.stopApiServer(world.target(old), signal);
      await expect.poll(() => members.remove(world.target(next), id, signal).then(() => 'removed', String)).toBe('removed');
      await machines.delete({ ...scope, machine: old.name, machineUid: old.uid }, signal);
      await expect.poll(() => maintenance.deleteNode(access, old.name, signal).then(() => 'deleted', String)).toBe('deleted');
      await world.upgradeAddons(next, { version: newer, step: 2 });
      await world.upgradeAddons(next, { version: newer, step: 3 });
      await removeStaticPodsOfLostNodes(world);
      expect(await world.workload.listComponents(access, signal)).toHaveLength(4);
    });

    test("during an upgrade, the CoreDNS and kube-proxy rollouts are listed, and kube-proxy's completes once the old worker Node has the new image", async () => {
      const { images, scope, signal, workload, access } = world;
      const rollouts = await workload.listAddonRollouts(access, signal);
      expect(rollouts.flatMap(({ name }) => (name === 'flannel' ? [] : [name])).toSorted()).toEqual(['coredns', 'kube-proxy']);
      await images.carry(
        { ...scope, from: reference(next), to: reference(worker), version: next.version, repositories: ['kube-proxy', 'coredns'] },
        signal,
      );
      const kubeProxy = async () => (await workload.listAddonRollouts(access, signal)).filter(({ name }) => name === 'kube-proxy');
      await expect.poll(async () => addonsToCome(await kubeProxy()), { interval: 500 }).toEqual([]);
      expect(await kubeProxy()).toEqual([{ name: 'kube-proxy', wanted: 2, updated: 2, available: 2, old: 0 }]);
    });

    test('a control plane added by an upgrade gets certificates that are valid for one year', async () => {
      const left = (await world.bootstrapper.certificatesExpireAt(world.target(next), 'control-plane', world.signal)) - Date.now();
      expect(left / 86_400_000).toBeGreaterThan(364);
      expect(left / 86_400_000).toBeLessThan(366);
    });
  });
}
