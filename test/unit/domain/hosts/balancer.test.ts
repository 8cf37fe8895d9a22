import { describe, expect, test } from 'vitest';
import { configureBalancerScript, removeBalancerScript } from '../../../../domain/hosts/balancer-scripts.ts';
import {
  chooseLinks,
  explainBalancerStatus,
  mergeBackends,
  parseBalancerLook,
  parseBalancerState,
  type BalancerState,
} from '../../../../domain/hosts/balancer-state.ts';
import { balancerPaths } from '../../../../domain/hosts/balancer-units.ts';
import { renderKeepalivedConfig } from '../../../../domain/hosts/keepalived-config.ts';
import { renderHaproxyConfig } from '../../../../domain/network/haproxy-config.ts';

const golden = '../../../golden/hosts';
const request = {
  virtualAddress: '10.0.0.100',
  port: 6443,
  virtualRouterID: 51,
  hosts: ['10.0.0.11', '10.0.0.12', '10.0.0.13'],
  interface: 'eth0',
};
const standing = (host: string, ...said: readonly string[]): BalancerState => parseBalancerState(host, `${said.join('\n')}\n`);
const backend = (last: number, state: 'up' | 'down' = 'up') => ({ name: `cp-${last}`, address: `10.0.0.${last}`, port: 6443, state });

describe('configuration files of a load balancer host', () => {
  test("HAProxy's and keepalived's files match the golden files", async () => {
    const slots = new Map([['cp-1', { name: 'demo-cp-1', address: '10.0.0.21', port: 6443 }]]);
    await expect(renderHaproxyConfig({ frontendPort: 443, slots, paths: balancerPaths, askedLocally: true })).toMatchFileSnapshot(
      `${golden}/haproxy.cfg`,
    );
    await expect(renderKeepalivedConfig({ ...request, own: { address: '10.0.0.11', interface: 'eth0' } })).toMatchFileSnapshot(
      `${golden}/keepalived-first.conf`,
    );
    // This load balancer host has two networks: one for reaching the other hosts, and one for the virtual IP address.
    await expect(renderKeepalivedConfig({ ...request, own: { address: '10.0.0.12', interface: 'eth1' } })).toMatchFileSnapshot(
      `${golden}/keepalived-second.conf`,
    );
  });

  test('the only host of a load balancer holds the virtual IP address without keepalived', () => {
    const script = configureBalancerScript({ ...request, haproxy: '', serverState: '', keepalived: undefined });
    expect(script.match(/^serve \S+/gm)).toEqual(['serve slipway-haproxy.service', 'serve slipway-address.service']);
  });

  test('each of thirty load balancer hosts has a VRRP priority of its own, from 1 upwards', () => {
    const hosts = Array.from({ length: 30 }, (_, index) => `10.0.1.${index}`);
    const priorities = hosts.map((address) =>
      Number(/priority (\d+)/.exec(renderKeepalivedConfig({ ...request, hosts, own: { address, interface: 'eth0' } }))?.[1]),
    );
    expect(priorities.slice(0, 3)).toEqual([200, 190, 180]);
    expect(Math.min(...priorities)).toBe(1);
  });

  test('the scripts that set up and remove a load balancer match the golden files', async () => {
    const script = configureBalancerScript({
      haproxy: 'HAPROXY\n',
      serverState: 'STATE\n',
      keepalived: "KEEPALIVED's\n",
      virtualAddress: '10.0.0.100',
      interface: 'eth0',
    });
    await expect(script).toMatchFileSnapshot(`${golden}/configure-load-balancer.sh`);
    await expect(removeBalancerScript).toMatchFileSnapshot(`${golden}/remove-load-balancer.sh`);
  });
});

