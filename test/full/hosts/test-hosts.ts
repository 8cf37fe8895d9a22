import { randomBytes } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';
import type Docker from 'dockerode';
import { versions } from '../../../api/versions.mjs';
import { machineRights, kernelModulesMount } from '../../../activities/docker/container-spec.ts';
import { createEngineLimits } from '../../../activities/docker/engine-limits.ts';
import { createSshKey, type SshKey } from '../../../activities/pki/ssh-keys.ts';
import { readHostKey } from '../../../activities/hosts/read-host-key.ts';
import { docker, readInside } from '../../e2e/harness/docker.ts';
import { describeOwner, ownerLabel } from '../../e2e/harness/owner.ts';
import { until } from '../../e2e/harness/until.ts';

const entrypoint = fileURLToPath(new URL('host-entrypoint.sh', import.meta.url));

export type TestHost = { readonly name: string; readonly address: string };

export type TestHosts = {
  readonly hosts: readonly TestHost[];
  /** User with sudo rights without a password. */
  readonly user: string;
  /** SSH key with which the sudo user logs in to all test hosts. */
  readonly key: SshKey;
  readonly network: string;
  /** Gives the host an empty disk with a new system, and so a new host key. */
  readonly reinstall: (name: string) => Promise<void>;
  /** Reboots the hosts in another network, as after a change of the router. Returns them with their new addresses. */
  readonly changeRouter: () => Promise<readonly TestHost[]>;
  readonly remove: () => Promise<void>;
};

/** Docker fixes a container's address only in a subnet that was asked for. So a first network finds a free one, and a second asks for it. */
export async function createNetwork(options: Docker.NetworkCreateOptions): Promise<{ network: Docker.Network; gateway: string }> {
  const first = await docker.createNetwork(options);
  const { Subnet = '', Gateway = '' } = (await first.inspect()).IPAM?.Config?.[0] ?? {};
  await first.remove();
  return { network: await docker.createNetwork({ ...options, IPAM: { Config: [{ Subnet, Gateway }] } }), gateway: Gateway };
}

/**
 * Starts hosts that no Docker provider knows: systemd containers in a separate network, reached only by SSH. The
 * engine is used only for events such as a power failure, after which a host has its address again.
 */
export async function startTestHosts({
  count,
  label,
  image = `slipway/base:${versions.debian}`,
  shared = {},
  writable = {},
  subnet,
}: {
  readonly count: number;
  readonly label: string;
  readonly image?: string;
  /** Read-only mounts: for each path in a host, the path on this computer. */
  readonly shared?: Readonly<Record<string, string>>;
  /** The same, for folders that the hosts write to. */
  readonly writable?: Readonly<Record<string, string>>;
  /** A /24 network that need not be private. Its Docker network is internal, so that no packet leaves this computer. */
  readonly subnet?: string;
}): Promise<TestHosts> {
  const id = `${label}-${randomBytes(3).toString('hex')}`;
  const key = createSshKey('owner');
  const signal = AbortSignal.timeout(60_000);
  const limits = await createEngineLimits(docker)({ image, labels: {}, signal });
  const labels = { [ownerLabel]: describeOwner() };
  const apart = subnet !== undefined && { Internal: true, IPAM: { Config: [{ Subnet: subnet, Gateway: subnet.replace('0/24', '1') }] } };
  const { network, gateway } = await createNetwork({ Name: id, Labels: labels, ...apart });
  const script = await readFile(entrypoint, 'utf8');
  const start = async (_: unknown, index: number): Promise<TestHost> => {
    const name = `${id}-${index + 1}`;
    const address = gateway.replace(/\d+$/, String(index + 2));
    const container = await docker.createContainer({
      name,
      Hostname: name,
      Image: image,
      Entrypoint: ['/bin/bash', '-c', script],
      Cmd: [],
      Env: ['container=docker', `OWNER_KEY=${key.publicKey}`],
      Labels: labels,
      StopSignal: 'SIGRTMIN+3',
      NetworkingConfig: { EndpointsConfig: { [id]: { IPAMConfig: { IPv4Address: address } } } },
      HostConfig: {
        ...machineRights(limits),
        Mounts: [{ Type: 'volume', Source: '', Target: '/var' }, ...kernelModulesMount(limits)],
        Binds: [
          ...Object.entries(shared).map(([target, source]) => `${source}:${target}:ro`),
          ...Object.entries(writable).map(([target, source]) => `${source}:${target}`),
        ],
        Tmpfs: { '/run': '', '/tmp': '' },
        NetworkMode: id,
        // Docker restarts the container when the simulated host reboots.
        RestartPolicy: { Name: 'always' },
      },
    });
    await container.start();
    return { name, address };
  };
  const hosts = await Promise.all(Array.from({ length: count }, start));
  await Promise.all(hosts.map(untilAnswers));
  const addRoute = `ip route replace default via ${gateway}; echo nameserver ${gateway} >/etc/resolv.conf`;
  if (apart) await Promise.all(hosts.map(({ name }) => readInside(name, addRoute)));
  const networks = [network];
  return {
    hosts,
    user: 'lender',
    key,
    network: id,
    async reinstall(name) {
      await docker.getContainer(name).remove({ force: true, v: true });
      await untilAnswers(
        await start(
          undefined,
          hosts.findIndex((host) => host.name === name),
        ),
      );
    },
    async changeRouter() {
      const next = await createNetwork({ Name: `${id}-${networks.length}`, Labels: labels });
      const former = networks.at(-1);
      networks.push(next.network);
      const move = async ({ name }: TestHost, index: number): Promise<TestHost> => {
        const moved = { name, address: next.gateway.replace(/\d+$/, String(index + 12)) };
        await docker.getContainer(name).stop({ t: 0 });
        await former?.disconnect({ Container: name });
        await next.network.connect({ Container: name, EndpointConfig: { IPAMConfig: { IPv4Address: moved.address } } });
        await docker.getContainer(name).start();
        await untilAnswers(moved);
        return moved;
      };
      return Promise.all(hosts.map(move));
    },
    async remove() {
      await Promise.all(hosts.map(({ name }) => docker.getContainer(name).remove({ force: true, v: true })));
      await Promise.all(networks.map((each) => each.remove()));
    },
  };
}

function untilAnswers({ name, address: host }: TestHost): Promise<unknown> {
  return until(`sshd of ${name}`, () => readHostKey({ host, port: 22, timeoutMs: 10_000 }).catch(() => undefined));
}
