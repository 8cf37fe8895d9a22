import { afterAll, beforeAll, expect, test } from 'vitest';
import { createSshKey } from '../../../activities/pki/ssh-keys.ts';
import { showClusterInfoScript } from '../../../domain/hosts/machine-scripts.ts';
import { readInside } from '../../e2e/harness/docker.ts';
import { kubectlFor } from '../../e2e/harness/kubectl.ts';
import { killProcess, requireProcess } from '../../e2e/harness/local-processes.ts';
import { useInstallation } from '../../e2e/harness/use-installation.ts';
import { getMachines } from '../../e2e/harness/views.ts';
import { applyObjects, makeLocalVolume, readerOf } from '../../e2e/harness/workload.ts';
import { kubeadmSpec, startHomeLab } from './home-lab.ts';
import { clusterInfoPath, healthAndVersion, listPublicPaths, logsIn } from './stranger.ts';

const installed = useInstallation('left-behind');
const patient = { timeout: 3 * 60_000, interval: 2_000 };
const keys = { ann: createSshKey('ann'), bob: createSshKey('bob'), eve: createSshKey('eve') };
let lab: Awaited<ReturnType<typeof startHomeLab>>;
let [host, address] = ['', ''];

async function manifest(cluster: string, ...names: readonly (keyof typeof keys)[]): Promise<readonly string[]> {
  const generated = await installed().succeed([
    'generate',
    'cluster',
    '--long',
    cluster,
    '--infrastructure',
    'ssh',
    '--worker-machine-count',
    '0',
  ]);
  const users = names.map((name) => ({ name, sudo: 'ALL=(ALL) NOPASSWD:ALL', sshAuthorizedKeys: [keys[name].publicKey] }));
  return lab.write(generated, { [`${kubeadmSpec}.users`]: users });
}

async function listAdmitted(): Promise<readonly string[]> {
  return (await Promise.all(Object.entries(keys).map(async ([name, key]) => ((await logsIn(address, name, key)) ? name : [])))).flat();
}

beforeAll(async () => {
  lab = await startHomeLab(installed().home.root, { count: 1, label: 'left-behind' });
  ({ name: host = '', address = '' } = lab.hosts[0] ?? {});
  await installed().succeed(lab.importHosts);
  await installed().succeed(await manifest('first', 'ann', 'bob'));
});
afterAll(() => lab[Symbol.asyncDispose]());

test('the API of a new cluster tells a stranger only its health and version', async () => {
  expect(await listPublicPaths(host)).toEqual(healthAndVersion);
});

test('a user who leaves the manifest loses access, and the Machine stays', async () => {
  const before = (await getMachines(installed(), 'first')).map(({ name }) => name);
  expect(await listAdmitted()).toEqual(['ann', 'bob']);
  await installed().succeed(await manifest('first', 'ann', 'eve'));
  expect([await listAdmitted(), (await getMachines(installed(), 'first')).map(({ name }) => name)]).toEqual([['ann', 'eve'], before]);
});

test('a new worker closes what 0.4.0 has left open: cluster-info, and the login of a former user', async () => {
  await killProcess(requireProcess(installed().home, 'worker'));
  await readInside(host, showClusterInfoScript);
  await readInside(host, `rm /var/lib/slipway/grants; usermod -e '' bob; echo ${keys.bob.publicKey} >>~bob/.ssh/authorized_keys`);
  expect([await listPublicPaths(host), await listAdmitted()]).toEqual([
    [...healthAndVersion, clusterInfoPath],
    ['ann', 'bob', 'eve'],
  ]);
  await installed().up();
  await expect.poll(() => listPublicPaths(host), patient).toEqual(healthAndVersion);
  await expect.poll(listAdmitted, patient).toEqual(['ann', 'eve']);
});

test("a deleted cluster's users lose access, and its volumes' files keep the host from other clusters until they are wiped", async () => {
  const { succeed, run } = installed();
  const machine = (await getMachines(installed(), 'first'))[0]?.name ?? '';
  const kubectl = await kubectlFor(installed(), 'first');
  await applyObjects(installed(), kubectl, [await makeLocalVolume(machine, host), ...readerOf(machine).slice(0, 1)]);
  await kubectl('wait', '--for=jsonpath={.status.phase}=Bound', `pv/${machine}`);
  const advice = `slipway host free ${host} --wipe`;
  const tell = async (args: readonly string[]) => (await run(args)).stderr.replaceAll(/\s+/g, ' ');
  expect(await tell(['delete', 'cluster', 'first', '--yes', '--allow-data-loss'])).toContain(advice);
  expect([await listAdmitted(), await readInside(host, 'cat /var/db/rows')]).toEqual([[], machine]);

  await succeed(['host', 'remove', host]);
  await succeed(lab.importHosts);
  expect(await run(['host', 'list'])).toMatchObject({
    stdout: expect.stringContaining('has data'),
    stderr: expect.stringContaining(advice),
  });
  const [, ...file] = (await manifest('second')).slice(0, -1);
  expect(await tell(['plan', ...file])).toContain(advice);
  expect([(await run(['host', 'free', host])).code, (await run(['host', 'free', host, '--wipe'])).code]).toEqual([2, 2]);
  await succeed(['host', 'free', host, '--wipe', '--yes']);
  expect([await readInside(host, 'ls -A /var/db'), await succeed(['host', 'list'])]).toEqual(['', expect.stringContaining(' free ')]);
});
