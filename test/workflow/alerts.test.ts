import { expect, test } from 'vitest';
import type { RemediationRule } from '../../api/remediation.ts';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import { operationEnded } from './cluster-fixture.ts';
import { simulatedDesired } from './simulated-world.ts';
import { useClusters } from './use-clusters.ts';

const { startSimulation, until } = useClusters();
const repaired =
  (count: number) =>
  ({ remediations = [] }: ClusterState) =>
    remediations.filter(({ endedAt }) => endedAt !== undefined).length === count;

test("a confirmed alert restarts its Machine, and the remediation continues even if Slipway's own cordon resolves the alert", async () => {
  const name = 'sim-alerts';
  await using world = await startSimulation(50);
  // These rules ignore Slipway's own health checks, so that only alerts start remediations. The checks still confirm each alert.
  const rules = ['MachineStopped', 'Ready=Unknown', 'Ready=False'].map((signal): RemediationRule => ({
    signal,
    action: 'ignore',
    afterSeconds: 0,
  }));
  const { identity, machines } = await world.create({ ...simulatedDesired(name, 1, 2), remediation: { rules } });
  const { uid: cluster } = identity;
  const [silent = '', broken = ''] = machines.filter(({ role }) => role === 'worker').map((machine) => machine.name);
  const alert = (status: 'firing' | 'resolved', node: string, startsAt: number) =>
    world.takeAlerts([
      {
        status,
        labels: { alertname: 'KubeNodeNotReady', node },
        annotations: { summary: 'Node is not ready.' },
        startsAt,
        fingerprint: node,
      },
    ]);

  await alert('firing', silent, Date.now() - 1000);
  await until(name, ({ alerts = [] }) => alerts.length === 1);
  await alert('resolved', silent, Date.now());
  const ready = await until(name, ({ alerts = [] }) => alerts.length === 0);
  expect(ready).not.toHaveProperty('remediations');

  await world.call('control/stopKubelet', { cluster, machine: silent });
  await alert('firing', silent, Date.now());
  // Waits for the remediation and not for the unhealthy Node, because the restart can cure that between two polls.
  await world.lookUntil(name, ({ remediations }) => remediations !== undefined);
  const restarted = await until(name, repaired(1));
  expect(restarted.remediations).toMatchObject([
    {
      machine: silent,
      signal: 'alert/KubeNodeNotReady',
      message: 'alert KubeNodeNotReady: Node is not ready.',
      tried: [{ action: 'restart' }],
      phase: 'Recovered',
    },
  ]);

  await world.fail(cluster, 'restartMachine', 'it does not come up', broken);
  await world.fail(cluster, 'deleteMachine', 'it does not come up', broken);
  await world.power(cluster, broken, false);
  const since = Date.now();
  await alert('firing', broken, since);
  await world.lookUntil(name, ({ health }) => health?.lost.some((machine) => machine.name === broken) === true);
  await until(name, ({ machines: now }) => now.some((machine) => machine.name === broken && machine.deletion !== undefined));
  await alert('resolved', broken, since);
  const resolved = await until(name, ({ alerts = [] }) => alerts.every(({ machine }) => machine !== broken));
  expect(resolved.machines.map((machine) => machine.name)).toContain(broken);
  await world.heal(cluster);
  const replaced = await until(name, (state) => repaired(2)(state) && operationEnded(state));
  expect(replaced.remediations?.[1]).toMatchObject({
    machine: broken,
    tried: [{ action: 'restart', notHelped: expect.stringContaining('it does not come up') }, { action: 'reprovision' }],
    phase: 'Replaced',
  });
  expect(replaced.machines.map((machine) => machine.name)).not.toContain(broken);
  expect(replaced.machines).toHaveLength(3);
});
