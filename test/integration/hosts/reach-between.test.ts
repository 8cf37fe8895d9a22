import { once } from 'node:events';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { testReachBetween } from '../../../activities/hosts/reach-between.ts';
import { createSshCommandRunner } from '../../../activities/ssh/command-runner.ts';
import type { SeenHost } from '../../../domain/hosts/judge-among-others.ts';
import type { ClusterPorts } from '../../../domain/hosts/reach-between.ts';
import { listen } from '../../listen.ts';
import { type InProcessServer, startInProcessServer } from '../ssh/in-process-server.ts';
import { createFacts } from '../../unit/domain/hosts/example-facts.ts';

async function isListening(host: string, port: number): Promise<boolean> {
  const socket = connect({ host, port });
  const connected = await once(socket, 'connect').then(
    () => true,
    () => false,
  );
  socket.destroy();
  return connected;
}

/** On Linux, each simulated host listens at an address of its own in 127.0.0.0/8. */
describe.runIf(process.platform === 'linux')('connections between the hosts of a cluster', () => {
  let folder = '';
  let ports: ClusterPorts;
  const servers = new Map<string, InProcessServer>();
  const runner = createSshCommandRunner({
    keys: {
      clientKey: async (_inventory, name) => servers.get(name)?.clientKey.privateKey ?? '',
      hostKey: async (_inventory, name) => servers.get(name)?.hostKey.publicKey ?? '',
    },
  });

  /** Starts a host whose firewall blocks connections to these addresses, such as "127.0.0.3 6443". */
  const start = async (name: string, blocked: readonly string[]): Promise<void> => {
    const path = join(folder, name);
    await mkdir(path);
    const refuse = blocked.map((way) => `case "$*" in *" ${way}") exit 1;; esac`).join('\n');
    await writeFile(join(path, 'bash'), `#!/bin/sh\n${refuse}\nexec /bin/bash "$@"\n`, { mode: 0o755 });
    servers.set(name, await startInProcessServer({ env: { PATH: `${path}:${process.env['PATH'] ?? ''}` } }));
  };
  const see = (name: string, nodeAddress: string): SeenHost => {
    const server = servers.get(name);
    if (server === undefined) throw new Error(`${name} was not started`);
    const host = {
      name,
      pool: 'default',
      address: '127.0.0.1',
      port: server.target.port,
      user: 'root',
      hostKey: server.hostKey.publicKey,
      labels: {},
    };
    return { host, facts: createFacts({ nodeAddress }), installation: { clock: 0, architecture: '' } };
  };
  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'slipway-reach-'));
    const found = await Promise.all(
      [0, 1, 2].map(async () => {
        const server = createServer();
        const port = await listen(server);
        return { server, port };
      }),
    );
    found.forEach(({ server }) => server.close());
    const [node = 0, api = 0, pods = 0] = found.map(({ port }) => port);
    ports = { node: [node], controlPlane: [api], pods };
    await start('a', [`127.0.0.3 ${api}`, `127.0.0.4 ${pods}`]);
    await start('b', []);
    await start('c', [`127.0.0.4 ${pods}`]);
  });
  afterAll(async () => {
    await runner.close();
    await Promise.all([...servers.values()].map((server) => server.close()));
    await rm(folder, { recursive: true });
  });

  test('reports blocked connections, and leaves no test server running', async () => {
    const hosts = [see('a', '127.0.0.2'), see('b', '127.0.0.3'), see('c', '127.0.0.4')];
    expect(await testReachBetween({ runner, hosts, signal: AbortSignal.timeout(100_000), ports })).toEqual([
      {
        host: 'b',
        check: 'reach',
        severity: 'warning',
        message: `TCP ${ports.controlPlane[0]} cannot be reached from host a: it cannot be their control plane`,
        next: expect.any(String),
      },
      {
        host: 'c',
        check: 'reach',
        severity: 'failure',
        message: `UDP ${ports.pods} cannot be reached from host a: they cannot be in one cluster`,
        next: expect.any(String),
      },
    ]);
    expect(await Promise.all(['127.0.0.2', '127.0.0.3', '127.0.0.4'].map((address) => isListening(address, ports.node[0] ?? 0)))).toEqual([
      false,
      false,
      false,
    ]);
  });

  test('a cancelled test leaves no test server running', async () => {
    const hosts = [see('a', '127.0.0.5'), see('b', '127.0.0.6')];
    const giveUp = new AbortController();
    const running = testReachBetween({ runner, hosts, signal: giveUp.signal, ports });
    await vi.waitFor(async () => expect(await isListening('127.0.0.6', ports.node[0] ?? 0)).toBe(true), { timeout: 60_000 });
    giveUp.abort(new Error('enough'));
    await expect(running).rejects.toThrow('enough');
    await vi.waitFor(async () => expect(await isListening('127.0.0.6', ports.node[0] ?? 0)).toBe(false), { timeout: 60_000 });
  });
});
