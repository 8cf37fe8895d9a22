import { execFileSync } from 'node:child_process';
import { appendFile, mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { stringify } from 'yaml';
import { z } from 'zod';
import { createInventory } from '../../../activities/hosts/inventory.ts';
import { openFileStore } from '../../../activities/store/file-store.ts';
import { unlockStore } from '../../../activities/store/unlock-store.ts';
import type { LocalHome } from '../../../client/local/home.ts';
import { readMove } from '../../../client/moved/move-record.ts';
import { hostedFolder } from '../../../domain/move/move-scripts.ts';
import { readInside } from '../../e2e/harness/docker.ts';
import { findFreePorts } from '../../e2e/harness/free-ports.ts';
import { installPackage } from '../../e2e/harness/installed-package.ts';
import { note } from '../../e2e/harness/note.ts';
import { useInstallation } from '../../e2e/harness/use-installation.ts';
import { containers, createProvisioner, gateway, useContainerCloud } from './container-cloud.ts';
import { findActing, serveNode } from './move-lab.ts';

const installed = useInstallation('move-to-pool', undefined, { isUp: false });
useContainerCloud();

async function readNetworks({ root, store: path }: LocalHome): Promise<unknown> {
  const store = await openFileStore(path);
  const box = await unlockStore(store, { kind: 'file', path: join(root, 'keys', 'store.json'), create: false });
  return (await createInventory({ store, box }).pools.load('cloud'))?.provisioner.parameters['sshNetworks'];
}

test('an installed package moves to a server that it orders, which no pool takes for its own, and deletes it on its way back', async () => {
  const { home } = installed();
  const folder = join(home.root, 'cloud');
  await mkdir(folder);
  const [command, { mirror, fetchers }, provisioner] = [
    await installPackage(folder),
    await serveNode(folder, await gateway()),
    await createProvisioner(folder),
  ];
  const options = { command, env: { SLIPWAY_MIRROR: mirror } };
  const slipway = (...args: readonly string[]): Promise<string> => installed().succeed(args, options);
  const [port, uiPort] = await findFreePorts(2);
  await slipway('up', '--port', `${port}`, '--ui-port', `${uiPort}`);
  // These machines reach no package repository.
  const { sharedObjects } = z.object({ sharedObjects: z.array(z.string()) }).parse(process.report.getReport());
  const libraries = sharedObjects.filter((path) => path.includes('libatomic')).map((path) => `--volume=${path}:/usr/lib/libatomic.so.1:ro`);
  const importPool = async (...mounts: readonly string[]): Promise<void> => {
    const parameters = { ...provisioner.parameters, sshNetworks: ['192.0.2.0/24'] };
    const spec = { provisioner: { ...provisioner, parameters, args: [...provisioner.args, ...libraries, ...mounts] } };
    const documents = [
      { apiVersion: 'slipway.dev/v1alpha1', kind: 'SSHHostPool', metadata: { name: 'cloud' }, spec },
      { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'cloud' }, stringData: { token: 'canary-of-the-cloud' } },
    ];
    await writeFile(join(folder, 'pool.yaml'), documents.map((each) => stringify(each)).join('---\n'));
    await slipway('host', 'import', '-f', join(folder, 'pool.yaml'));
  };

  await importPool();
  await expect(slipway('move', 'pool/cloud', '--yes')).rejects.toThrow(`the host lacks ${provisioner.command}`);
  expect([await containers(), readMove(home)]).toEqual([[], undefined]);

  await importPool(`--volume=${provisioner.command}:${provisioner.command}:ro`);
  const { code, stdout, stderr } = await installed().run(['move', 'pool/cloud', '--yes'], options);
  note(stdout + stderr);
  const { host = '', login } = readMove(home) ?? {};
  expect([code, await containers(), fetchers]).toEqual([0, [host], [login?.address]]);
  expect(await findActing(installed(), host)).toEqual(['host']);
  // The laptop's copy is from before the switch.
  expect(await readNetworks(home)).toEqual(['192.0.2.0/24', `${login?.address}/32`]);
  const request = JSON.stringify({
    kind: 'ListRequest',
    tags: { 'slipway-installation': await installed().storeId(), 'slipway-pool': 'cloud' },
  });
  const listed = execFileSync(provisioner.command, {
    input: request,
    env: { ...process.env, TOKEN: 'canary-of-the-cloud' },
    encoding: 'utf8',
  });
  expect(JSON.parse(listed)).toMatchObject({ machines: [] });

  const listPrograms = () => readInside(host, `ls -d ${hostedFolder}/program-*`);
  const older = await listPrograms();
  await appendFile(join(folder, 'lib/node_modules/slipway/dist/workers/main.js'), '// newer\n');
  await slipway('up');
  const newer = await listPrograms();
  expect(newer).not.toContain(older);
  expect(await readInside(host, 'pgrep -af workers/main.js | head -n 1')).toContain(newer);

  await slipway('move', '--yes');
  expect([await containers(), readMove(home)]).toEqual([[], undefined]);
  expect(await readNetworks(home)).toEqual(['192.0.2.0/24']);
});
