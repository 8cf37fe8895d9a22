import { randomBytes } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { setTimeout as delay } from 'node:timers/promises';
import type { ContainerCreateOptions } from 'dockerode';
import { z } from 'zod';
import { kernelModulesMount, machineRights } from '../../../activities/docker/container-spec.ts';
import { createEngineLimits } from '../../../activities/docker/engine-limits.ts';
import { versions } from '../../../api/versions.mjs';
import { docker } from '../../e2e/harness/docker.ts';
import { describeOwner, ownerLabel } from '../../e2e/harness/owner.ts';
import type { Cloud } from './cloud.ts';
import { listResources } from './inspect.ts';

/** One Docker network holds the cluster's subnet and the floating IPs. */
export const GUEST_NETWORK = { all: '10.213.0.0/16', gateway: '10.213.0.1', subnet: '10.213.1.0/24', floating: '10.213.2.0/24' };

const userData = z.object({
  ssh_keys: z.object({ ed25519_private: z.string() }),
  users: z.tuple([z.literal('default'), z.object({ ssh_authorized_keys: z.tuple([z.string()]) })]),
});

/**
 * Boot script of a container that stands in for an OpenStack server. It installs SSH keys as cloud-init would, and refuses direct
 * connections from the Docker host, so that Slipway must use the floating IP.
 */
const BOOT = `(umask 077; mkdir -p /root/.ssh; echo "$OWNER_KEY" >/root/.ssh/authorized_keys; echo "$HOST_KEY" >/etc/ssh/ssh_host_ed25519_key)
rm -f /etc/ssh/ssh_host_ed25519_key.pub
iptables -A INPUT -s ${GUEST_NETWORK.gateway} -p tcp --syn -j REJECT
if [[ -n $NEEDS_PACKAGES ]]; then echo nameserver 127.0.0.11 >/etc/resolv.conf; fi
exec /sbin/init`;

/**
 * Runs a container for each server that Nova's fake driver pretends to boot, with that server's name, IP address and SSH keys. For each
 * floating IP, another container forwards SSH and the Kubernetes API.
 */
export async function runGuests(cloud: Cloud): Promise<{ readonly stop: () => Promise<void> }> {
  const id = `openstack-${randomBytes(3).toString('hex')}`;
  const Image = `slipway/base:${versions.debian}`;
  const limits = await createEngineLimits(docker)({ image: Image, labels: {}, signal: AbortSignal.timeout(60_000) });
  const Labels = { [ownerLabel]: describeOwner() };
  const network = await docker.createNetwork({
    Name: id,
    Labels,
    IPAM: { Config: [{ Subnet: GUEST_NETWORK.all, Gateway: GUEST_NETWORK.gateway }] },
  });
  const script = (await readFile(new URL('../hosts/host-entrypoint.sh', import.meta.url), 'utf8')).replace('exec /sbin/init', () => BOOT);
  const at = (IPv4Address: string) => ({
    Image,
    Labels,
    Cmd: [],
    NetworkingConfig: { EndpointsConfig: { [id]: { IPAMConfig: { IPv4Address } } } },
  });

  const listWanted = async (): Promise<readonly (ContainerCreateOptions & { readonly name: string })[]> => {
    const servers = (await listResources(cloud, 'servers')).filter(({ status }) => status === 'ACTIVE');
    const ports = await listResources(cloud, 'ports');
    const guests = servers.flatMap(({ id: server, name, 'OS-EXT-SRV-ATTR:user_data': text }) => {
      const port = ports.find(({ device_id }) => device_id === server);
      if (port?.fixed_ips[0] === undefined) return [];
      const { ssh_keys, users } = userData.parse(JSON.parse(text.replace('#cloud-config', '')));
      return {
        ...at(port.fixed_ips[0].ip_address),
        name,
        Hostname: name,
        Entrypoint: ['/bin/bash', '-c', script],
        Env: [
          'container=docker',
          `OWNER_KEY=${users[1].ssh_authorized_keys[0]}`,
          `HOST_KEY=${ssh_keys.ed25519_private}`,
          `NEEDS_PACKAGES=${port.allowed_address_pairs.length > 0 ? 'yes' : ''}`,
        ],
        HostConfig: {
          ...machineRights(limits),
          Mounts: [{ Type: 'volume' as const, Source: '', Target: '/var' }, ...kernelModulesMount(limits)],
          Tmpfs: { '/run': '', '/tmp': '' },
          NetworkMode: id,
        },
      };
    });
    const forwarders = (await listResources(cloud, 'floatingips')).map(({ id: name, floating_ip_address, fixed_ip_address }) => ({
      ...at(floating_ip_address),
      name,
      Entrypoint: [
        '/bin/bash',
        '-c',
        'for port in 22 6443; do socat TCP-LISTEN:$port,fork,backlog=128,nodelay TCP:$0:$port,nodelay & done; wait',
        fixed_ip_address ?? '',
      ],
      HostConfig: { NetworkMode: id },
    }));
    return [...guests, ...forwarders];
  };

  const made = new Set<string>();
  const keepOnly = async (names: readonly string[]): Promise<void> => {
    for (const name of [...made].filter((one) => !names.includes(one))) {
      await docker.getContainer(name).remove({ force: true, v: true });
      made.delete(name);
    }
  };
  const stopping = new AbortController();
  const follow = async (): Promise<void> => {
    while (!stopping.signal.aborted) {
      const wanted = await listWanted();
      await keepOnly(wanted.map(({ name }) => name));
      for (const options of wanted.filter(({ name }) => !made.has(name))) {
        const container = await docker.createContainer(options);
        made.add(options.name);
        await container.start();
      }
      await delay(3_000);
    }
  };
  const following = follow();
  return {
    async stop() {
      stopping.abort();
      try {
        await following;
      } finally {
        await keepOnly([]);
        await network.remove();
      }
    },
  };
}
