import { afterAll, beforeAll, expect, test } from 'vitest';
import { getNodes, isReady, kubectlFor } from '../../e2e/harness/kubectl.ts';
import { note } from '../../e2e/harness/note.ts';
import { useInstallation } from '../../e2e/harness/use-installation.ts';
import { getMachines } from '../../e2e/harness/views.ts';
import { applyWorkload } from '../../e2e/harness/workload.ts';
import { startHomeLab } from './home-lab.ts';

const installed = useInstallation('no-spare-host');
const cluster = 'e2e-no-spare';
const controlPlane = `kcp/${cluster}-control-plane`;
let lab: Awaited<ReturnType<typeof startHomeLab>>;

const slipway = (...args: readonly string[]) => installed().succeed(args);
const machineNames = async () => (await getMachines(installed(), cluster)).map(({ name }) => name);

beforeAll(async () => {
  lab = await startHomeLab(installed().home.root, { count: 3, label: 'spare' });
  await slipway(...lab.importHosts);
  const generated = await slipway(
    'generate',
    'cluster',
    '--long',
    cluster,
    '--infrastructure',
    'ssh',
    '--virtual-address',
    lab.freeAddress(200),
  );
  await slipway(...(await lab.write(generated)));
});
afterAll(() => lab[Symbol.asyncDispose]());

async function expectReplaced(old: readonly string[]): Promise<void> {
  const nodes = await getNodes(await kubectlFor(installed(), cluster));
  expect(nodes.map((node) => [isReady(node), old.includes(node.metadata.name)])).toEqual(old.map(() => [true, false]));
}

test('the replacement of the only control plane waits for a free host, and goes on when there is one', async () => {
  const old = await machineNames();
  for (const { name } of lab.hosts) await slipway('host', 'cordon', name);
  const restart = installed().start(['rollout', 'restart', controlPlane, '--yes']);
  await expect.poll(restart.story).toContain('held up');
  const described = await slipway('describe', 'cluster', cluster);
  note(restart.story() + described);
  for (const { name } of lab.hosts) await slipway('host', 'uncordon', name);
  expect(await restart.ended).toMatchObject({ code: 0 });
  expect(described).toMatch(/Waiting: [^]*host add/);
  await expectReplaced(old);
});

test('three control planes on three hosts are replaced as the plan says, each after its predecessor has left', async () => {
  await slipway('scale', controlPlane, '--replicas', '3', '--yes');
  const old = await machineNames();
  const { code, stderr } = await installed().start(['rollout', 'restart', controlPlane, '--yes']).ended;
  note(stderr);
  expect(code).toBe(0);
  expect(stderr).toMatch(/- remove: [^]*\+ provision/);
  await expectReplaced(old);
});

test.for(['control-plane', 'md-0'])('on a full house, the successor of a deleted Machine of %s gets its host', async (owner) => {
  await slipway('scale', controlPlane, '--replicas', owner === 'md-0' ? '1' : '3', '--yes');
  if (owner === 'md-0') await slipway('scale', `md/${cluster}-md-0`, '--replicas', '2', '--yes');
  const old = (await machineNames()).find((name) => name.includes(owner)) ?? '';
  const { code, stderr } = await installed().run(['delete', 'machine', old, '--yes']);
  note(stderr);
  expect([code, /Blocked|no free host/.test(stderr)]).toEqual([0, false]);
  expect(stderr).toMatch(/- remove: [^]*\+ provision/);
  const nodes = await getNodes(await kubectlFor(installed(), cluster));
  expect(nodes.filter(isReady).filter(({ metadata }) => metadata.name !== old)).toHaveLength(3);
});

test('a deleted worker whose Pods have nowhere to go gets its successor once a host is free', async () => {
  await slipway('scale', `md/${cluster}-md-0`, '--replicas', '1', '--yes');
  const kubectl = await kubectlFor(installed(), cluster);
  await kubectl('cordon', '--selector', 'node-role.kubernetes.io/control-plane');
  await applyWorkload(installed(), kubectl);
  await kubectl('rollout', 'status', 'deployment/guarded');
  const old = (await machineNames()).find((name) => name.includes('md-0')) ?? '';
  for (const { name } of lab.hosts) await slipway('host', 'cordon', name);
  const deletion = installed().start(['delete', 'machine', old, '--yes']);
  await expect.poll(deletion.story).toContain('PodDisruptionBudget');
  // The budget lets the first Pod go once a second one runs.
  await kubectl('scale', 'deployment/guarded', '--replicas', '2');
  for (const { name } of lab.hosts) await slipway('host', 'uncordon', name);
  const { code, stderr } = await deletion.ended;
  note(stderr);
  expect(code).toBe(0);
  expect(await machineNames()).not.toContain(old);
});
