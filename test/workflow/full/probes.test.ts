import { createServer } from 'node:http';
import { expect, onTestFinished, test } from 'vitest';
import { DEFAULT_PROBE } from '../../../api/defaults.ts';
import { PROBE_FAILED } from '../../../api/remediation.ts';
import type { ClusterState } from '../../../domain/state/cluster-state.ts';
import { probeNotTrusted } from '../../../domain/state/control-plane-health.ts';
import { stepQuery } from '../../../workflows/contracts/messages.ts';
import { listen } from '../../listen.ts';
import { namesOf } from '../cluster-fixture.ts';
import { simulatedDesired } from '../simulated-world.ts';
import { useClusters } from '../use-clusters.ts';

const { startSimulation, until, env } = useClusters();

const signals = ({ health }: ClusterState) => (health?.nodes ?? []).map(({ machine, signal }) => `${machine} ${signal}`);

test('no Machine is remediated while all probes fail; a probe that then fails alone restarts its Machine until it passes', async () => {
  const name = 'probed';
  await using world = await startSimulation(50);
  const remediation = { rules: [{ signal: PROBE_FAILED, action: 'restart', afterSeconds: 0 }] } as const;
  const created = await world.create({ ...simulatedDesired(name, 1, 1), remediation });
  const [[controlPlane = ''], [worker = '']] = [namesOf(created, 'control-plane'), namesOf(created, 'worker')];
  const failing = new Set([controlPlane, worker]);
  const server = createServer(({ url = '' }, response) => response.writeHead(failing.has(url.slice(1)) ? 503 : 200).end());
  onTestFinished(() => void server.close());
  const port = await listen(server);
  // Simulated Machines have no hosts, so each gets one here, in a pool whose probe asks for the Machine's name.
  const inventory = await world.openInventory();
  for (const machine of failing) {
    await inventory.save({ name: machine, pool: machine, address: '127.0.0.1', port: 22, user: 'root', hostKey: '', labels: {} });
    await inventory.claim(machine, { cluster: created.identity, machine });
    const settings = { ...DEFAULT_PROBE, periodSeconds: 0.1, timeoutSeconds: 60 };
    await inventory.probes.save({
      pool: machine,
      probes: [{ type: 'httpGet', scheme: 'HTTP', port, path: `/${machine}`, httpHeaders: [], ...settings }],
    });
  }

  const cutOff = await world.lookUntil(name, (state) => signals(state).length === 2);
  expect(signals(cutOff)).toEqual([`${controlPlane} ${probeNotTrusted}`, `${worker} ${probeNotTrusted}`]);
  expect(cutOff.remediations).toBeUndefined();

  failing.delete(controlPlane);
  const restarting = await world.lookUntil(name, ({ remediations }) => remediations !== undefined);
  const message = `liveness probe httpGet :${port}/${worker} of Machine ${worker} fails: status 503`;
  expect(restarting.remediations).toMatchObject([{ machine: worker, signal: PROBE_FAILED, message, phase: 'Restarting' }]);
  const step = env().client.workflow.getHandle(restarting.steps.find(({ kind }) => kind === 'RestartMachine')?.id ?? '');
  await expect.poll(async () => JSON.stringify(await step.query(stepQuery)), { timeout: 60_000 }).toContain('liveness probes');

  failing.delete(worker);
  const cured = await until(name, ({ remediations = [] }) => remediations[0]?.endedAt !== undefined);
  expect(cured.remediations).toMatchObject([{ phase: 'Recovered', tried: [{ action: 'restart' }] }]);
  await world.lookUntil(name, ({ health }) => health === undefined);
});
