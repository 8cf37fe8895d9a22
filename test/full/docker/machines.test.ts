import { existsSync } from 'node:fs';
import { randomUUID } from 'node:crypto';
import { expect, onTestFinished, test } from 'vitest';
import { z } from 'zod';
import { createSshCommandRunner } from '../../../activities/ssh/command-runner.ts';
import { waitForSsh } from '../../../activities/ssh/wait-for-ssh.ts';
import { createKeyPair } from '../../integration/ssh/in-process-server.ts';
import { createTestCluster, listObjects, lookInside } from './test-cluster.ts';

test('a Machine is a running container with the requested address, port, name, labels and keys', async () => {
  const { docker, provider, signal, wantMachine, allocation, cluster } = await createTestCluster();
  const request = { ...(await wantMachine('w-1')), serviceSubnets: ['10.96.0.0/12'] };
  const { machine, machineUid, role, owner, version, address, sshPort } = request;
  const observed = { machine, machineUid, role, owner, version, address, sshPort, state: 'running' };

  expect(await provider.machines.ensure(request, signal)).toEqual(observed);
  expect(await provider.machines.list(cluster, signal)).toEqual([observed]);

  const { NetworkSettings, HostConfig } = await docker.getContainer(machine).inspect();
  expect(NetworkSettings.Networks[`slipway-${cluster.name}`]).toMatchObject({ IPAddress: address, Gateway: allocation.gateway });
  expect(NetworkSettings.Ports['22/tcp']).toEqual([{ HostIp: '127.0.0.1', HostPort: String(sshPort) }]);
  expect(HostConfig.Privileged).toBe(false);
  expect(await lookInside(docker, machine, 'hostname')).toBe(machine);
  const files = '/root/.ssh /root/.ssh/authorized_keys /etc/ssh/ssh_host_ed25519_key';
  expect(await lookInside(docker, machine, `stat -c '%a %U %n' ${files}; cat /etc/slipway/service-subnets`)).toBe(
    ['700 root /root/.ssh', '600 root /root/.ssh/authorized_keys', '600 root /etc/ssh/ssh_host_ed25519_key', '10.96.0.0/12'].join('\n'),
  );
});

test("the SSH server of a Machine has the requested host key and accepts the cluster's key", async () => {
  const { provider, signal, wantMachine, cluster } = await createTestCluster();
  const [client, host] = [createKeyPair(), createKeyPair()];
  const request = { ...(await wantMachine('w-1')), sshAuthorizedKey: client.publicKey, sshHostKey: host.privateKey };
  await provider.machines.ensure(request, signal);
  const runner = createSshCommandRunner({ keys: { clientKey: async () => client.privateKey, hostKey: async () => host.publicKey } });
  onTestFinished(() => runner.close());
  const target = {
    clusterUid: cluster.uid,
    machine: request.machine,
    machineUid: request.machineUid,
    host: '127.0.0.1',
    port: request.sshPort,
    user: 'root',
  };
  await waitForSsh({ runner, target, signal, timeoutMs: 60_000, onProgress: () => undefined });
  // A Machine mounts the host's kernel modules only if the host has such a folder.
  const modules = existsSync('/lib/modules') ? '/lib/modules' : '';
  const capabilities = `grep CapEff /proc/self/status; test -w /proc/sys/net/ipv4/ip_forward && ls -d /dev/kmsg ${modules}`;
  expect((await runner.run(target, capabilities, { signal, timeoutMs: 10_000 })).exitCode).toBe(0);
});

test('several requests for a Machine, also at the same time, create one container', async () => {
  const { docker, provider, signal, wantMachine, cluster } = await createTestCluster();
  const request = await wantMachine('w-1');
  await Promise.all([
    provider.machines.ensure(request, signal),
    provider.machines.ensure(request, signal),
    provider.machines.ensure(request, signal),
  ]);
  const { Id, State } = await docker.getContainer(request.machine).inspect();
  await provider.machines.ensure(request, signal);
  const again = await docker.getContainer(request.machine).inspect();
  expect([again.Id, again.State.StartedAt]).toEqual([Id, State.StartedAt]);
  expect(await provider.machines.list(cluster, signal)).toHaveLength(1);
});