describe('a host chosen for the load balancer', () => {
  const look = parseBalancerLook(
    'missing=haproxy\nmissing=socat\naddress=lo 127.0.0.1/8\naddress=eth0 10.0.0.11/24\naddress=eth0 10.0.0.100/32\naddress=vlan.5@eth0 10.5.0.11/16\nkeepalived=active\nconfig:\nglobal\nconfig:\n',
  );

  test('the inspection of a load balancer host reports its missing programs and network addresses', () => {
    expect(look).toEqual({
      missing: ['haproxy', 'socat'],
      links: [
        { interface: 'lo', address: '127.0.0.1', prefix: 8 },
        { interface: 'eth0', address: '10.0.0.11', prefix: 24 },
        { interface: 'eth0', address: '10.0.0.100', prefix: 32 },
        { interface: 'vlan.5', address: '10.5.0.11', prefix: 16 },
      ],
      active: true,
      config: 'global\nconfig:\n',
    });
    expect(parseBalancerLook('address=eth0 10.0.0.11/24\nconfig:\n')).toMatchObject({ missing: [], active: false, config: '' });
  });

  test.each([
    [
      "uses its main interface for a virtual address in that interface's network",
      '10.0.0.11',
      '10.0.0.100',
      { own: 'eth0', virtual: 'eth0' },
    ],
    [
      "uses another interface for a virtual address in that interface's network",
      '10.0.0.11',
      '10.5.9.9',
      { own: 'eth0', virtual: 'vlan.5' },
    ],
    [
      'is refused if the virtual address is in none of its networks',
      '10.0.0.11',
      '10.9.0.1',
      '10.9.0.1 is in none of its networks (10.0.0.11/24 on eth0, 10.0.0.100/32 on eth0, 10.5.0.11/16 on vlan.5)',
    ],
    [
      'is refused if it no longer has the address at which the other hosts reach it',
      '10.0.0.9',
      '10.0.0.100',
      'it no longer has the address 10.0.0.9, at which the other hosts reach it',
    ],
  ])('a load balancer host %s', (_, address, virtualAddress, expected) => {
    expect(chooseLinks(look, { address, virtualAddress })).toEqual(expected);
  });
});

describe('whether a load balancer on SSH hosts works', () => {
  const all = ['running', 'holds', 'reaches'];

  test.each<[string, readonly BalancerState[], string | undefined]>([
    [
      'it does if one host has the virtual address and all hosts reach it',
      [standing('lb-1', 'running', 'reaches'), standing('lb-2', ...all)],
      undefined,
    ],
    [
      'it does not if two hosts have the address',
      [standing('lb-1', ...all), standing('lb-2', ...all)],
      "lb-1 and lb-2 have the address 10.0.0.100 at the same time, because they do not receive each other's packets. Allow VRRP (IP protocol 112) between them, in both directions",
    ],
    [
      'it does not if no host has the address',
      [standing('lb-1', 'running'), standing('lb-2')],
      'the address 10.0.0.100 is on none of lb-1, lb-2. See why: journalctl --unit slipway-keepalived --unit slipway-address',
    ],
    [
      'it does not if a firewall blocks the port',
      [standing('lb-1', 'running'), standing('lb-2', ...all)],
      'lb-1 cannot connect to 10.0.0.100:443. Open TCP port 443 there',
    ],
  ])('Slipway checks that a load balancer on SSH hosts works: %s', (_, balancers, expected) => {
    expect(explainBalancerStatus(balancers, { address: '10.0.0.100', port: 443 })).toBe(expected);
  });
});

describe('merging the backends of several load balancer hosts', () => {
  test("a load balancer's list of API servers comes from the host that holds the virtual IP address", () => {
    expect(
      mergeBackends([
        { host: 'lb-1', holds: false, backends: [backend(1, 'down')] },
        { host: 'lb-2', holds: true, backends: [backend(1)] },
      ]),
    ).toEqual([backend(1)]);
  });

  test("a load balancer's status names each API server that is missing on some of its hosts", () => {
    const hosts = [
      { host: 'lb-1', holds: true, backends: [backend(1), backend(3)] },
      { host: 'lb-2', holds: false, backends: [backend(1), backend(2)] },
    ];
    expect(mergeBackends(hosts)).toEqual([
      backend(1),
      { ...backend(3), missingOn: ['lb-2'] },
      { ...backend(2), state: 'maintenance', missingOn: ['lb-1'] },
    ]);
  });
});
