import { request } from 'node:https';
import { setTimeout as delay } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { createHostInfrastructure } from '../../../activities/hosts/infrastructure.ts';
import { describeEndpoint } from '../../contract/provider/endpoint.contract.ts';
import { createContractWorld, type ContractWorld } from '../../contract/seams/world.ts';
import { docker, readInside } from '../../e2e/harness/docker.ts';
import { lendHosts } from './lend-hosts.ts';
import { startTestHosts, type TestHost, type TestHosts } from './test-hosts.ts';

/** Longest permitted interruption for a client when a load balancer host fails, in milliseconds. */
const longestGap = 5_000;

describe('a load balancer of two hosts', () => {
  let lent: TestHosts;
  let address = '';
  /** Returns the load balancer's hosts. They are the last ones by name, because Slipway gives the first ones to Machines. */
  const carriers = (): readonly TestHost[] => lent.hosts.slice(2);
  beforeAll(async () => {
    lent = await startTestHosts({ count: 4, label: 'slipway-balance' });
    address = lent.hosts[0]?.address.replace(/\d+$/, '200') ?? '';
    // HAProxy and keepalived are installed from the distribution's repository, which needs DNS. No Pod runs on these
    // hosts, so Docker's resolver affects none.
    await Promise.all(carriers().map(({ name }) => readInside(name, 'echo nameserver 127.0.0.11 >/etc/resolv.conf')));
  });
  afterAll(() => lent.remove());

  const create = (): Promise<ContractWorld> =>
    createContractWorld({
      inMemory: false,
      simulatorAccess: '/nonexistent/simulator-access.json',
      endpoint: { host: address, port: 6443, loadBalancer: { hosts: carriers().map(({ name }) => name), virtualRouterID: 51 } },
      hosts: (access) => lendHosts(access.inventory, lent),
      third: (isDeleted, access) => createHostInfrastructure({ ...access, host: 'local', isDeleted }),
      powerOff: () => Promise.reject(new Error('not used here')),
    });
  describeEndpoint(create);

  /** Sends one request over a new connection. */
  const ask = (): Promise<boolean> =>
    new Promise((resolve) => {
      const asked = request(
        { host: address, port: 6443, path: '/readyz', rejectUnauthorized: false, agent: false, timeout: 500 },
        (response) => {
          response.resume();
          response.on('end', () => resolve(response.statusCode === 200)).on('error', () => resolve(false));
        },
      );
      asked
        .on('error', () => resolve(false))
        .on('timeout', () => asked.destroy())
        .end();
    });

  const findHolders = async (): Promise<readonly TestHost[]> => {
    const held = await Promise.all(
      carriers().map(async (host) => ({ host, has: (await readInside(host.name, `ip -4 -o address show to ${address}`)) !== '' })),
    );
    return held.flatMap(({ host, has }) => (has ? [host] : []));
  };

  test('a client is interrupted for at most five seconds when the host with the virtual address fails, and not at all when it returns', async () => {
    const { endpoint, scope, apiServerPort, signal, remove } = await create();
    const [server] = lent.hosts;
    if (server === undefined) throw new Error('no hosts');
    await readInside(
      server.name,
      `cd /tmp && openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj /CN=kubernetes -keyout key.pem -out certificate.pem 2>/dev/null
systemd-run --quiet --unit=api-server openssl s_server -quiet -www -accept 6443 -cert /tmp/certificate.pem -key /tmp/key.pem`,
    );
    await endpoint.ensure({ ...scope, apiServerPort }, signal);
    await endpoint.setBackends(scope, [{ name: 'cp-1', address: server.address, port: 6443 }], signal);
    await expect.poll(ask, { interval: 100 }).toBe(true);
    const [first, ...others] = await findHolders();
    if (first === undefined) throw new Error('nobody has the address');
    expect(others).toEqual([]);

    let [last, gap] = [performance.now(), 0];
    const done = new AbortController();
    const asking = (async () => {
      while (!done.signal.aborted) {
        if (!(await ask())) continue;
        gap = Math.max(gap, performance.now() - last);
        last = performance.now();
      }
    })();
    await delay(1_000);
    await docker.getContainer(first.name).kill();
    await delay(2 * longestGap);
    await docker.getContainer(first.name).start();
    await expect
      .poll(
        async () => (await endpoint.listBackends(scope, signal).catch(() => [])).map(({ missingOn, state }) => ({ missingOn, state })),
        { interval: 500 },
      )
      .toEqual([{ state: 'up' }]);
    await delay(longestGap);
    const holders = await findHolders();
    done.abort();
    await asking;
    process.stdout.write(`the longest time without an answer was ${Math.round(gap)} ms\n`);
    expect(gap).toBeLessThan(longestGap);
    expect(holders).toEqual(carriers().filter(({ name }) => name !== first.name));

    await remove();
    expect(await ask()).toBe(false);
    for (const { name } of carriers()) {
      expect(await readInside(name, 'systemctl list-units --all --plain --no-legend "slipway-*"; ls /etc | grep -c slipway || true')).toBe(
        '0',
      );
    }
  });
});

test('a load balancer on a single host holds its virtual address without keepalived, restores it if lost, and releases it on removal', async ({
  onTestFinished,
}) => {
  const lent = await startTestHosts({ count: 1, label: 'slipway-alone' });
  onTestFinished(() => lent.remove());
  const [name, address] = [lent.hosts[0]?.name ?? '', lent.hosts[0]?.address.replace(/\d+$/, '200') ?? ''];
  const { endpoint, scope, apiServerPort, signal, remove } = await createContractWorld({
    inMemory: false,
    simulatorAccess: '/nonexistent/simulator-access.json',
    endpoint: { host: address, port: 6443, loadBalancer: { hosts: [name], virtualRouterID: 51 } },
    hosts: (access) => lendHosts(access.inventory, lent),
    third: (isDeleted, access) => createHostInfrastructure({ ...access, host: 'local', isDeleted }),
    powerOff: () => Promise.reject(new Error('not used here')),
  });
  const held = (): Promise<string> => readInside(name, `ip -4 -o address show to ${address}`);
  await endpoint.ensure({ ...scope, apiServerPort }, signal);
  await endpoint.ensure({ ...scope, apiServerPort }, signal);
  expect(await readInside(name, 'command -v keepalived || echo none')).toBe('none');
  await readInside(name, `ip address delete ${address}/32 dev eth0`);
  await expect.poll(held, { interval: 500 }).toContain(address);
  await remove();
  expect(await held()).toBe('');
});