test("provisioning completes a Machine's container that an interrupted attempt has left without its SSH keys", async () => {
  const { docker, provider, signal, wantMachine } = await createTestCluster();
  const request = await wantMachine('w-1');
  await provider.machines.ensure(request, signal);
  const complete = await docker.getContainer(request.machine).inspect();
  await docker.getContainer(request.machine).remove({ force: true, v: true });
  const halfMade = await docker.createContainer({
    name: request.machine,
    Hostname: complete.Config.Hostname ?? '',
    Image: complete.Config.Image,
    Labels: complete.Config.Labels,
    HostConfig: complete.HostConfig,
  });

  await provider.machines.ensure(request, signal);

  expect((await docker.getContainer(request.machine).inspect()).Id).toBe(halfMade.id);
  expect(await lookInside(docker, request.machine, 'cat /root/.ssh/authorized_keys')).toBe(request.sshAuthorizedKey);
});

test("a Machine that lacks the cluster's key gets it once, and keeps its other keys", async () => {
  const { docker, provider, signal, wantMachine } = await createTestCluster();
  const request = await wantMachine('w-1');
  const sshAuthorizedKey = createKeyPair().publicKey;
  await provider.machines.ensure(request, signal);

  await provider.machines.ensure({ ...request, sshAuthorizedKey }, signal);
  await provider.machines.ensure({ ...request, sshAuthorizedKey }, signal);

  const keys = await lookInside(docker, request.machine, 'grep . /root/.ssh/authorized_keys');
  expect(keys.split('\n')).toEqual([request.sshAuthorizedKey, sshAuthorizedKey]);
});

test.each(['stop', 'pause'] as const)(
  'a Machine that was stopped with docker %s is started again with its address and port',
  async (verb) => {
    const { docker, provider, signal, wantMachine, cluster } = await createTestCluster();
    const request = await wantMachine('w-1');
    await provider.machines.ensure(request, signal);
    const container = docker.getContainer(request.machine);
    await (verb === 'stop' ? container.kill() : container.pause());
    expect((await provider.machines.list(cluster, signal)).map(({ state }) => state)).toEqual(['stopped']);

    await provider.machines.ensure(request, signal);

    const { NetworkSettings, State } = await container.inspect();
    expect(State.Status).toBe('running');
    expect(NetworkSettings.Networks[`slipway-${cluster.name}`]?.IPAddress).toBe(request.address);
    expect(NetworkSettings.Ports['22/tcp']?.[0]?.HostPort).toBe(String(request.sshPort));
    const state = async () => lookInside(docker, request.machine, 'systemctl is-active containerd ssh; stat -c %a /tmp /run');
    await expect.poll(state, { interval: 200 }).toBe('active\nactive\n1777\n755');
  },
);

test('provisioning refuses a container of the same name that has another UID or was created by hand, and does not touch it', async () => {
  const { docker, provider, signal, wantMachine } = await createTestCluster();
  const request = await wantMachine('w-1');
  const stranger = await docker.createContainer({ name: request.machine, Image: 'slipway/haproxy:2.6' });
  onTestFinished(() => stranger.remove({ force: true }));
  const before = await stranger.inspect();

  await expect(provider.machines.ensure(request, signal)).rejects.toThrow(
    expect.objectContaining({ name: 'OwnedByAnotherError', message: expect.stringContaining('no label of Slipway') }),
  );
  await provider.machines.delete(request, signal);
  expect(await stranger.inspect()).toEqual(before);

  const other = await wantMachine('w-2');
  await provider.machines.ensure(other, signal);
  await expect(provider.machines.ensure({ ...other, machineUid: randomUUID() }, signal)).rejects.toThrow(/has another owner/);
});

