import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { copyFile, mkdir, mkdtemp, rename, symlink, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { beforeAll, expect, test } from 'vitest';
import { partDir } from '../../config/tool-paths.mjs';
import { scratchOfFile } from '../scratch.ts';
import { REGION, startAlibabaMock } from './alibaba-mock.ts';
import { askProvisioner, USER_DATA } from './ask-provisioner.ts';

/** Tests examples/provisioners/alibaba-ecs.cjs with Alibaba's SDK against a mock. */

const SDK = { ecs20140526: '7.11.6', vpc20160428: '7.3.2' };
const folder = scratchOfFile();
const [command, offline] = [join(folder, 'alibaba-ecs.cjs'), join(folder, 'offline.cjs')];

beforeAll(async () => {
  const sdk = partDir({ part: 'alibaba-sdk', version: Object.values(SDK).join('-') });
  if (!existsSync(sdk)) {
    await mkdir(dirname(sdk), { recursive: true });
    const work = await mkdtemp(`${sdk}.part-`);
    const packages = Object.entries(SDK).map(([name, version]) => `@alicloud/${name}@${version}`);
    await promisify(execFile)('npm', ['install', '--prefix', work, '--ignore-scripts', '--no-audit', '--no-fund', ...packages]);
    await rename(work, sdk);
  }
  await symlink(join(sdk, 'node_modules'), join(folder, 'node_modules'));
  await copyFile(new URL('../../examples/provisioners/alibaba-ecs.cjs', import.meta.url), command);
  // The example can resolve no name, so it cannot reach Alibaba even if it ignores the mock's address.
  await writeFile(offline, "require('node:dns').lookup = (name) => { throw new Error(`looked up ${name}`); };");
});

async function start() {
  const cloud = await startAlibabaMock(folder);
  const env = {
    PATH: dirname(process.execPath),
    NODE_OPTIONS: `--require ${offline}`,
    ALIBABA_CLOUD_REGION_ID: REGION,
    ALIBABA_CLOUD_ACCESS_KEY_ID: 'test',
    ALIBABA_CLOUD_ACCESS_KEY_SECRET: 'test',
    ECS_ENDPOINT_URL: cloud.url,
    VPC_ENDPOINT_URL: cloud.url,
  };
  const parameters = { image: 'debian.vhd', instanceType: 'ecs.g7.large', vSwitches: ['vsw-a', 'vsw-b'], allowedCIDR: '192.0.2.0/24' };
  const program = askProvisioner({ command, env, parameters });
  const { shared } = await program.ask('PrepareRequest');
  return { ...program, cloud, shared };
}

test('the ECS provisioner makes each resource once although requests are interrupted and repeated, and deletes only what is asked for', async () => {
  const { ask, cloud, shared } = await start();
  const ids = () => cloud.existing('').map(({ id }) => id);
  expect((await ask('PrepareRequest')).shared).toEqual(shared);
  expect([...cloud.rules]).toEqual(['TCP 22/22 192.0.2.0/24', 'TCP 6443/6443 192.0.2.0/24']);

  const parameters = { disk: { sizeGiB: 80 }, elasticIP: { bandwidthMbps: 5 } };
  const order = { order: 'first', shared, failureDomain: `${REGION}b`, parameters };
  for (const action of ['RunInstances', 'AllocateEipAddress']) {
    cloud.faults.set(action, 'hang up');
    const failure = String(await ask('CreateRequest', order).catch((error: unknown) => error));
    expect(failure).toContain(action);
    expect(failure).not.toContain(btoa(USER_DATA).slice(0, 16));
    cloud.faults.clear();
  }
  expect(await ask('CreateRequest', order)).toMatchObject({ id: 'i-2', address: '192.0.2.3', providerID: `alicloud://${REGION}.i-2` });
  expect(cloud.existing('').map(({ query }) => query)).toMatchObject([
    { VpcId: 'vpc-1' },
    { ImageId: 'debian.vhd', InstanceType: 'ecs.g7.large', 'SystemDisk.Size': '80', VSwitchId: 'vsw-b', UserData: btoa(USER_DATA) },
    { Bandwidth: '5' },
  ]);

  expect(await ask('CreateRequest', { order: 'second', shared, userData: 'other keys' })).toMatchObject({ address: '10.0.0.4' });
  expect((await ask('ListRequest')).machines.map((machine) => machine.order)).toEqual(['first', 'second']);
  expect((await ask('ListRequest', { pool: 'other' })).machines).toEqual([]);
  await ask('DeleteRequest', { order: 'first' });
  expect(ids()).toEqual(['sg-1', 'i-4']);
  await ask('DeleteRequest', { order: 'second' });
  await ask('CleanUpRequest');
  expect(ids()).toEqual([]);
});

test("the ECS provisioner refuses an order if ECS lacks capacity or quota, and fails with ECS's message on other errors", async () => {
  const { ask, refusal, cloud, shared } = await start();
  const order = { order: 'first', shared };
  await expect(ask('CreateRequest', { ...order, failureDomain: 'elsewhere' })).rejects.toThrow('none of the vSwitches is in the zone');
  cloud.faults.set('RunInstances', 'OperationDenied.NoStock');
  expect(await refusal('CreateRequest', order)).toMatchObject({ reason: 'NoCapacity', message: expect.stringContaining('sorry') });
  cloud.faults.set('RunInstances', 'QuotaExceed.ElasticQuota');
  expect(await refusal('CreateRequest', order)).toMatchObject({ reason: 'QuotaExceeded' });
  cloud.faults.set('RunInstances', 'Throttling');
  await expect(ask('CreateRequest', order)).rejects.toThrow('RunInstances: Throttling');
});
