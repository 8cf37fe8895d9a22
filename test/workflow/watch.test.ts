import { expect, test } from 'vitest';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import { simulatedDesired } from './simulated-world.ts';
import { useClusters } from './use-clusters.ts';

const { startSimulation, send, until, handleOf } = useClusters();
const name = 'watched';
const kinds = (state: ClusterState) => (state.notices ?? []).map(({ kind, subject }) => `${kind} ${subject}`);

test('periodic health checks find a lost Machine and a lost etcd quorum in an idle cluster, and report each once', async () => {
  await using world = await startSimulation(50);
  // Automatic remediation is off, so that the faults last until they are reported.
  const { identity, machines } = await world.create({ ...simulatedDesired(name, 3, 0), remediation: { off: true } });
  const controlPlanes = machines.filter(({ role }) => role === 'control-plane').map((machine) => machine.name);
  const [first = '', second = ''] = controlPlanes;
  const look = () => world.watch.look(AbortSignal.timeout(60_000));
  const historyLength = async () => (await handleOf(name).describe()).historyLength;

  await look();
  const rested = await untilAtRest(historyLength);
  await look();
  await look();
  expect(await historyLength()).toBe(rested);

  await world.power(identity.uid, first, false);
  expect(kinds(await world.lookUntil(name, ({ notices = [] }) => notices.length > 0))).toEqual([`MachineLost ${first}`]);
  const lost = await world.lookUntil(name, ({ health }) => health?.quorumLost === undefined);
  expect(lost.health).toMatchObject({ lost: [{ name: first, state: 'stopped' }] });

  await world.power(identity.uid, second, false);
  const without = await world.lookUntil(name, ({ health }) => health?.quorumLost !== undefined);
  expect(kinds(await until(name, ({ notices = [] }) => notices.length === 3)).toSorted()).toEqual(
    [`MachineLost ${first}`, `MachineLost ${second}`, `QuorumLost ${name}-control-plane`].toSorted(),
  );
  expect(without.health?.lost).toHaveLength(2);

  await world.power(identity.uid, first, true);
  await world.power(identity.uid, second, true);
  const again = await world.lookUntil(name, ({ health }) => health === undefined);
  expect(kinds(await until(name, ({ notices = [] }) => notices.length === 0))).toEqual([]);
  expect(again.phase).toBe('Provisioned');

  // Two Machines fail at the same moment, and each gets a report of its own.
  await Promise.all([first, second].map((machine) => world.power(identity.uid, machine, false)));
  await world.lookUntil(name, ({ health }) => health?.lost.length === 2);
  const told = await until(name, ({ notices = [] }) => notices.length === 3 && notices.every(({ delivery }) => delivery !== 'underWay'));
  expect(
    kinds(told)
      .filter((kind) => kind.startsWith('MachineLost'))
      .toSorted(),
  ).toEqual([`MachineLost ${first}`, `MachineLost ${second}`].toSorted());
  await send(name, 'delete', { prepared: [] });
});

/**
 * Waits until no more history events are recorded.
 * @returns the final length of the history
 */
async function untilAtRest(length: () => Promise<number>): Promise<number> {
  for (let before = await length(); ;) {
    await new Promise((resolve) => setTimeout(resolve, 1000));
    const now = await length();
    if (now === before) return now;
    before = now;
  }
}
