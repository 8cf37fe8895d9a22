import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { describeAddresses } from '../../contract/provider/addresses.contract.ts';
import { describeEndpoint } from '../../contract/provider/endpoint.contract.ts';
import { describeImages } from '../../contract/provider/images.contract.ts';
import { describeMachines } from '../../contract/provider/machines.contract.ts';
import { createContractWorld, type ContractWorld } from '../../contract/seams/world.ts';
import { scratchOfFile } from '../../scratch.ts';
import { createOwnedHosts } from './owned-hosts.ts';

/** A script that answers like systemctl on a started Machine. */
const systemctl = '#!/bin/sh\nif [ "$1" = is-system-running ]; then echo running; else echo active; fi\n';

/** A script that replaces sudo, which some test machines lack. */
const sudo = '#!/bin/sh\nshift\nexec "$@"\n';

/** Adds a provider that the product does not know to the table of providers, and creates Machines with it. */
describe('a third-party provider, written for this test', () => {
  const folder = scratchOfFile();
  writeFileSync(join(folder, 'systemctl'), systemctl, { mode: 0o755 });
  writeFileSync(join(folder, 'sudo'), sudo, { mode: 0o755 });

  const create = async (): Promise<ContractWorld> => {
    let hosts: ReturnType<typeof createOwnedHosts> | undefined;
    return createContractWorld({
      inMemory: false,
      simulatorAccess: '/nonexistent/simulator-access.json',
      third: (isDeleted) => (hosts = createOwnedHosts({ isDeleted, env: { PATH: `${folder}:${process.env['PATH'] ?? ''}` } })),
      powerOff: async (_cluster, { name }) => hosts?.powerOff(name),
    });
  };
  describeAddresses(create);
  describeEndpoint(create);
  describeMachines(create);
  describeImages(create, { image: 'example.com/small:v1', carried: [] });

  test('a third-party provider gives the addresses at which Slipway reaches its Machines and API server', async () => {
    const world = await create();
    const machine = await world.name('w-1', 'worker');
    expect(world.target(machine)).toMatchObject({ host: 'localhost', port: machine.sshPort, user: 'admin' });
    await world.provision(machine);
    expect(await world.runner.run(world.target(machine), 'echo here', { signal: world.signal, timeoutMs: 60_000 })).toMatchObject({
      exitCode: 0,
      stdout: 'here\n',
    });
    expect(world.access.server).toBe('https://192.0.2.2:6443');
    await world.remove();
  });
});
