import { expect, test } from 'vitest';
import { probeImage } from '../../../api/versions.mjs';
import { resetScript } from '../../../domain/kubeadm/scripts.ts';
import { createTestCluster, lookInside } from './test-cluster.ts';

async function startMachine() {
  const { docker, provider, signal, wantMachine, allocation } = await createTestCluster();
  const { machine, address } = await provider.machines.ensure(await wantMachine('w-1'), signal);
  const sh = (script: string) => lookInside(docker, machine, script);
  const untilUp = () => expect.poll(() => sh('systemctl is-active containerd || true')).toBe('active');
  await untilUp();
  return { sh, machine, address, gateway: allocation.gateway, restart: () => docker.getContainer(machine).restart().then(untilUp) };
}

test('a reset frees the port of a container that kubeadm reset does not stop', async () => {
  const { sh } = await startMachine();
  await sh(`ctr --namespace k8s.io run --detach --null-io --net-host ${probeImage} server`);
  const listeners = () => sh('ss -Hltn sport = :8080');
  await expect.poll(listeners).toContain('8080');
  await sh(resetScript());
  expect(await listeners()).toBe('');
});

/** Moves Docker's redirects for DNS into the table that Docker 29 writes with `firewall-backend: nftables`. */
const withDockersTable = `nft flush ruleset; iptables-legacy -t nat -F || true
echo nameserver 127.0.0.11 >/etc/resolv.conf
nft 'add table ip docker-dns; add chain ip docker-dns dns-dnat { type nat hook output priority -100; }'
ss -Hltun src 127.0.0.11 | while read -r protocol _ _ _ resolver _; do
  nft add rule ip docker-dns dns-dnat ip daddr 127.0.0.11 $protocol dport 53 counter dnat to $resolver
done`;

const makePod = `ip netns add pod; ip link add outer type veth peer name inner netns pod
ip address add 192.0.2.1/24 dev outer; ip link set outer up
ip -n pod address add 192.0.2.2/24 dev inner; ip -n pod link set inner up; ip -n pod route add default via 192.0.2.1`;

test("Pods reach Docker's resolver if the engine writes its rules with nftables", async () => {
  const { sh, restart, machine, address, gateway } = await startMachine();
  await sh(`sed -i '1r /dev/stdin' /usr/lib/slipway/entrypoint <<'END'\n${withDockersTable}\nEND`);
  await restart();
  expect(await sh('cat /etc/resolv.conf')).toBe(`nameserver ${gateway}`);
  const resolve = `getent -s dns ahostsv4 ${machine}`;
  expect(await sh(resolve)).toContain(address);
  expect(await sh(`${makePod}\nip netns exec pod ${resolve}`)).toContain(address);
});
