import { setTimeout as delay } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { z } from 'zod';
import { probeImage } from '../../api/versions.mjs';
import { docker } from '../e2e/harness/docker.ts';
import { expectSound } from '../e2e/harness/expect-sound.ts';
import { moveEtcdLeader } from '../e2e/harness/inside-machine.ts';
import { kubectlFor, getNodes, isReady } from '../e2e/harness/kubectl.ts';
import { writeManifest } from '../e2e/harness/manifest.ts';
import { note } from '../e2e/harness/note.ts';
import { until } from '../e2e/harness/until.ts';
import { useInstallation } from '../e2e/harness/use-installation.ts';
import { getMachines } from '../e2e/harness/views.ts';

const installed = useInstallation('repair');
const remediation = z.object({
  name: z.string(),
  signal: z.string(),
  phase: z.string(),
  since: z.string(),
  endedAt: z.string().nullable(),
  tried: z.array(z.object({ action: z.string(), notHelped: z.string().nullable() })),
});
type Remediation = z.output<typeof remediation>;

/** How long the test freezes the API's load balancer. It exceeds the time after which Slipway remediates a silent Node. */
const cutMs = 600_000;

const tell = (what: string, { since, endedAt, tried }: Remediation): void =>
  note(
    `${what}: ${tried.map(({ action }) => action).join(', ')} in ${((Date.parse(endedAt ?? '') - Date.parse(since)) / 1000).toFixed(1)} s after it was noticed`,
  );

test('the only control plane is replaced after its Node was deleted', async () => {
  const installation = installed();
  const cluster = installation.clusterName('lone');
  await installation.succeed(['apply', '-f', await writeManifest(installation, { cluster, controlPlanes: 1, workers: 0 }), '--yes']);
  const kubectl = await kubectlFor(installation, cluster);
  const names = async () => (await getMachines(installation, cluster)).map(({ name }) => name);
  const [old = ''] = await names();
  await kubectl('delete', 'node', old);
  await expect.poll(names, { interval: 5000 }).not.toContain(old);
  await installation.succeed(['watch', 'cluster', cluster]);
  expect((await getNodes(kubectl)).map(isReady)).toEqual([true]);
  await installation.succeed(['delete', 'cluster', cluster, '--yes']);
});

