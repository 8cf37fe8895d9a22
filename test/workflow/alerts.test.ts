import { expect, test } from 'vitest';
import type { RemediationRule } from '../../api/remediation.ts';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import { operationEnded, untilState } from './cluster-fixture.ts';
import { createSimulatedWorld, simulatedDesired } from './simulated-world.ts';
import { useTemporal } from './temporal.ts';
import { anyAnswer } from './simulator-calls.ts';

const { env } = useTemporal();
const repaired =
  (count: number) =>
  ({ remediations = [] }: ClusterState) =>
    remediations.filter(({ endedAt }) => endedAt !== undefined).length === count;

test("a confirmed alert restarts its Machine, and the repair continues when Slipway's own cordon resolves the alert", async () => {
  const name = 'sim-alerts';
  const world = await createSimulatedWorld(env(), 50);
  await world.withWorkers(async () => {
    // Only alerts begin repairs in this cluster. The worker's own health checks confirm them.
    const rules = ['MachineStopped', 'Ready=Unknown', 'Ready=False'].map((signal): RemediationRule => ({
      signal,
      rung: 'ignore',
      afterSeconds: 0,
    }));
    await world.apply({ ...simulatedDesired(name, 1, 2), remediation: { rules } });
    const { identity, machines } = await untilState(env(), name, operationEnded);
    const { uid: cluster } = identity;
    const [silent = '', broken = ''] = machines.filter(({ role }) => role === 'worker').map((machine) => machine.name);
    const send = (status: 'firing' | 'resolved', node: string, startsAt: number) =>
      world.takeAlerts([
        {
          status,
          labels: { alertname: 'KubeNodeNotReady', node },
          annotations: { summary: 'Node is not ready.' },
          startsAt,
          fingerprint: node,
        },
      ]);

    await send('firing', silent, Date.now() - 1000);
    await untilState(env(), name, ({ alerts = [] }) => alerts.length === 1);
    await send('resolved', silent, Date.now());
    const ready = await untilState(env(), name, ({ alerts = [] }) => alerts.length === 0);
    expect(ready).not.toHaveProperty('remediations');

    await world.client.call('control/stopKubelet', { cluster, machine: silent }, anyAnswer());
    await send('firing', silent, Date.now());
    await world.lookUntil(name, ({ health }) => health?.nodes?.some(({ machine }) => machine === silent) === true);
    const restarted = await untilState(env(), name, repaired(1));
    expect(restarted.remediations).toMatchObject([
      {
        machine: silent,
        signal: 'alert/KubeNodeNotReady',
        message: 'alert KubeNodeNotReady: Node is not ready.',
        tried: [{ rung: 'restart' }],
        phase: 'Recovered',
      },
    ]);

    const fail = (operation: string) =>
      world.client.call(
        'control/addFault',
        { cluster, id: operation, operation, machine: broken, effect: { kind: 'fail', message: 'it does not come up' }, times: 'always' },
        anyAnswer(),
      );
    await fail('restartMachine');
    await fail('deleteMachine');
    await world.client.call('control/setPower', { cluster, machine: broken, on: false }, anyAnswer());
    const since = Date.now();
    await send('firing', broken, since);
    await world.lookUntil(name, ({ health }) => health?.lost.some((machine) => machine.name === broken) === true);
    await untilState(env(), name, ({ machines: now }) => now.some((machine) => machine.name === broken && machine.deletion !== undefined));
    await send('resolved', broken, since);
    const resolved = await untilState(env(), name, ({ alerts = [] }) => alerts.every(({ machine }) => machine !== broken));
    expect(resolved.machines.map((machine) => machine.name)).toContain(broken);
    await world.client.call('control/clearFaults', { cluster }, anyAnswer());
    const replaced = await untilState(env(), name, (state) => repaired(2)(state) && operationEnded(state));
    expect(replaced.remediations?.[1]).toMatchObject({
      machine: broken,
      tried: [{ rung: 'restart', notHelped: expect.stringContaining('it does not come up') }, { rung: 'reprovision' }],
      phase: 'Replaced',
    });
    expect(replaced.machines.map((machine) => machine.name)).not.toContain(broken);
    expect(replaced.machines).toHaveLength(3);
  });
});
