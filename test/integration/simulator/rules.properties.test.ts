import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { hasQuorum, isConnected, voters } from '../../../simulator/rules/members.ts';
import { settle } from '../../../simulator/rules/settle.ts';
import { isRefusal, runningCluster, type Drive } from './support/drive.ts';
import { howMany } from '../../how-many.ts';

/** A random event in a simulated cluster. `machine` chooses a Machine, modulo their number. */
const happening = fc.oneof(
  fc.record({ kind: fc.constant('wait' as const), milliseconds: fc.integer({ min: 1, max: 20_000 }) }),
  fc.record({ kind: fc.constant('power' as const), machine: fc.nat(), on: fc.boolean() }),
  fc.record({ kind: fc.constant('partition' as const), machine: fc.nat(), partitioned: fc.boolean() }),
  fc.record({ kind: fc.constant('remove' as const), machine: fc.nat(), via: fc.nat() }),
  fc.record({ kind: fc.constant('lead' as const), machine: fc.nat(), via: fc.nat() }),
  fc.record({ kind: fc.constant('join' as const), slow: fc.boolean() }),
  fc.record({ kind: fc.constant('delete' as const), machine: fc.nat() }),
);
type Happening = typeof happening extends fc.Arbitrary<infer T> ? T : never;

const history = fc.record({ voters: fc.constantFrom(1, 3, 5), happenings: fc.array(happening, { maxLength: 25 }) });

function happen(drive: Drive, event: Happening): unknown {
  const controlPlanes = drive.cluster.machines.filter(({ role }) => role === 'control-plane');
  const at = (index: number): string => controlPlanes[index % Math.max(1, controlPlanes.length)]?.name ?? 'none';
  switch (event.kind) {
    case 'wait':
      return drive.wait(event.milliseconds);
    case 'power':
      return drive.ask('control/setPower', { machine: at(event.machine), on: event.on });
    case 'partition':
      return drive.ask('control/setPartitioned', { machine: at(event.machine), partitioned: event.partitioned });
    case 'remove':
      return drive.ask('removeMember', { machine: at(event.via), memberId: drive.member(at(event.machine))?.id ?? 'none' });
    case 'lead':
      return drive.ask('moveLeader', { machine: at(event.via), memberId: drive.member(at(event.machine))?.id ?? 'none' });
    case 'join': {
      const name = `new-${drive.cluster.etcd.membersEver}-${drive.cluster.machines.length}`;
      drive.addMachine(name, 'control-plane');
      if (event.slow) drive.ask('control/setTimes', { machine: name, times: { etcd: 3000, catchUp: 8000 } });
      drive.startKubeadm(name, 'join-control-plane');
      drive.look(name, 'etcd');
      return drive.look(name, 'serve');
    }
    case 'delete':
      return drive.ask('deleteMachine', { machine: at(event.machine), uid: `uid-${at(event.machine)}` });
  }
}

test('the simulated etcd always has at most one learner and one leader, which is a connected voter with a majority', async () => {
  await fc.assert(
    fc.property(history, ({ voters: count, happenings }) => {
      const drive = runningCluster(count);
      for (const event of happenings) {
        happen(drive, event);
        const { etcd } = drive.cluster;
        expect(etcd.members.filter(({ learner }) => learner).length).toBeLessThanOrEqual(1);
        if (etcd.leader === undefined) continue;
        const leader = voters(drive.cluster).find(({ id }) => id === etcd.leader);
        expect(leader !== undefined && isConnected(drive.cluster, leader)).toBe(true);
        expect(hasQuorum(drive.cluster)).toBe(true);
      }
    }),
    { numRuns: howMany(30) },
  );
});

test('no membership change that the simulated etcd accepts loses its majority', async () => {
  let accepted = 0;
  await fc.assert(
    fc.property(history, ({ voters: count, happenings }) => {
      const drive = runningCluster(count);
      for (const event of happenings) {
        const before = drive.cluster.etcd.members.length;
        const answer = happen(drive, event);
        if (event.kind !== 'remove' || isRefusal(answer) || drive.cluster.etcd.members.length === before) continue;
        accepted += 1;
        expect(hasQuorum(drive.cluster)).toBe(true);
      }
    }),
    { numRuns: howMany(100) },
  );
  // The simulator must have accepted some changes, because otherwise the property would hold trivially.
  expect(accepted).toBeGreaterThan(0);
});

test("advancing the simulator's clock in one long step has the same result as several short steps", async () => {
  const shortSteps = fc.array(fc.integer({ min: 1, max: 30_000 }), { minLength: 1, maxLength: 8 });
  await fc.assert(
    fc.property(history, shortSteps, ({ voters: count, happenings }, steps) => {
      const drive = runningCluster(count, 1);
      for (const event of happenings) happen(drive, event);
      const atOnce = settle(drive.cluster, drive.now + steps.reduce((sum, step) => sum + step, 0));
      for (const step of steps) drive.wait(step);
      expect(drive.cluster).toEqual(atOnce);
    }),
    { numRuns: howMany(30) },
  );
});

test('a simulated cluster behaves the same after its state was saved as JSON and loaded', async () => {
  await fc.assert(
    fc.property(history, ({ voters: count, happenings }) => {
      const drive = runningCluster(count, 1);
      for (const event of happenings) happen(drive, event);
      const copy: typeof drive.cluster = JSON.parse(JSON.stringify(drive.cluster));
      expect(settle(copy, drive.now + 60_000)).toEqual(settle(drive.cluster, drive.now + 60_000));
    }),
    { numRuns: howMany(10) },
  );
});