test('in a cluster of 3 control planes and 2 workers, each failed machine gets the mildest remediation that helps', async () => {
  const installation = installed();
  const cluster = installation.clusterName('repair');
  await installation.succeed(['apply', '-f', await writeManifest(installation, { cluster, controlPlanes: 3, workers: 2 }), '--yes']);
  const kubectl = await kubectlFor(installation, cluster);
  const machines = await getMachines(installation, cluster);
  const [worker = '', other = ''] = machines.filter(({ role }) => role === 'worker').map(({ name }) => name);
  const [controlPlane = ''] = machines.filter(({ role }) => role === 'control-plane').map(({ name }) => name);
  const remediations = async (): Promise<readonly Remediation[]> =>
    z
      .object({ items: z.array(remediation) })
      .parse(JSON.parse(await installation.succeed(['get', 'remediations', '--cluster', cluster, '-o', 'json']))).items;
  const ended = (machine: string, count: number) =>
    until(
      `${machine} to be repaired`,
      async () => {
        const own = (await remediations()).filter(({ name }) => name === machine);
        return own.length === count && own.every(({ endedAt }) => endedAt !== null) ? own.at(-1) : undefined;
        // A long polling interval, because each poll runs a command that uses a second of CPU time.
      },
      { everyMs: 3_000 },
    );

  const killed = Date.now();
  await docker.getContainer(worker).kill();
  const restarted = await ended(worker, 1);
  expect(restarted).toMatchObject({ signal: 'MachineStopped', phase: 'Recovered', tried: [{ action: 'restart', notHelped: null }] });
  tell('a worker was killed', restarted);
  note(`killed → Ready in ${((Date.parse(restarted.endedAt ?? '') - killed) / 1000).toFixed(1)} s`);

  await docker.getContainer(controlPlane).kill();
  const voting = await ended(controlPlane, 1);
  expect(voting).toMatchObject({ phase: 'Recovered', tried: [{ action: 'restart' }] });
  tell('a control plane was killed', voting);

  const exec = async (machine: string, script: string) => installation.succeed(['ssh', machine, '--', 'sh', '-c', script]);
  await exec(other, 'systemctl stop kubelet');
  const heard = await ended(other, 1);
  expect(heard).toMatchObject({ signal: 'Ready=Unknown', phase: 'Recovered', tried: [{ action: 'restart' }] });
  tell('a kubelet was stopped', heard);

  // Stops the kubelet on etcd's leader. etcd keeps running without it, so Slipway must restart the Machine instead of replacing it.
  const leading = machines.findLast(({ role }) => role === 'control-plane')?.name ?? '';
  await moveEtcdLeader(controlPlane, leading);
  await exec(leading, 'systemctl stop kubelet');
  const led = await ended(leading, 1);
  expect(led).toMatchObject({ signal: 'Ready=Unknown', phase: 'Recovered', tried: [{ action: 'restart' }] });
  tell("the kubelet of etcd's leader was stopped", led);

  // While the API endpoint is down no Node can report its status, so Slipway must not treat the Nodes as unhealthy.
  const before = (await remediations()).length;
  await docker.getContainer(`${cluster}-lb`).pause();
  await delay(cutMs);
  await docker.getContainer(`${cluster}-lb`).unpause();
  await until('the endpoint to answer', async () => ((await kubectl('get', 'nodes')).includes('NotReady') ? undefined : true));
  expect(await remediations()).toHaveLength(before);

  // The drain must not wait for this Pod, which no kubelet ends.
  await kubectl('run', 'left', `--image=${probeImage}`, `--overrides=${JSON.stringify({ spec: { nodeName: other } })}`);
  await docker.getContainer(other).remove({ force: true, v: true });
  const replaced = await ended(other, 2);
  expect(replaced).toMatchObject({ signal: 'MachineGone', phase: 'Replaced', tried: [{ action: 'reprovision' }] });
  tell('a worker was removed', replaced);

  const removed = Date.now();
  await docker.getContainer(controlPlane).remove({ force: true, v: true });
  const member = await ended(controlPlane, 2);
  expect(member).toMatchObject({ signal: 'MachineGone', phase: 'Replaced', tried: [{ action: 'reprovision' }] });
  tell('a control plane was removed', member);
  await until(
    'another in its place',
    async () => {
      const serving = (await getMachines(installation, cluster)).filter(
        ({ role, phase }) => role === 'control-plane' && phase === 'Running',
      );
      return serving.length === 3 && serving.every(({ name }) => name !== controlPlane) ? true : undefined;
    },
    { everyMs: 3_000 },
  );
  note(`removed → three control planes Running in ${((Date.now() - removed) / 1000).toFixed(0)} s`);

  await installation.succeed(['remediate', worker, '--action', 'breakfix', '--reason', 'its disk sounds wrong']);
  const tickets = z
    .object({ items: z.array(z.object({ name: z.string(), reason: z.string(), journal: z.array(z.string()) })) })
    .parse(JSON.parse(await installation.succeed(['get', 'breakfix', '-o', 'json'])));
  expect(tickets.items).toMatchObject([{ name: worker, reason: expect.stringContaining('its disk sounds wrong') }]);
  expect(await kubectl('get', 'node', worker, '-o', 'jsonpath={.spec.taints[*].key}')).toContain('slipway.dev/breakfix');
  expect((await docker.getContainer(worker).inspect()).State.Running).toBe(true);
  await installation.succeed(['breakfix', 'retire', worker, '--reason', 'it is']);
  expect(await installation.succeed(['get', 'breakfix'])).toBe('');
  const { machines: sound } = await expectSound(installation, cluster);
  expect(sound).toHaveLength(5);
});