test('deleting a Machine removes its container, volume and port, and no others', async () => {
  const testCluster = await createTestCluster();
  const { provider, signal, wantMachine, cluster, store } = testCluster;
  const [first, second] = [await wantMachine('w-1'), await wantMachine('w-2')];
  await Promise.all([provider.machines.ensure(first, signal), provider.machines.ensure(second, signal)]);

  await provider.machines.delete(first, signal);
  await provider.machines.delete(first, signal);

  expect(await listObjects(testCluster)).toEqual([`container ${second.machine}`, `network slipway-${cluster.name}`, 'volume']);
  const claimed = (await store.list('claims/ports/')).map((key) => Number(key.split('/').at(-1)));
  expect(claimed).toContain(second.sshPort);
  expect(claimed).not.toContain(first.sshPort);
});

test('deleting a Machine also removes its volume if its container was removed by hand', async () => {
  const testCluster = await createTestCluster();
  const { docker, provider, signal, wantMachine, cluster } = testCluster;
  const request = await wantMachine('w-1');
  await provider.machines.ensure(request, signal);
  await docker.getContainer(request.machine).remove({ force: true });
  expect(await listObjects(testCluster)).toContain('volume');
  await provider.machines.delete(request, signal);
  expect(await listObjects(testCluster)).toEqual([`network slipway-${cluster.name}`]);
});

test("a Machine's container mounts the folders that the manifest lists, and the error names a missing source folder", async () => {
  const { docker, provider, signal, wantMachine } = await createTestCluster();
  const request = await wantMachine('w-1');
  const mount = { hostPath: '/usr/share', containerPath: '/var/local/shared', readOnly: true };
  await provider.machines.ensure({ ...request, spec: { extraMounts: [mount] } }, signal);
  expect(
    await lookInside(docker, request.machine, 'findmnt -n -o OPTIONS /var/local/shared | cut -d, -f1; ls /var/local/shared | wc -l'),
  ).toMatch(/^ro\n[1-9]/);

  const missing = { ...mount, hostPath: '/nonexistent/slipway' };
  await expect(provider.machines.ensure({ ...(await wantMachine('w-2')), spec: { extraMounts: [missing] } }, signal)).rejects.toThrow(
    '/nonexistent/slipway',
  );
});

/** Returns a shell command that waits until the systemd unit is active, and then lists the CNI configuration files. */
const podNetworkOnce = (unit: string): string =>
  `until systemctl is-active --quiet ${unit} 2>/dev/null; do sleep 0.1; done; ls /etc/cni/net.d`;
const podNetworkSchema = z.object({
  plugins: z.tuple([
    z.object({ mtu: z.number(), ipam: z.object({ ranges: z.array(z.array(z.object({ subnet: z.string() }))) }) }),
    z.unknown(),
    z.object({ type: z.literal('slipway-bandwidth') }),
  ]),
});

test('a Machine has no Pod network configuration until flannel has a subnet, also after a restart', async () => {
  const { docker, provider, signal, wantMachine } = await createTestCluster();
  const { machine } = await provider.machines.ensure(await wantMachine('w-1'), signal);
  expect(await lookInside(docker, machine, podNetworkOnce('slipway-pod-network.path'))).toBe('');

  const lease = 'FLANNEL_NETWORK=10.244.0.0/16\nFLANNEL_SUBNET=10.244.7.193/26\nFLANNEL_MTU=1400\nFLANNEL_IPMASQ=true\n';
  await lookInside(
    docker,
    machine,
    `mkdir /run/flannel && printf '${lease}' >/run/flannel/.new && mv /run/flannel/.new /run/flannel/subnet.env`,
  );
  expect(await lookInside(docker, machine, podNetworkOnce('slipway-pod-network.service'))).toBe('90-slipway.conflist');
  const { plugins } = podNetworkSchema.parse(JSON.parse(await lookInside(docker, machine, 'cat /etc/cni/net.d/90-slipway.conflist')));
  expect(plugins[0]).toEqual({ mtu: 1400, ipam: { ranges: [[{ subnet: '10.244.7.192/26' }]] } });
  expect(await lookInside(docker, machine, 'ip route show type unreachable')).toBe('unreachable 10.244.0.0/16');

  await docker.getContainer(machine).restart({ t: 10 });
  expect(await lookInside(docker, machine, podNetworkOnce('slipway-pod-network.path'))).toBe('');
});
