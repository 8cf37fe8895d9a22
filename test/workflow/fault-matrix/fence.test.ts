import { afterAll, beforeAll, expect, test } from 'vitest';
import type { ClusterState } from '../../../domain/state/cluster-state.ts';
import { note } from '../../e2e/harness/note.ts';
import { untilTrue } from '../../e2e/harness/until.ts';
import { clusterHandle, hasEnded, operationEnded, operationOf, sendTo } from '../cluster-fixture.ts';
import { applyDesired, simulatedDesired } from '../simulated-world.ts';
import { useTemporal } from '../temporal.ts';
import { startWriter, writingMachines } from '../writer.ts';
import { killIn, killKinds } from './faults.ts';
import { createMatrixWorld, type MatrixWorld } from './matrix-world.ts';
import { fencing, rows } from './rows.ts';
import { untilAnswered } from './until-answered.ts';

const { env } = useTemporal();
let world: MatrixWorld;

beforeAll(async () => {
  world = await createMatrixWorld(env());
});
afterAll(async () => world.remove());

const hook = 'pre-drain.delete.hook.machine.cluster.x-k8s.io/test';
const subjects = Object.entries(rows).flatMap(([subject, row]) => (row === fencing ? subject : []));

test.for(killKinds)(
  'a Pod moves and never runs twice if the worker is %s each activity of a fence',
  { timeout: 20 * 60_000 },
  async (kind) => {
    const name = kind.replace(' ', '-');
    const look = (done: (state: ClusterState) => boolean) => untilAnswered(world, name, done);
    const send = sendTo(clusterHandle(env(), name));
    await applyDesired(env(), simulatedDesired(name, 1, 2));
    const { uid } = (await look(operationEnded)).identity;
    const writer = await startWriter(world.simulator, uid);
    await world.worker.forget();
    await world.worker.arm(subjects.map((subject) => killIn(subject, kind, 20)));

    note(`${kind}: a host with a power command is cut off, and returns`);
    const first = await writer.untilRuns();
    // A hook holds the Machine's removal, which keeps the remediation away. That would be faster than the fence in simulated time.
    await send('annotate', { machine: first, set: { [hook]: 'tester' }, remove: [] });
    const held = await send('replace', { machine: first });
    await writer.setCutOff(first, true);
    await untilTrue('the cut', async () => (await writer.nodeOf(first))?.outOfService === true);
    const second = await writer.untilRuns(first);
    await writer.setCutOff(first, false);
    await writer.setPower(first, true);
    await untilTrue('the return', async () => (await writer.nodeOf(first))?.outOfService === false);
    await send('annotate', { machine: first, set: {}, remove: [hook] });
    await look(hasEnded(held.operationId));

    note(`${kind}: a host without a power command is cut off during its removal`);
    await writer.removePowerCommand(second);
    await writer.setCutOff(second, true);
    const { operationId } = await send('replace', { machine: second });
    const { notices } = await look((state) => state.notices?.some((notice) => notice.kind === 'NotFenced') === true);
    expect(notices).toContainEqual(
      expect.objectContaining({ kind: 'NotFenced', next: [expect.stringContaining(`slipway fence ${second} --host-is-off`)] }),
    );
    expect(writingMachines(await writer.read())).toEqual([second]);
    await writer.setPower(second, false);
    await send('vouch', { machine: second });
    expect(operationOf(await look(hasEnded(operationId)))).toMatchObject({ phase: 'Succeeded' });
    await writer.untilRuns(second);

    expect((await writer.read()).overlaps).toBeUndefined();
    expect(world.worker.pending()).toEqual([]);
    const proofs = (await world.records.readJournal(uid)).filter(({ action }) => action.startsWith('fence: '));
    expect(proofs).toContainEqual(expect.objectContaining({ subject: first, reason: 'Slipway has cut its power, and its host is off' }));
    expect(proofs).toContainEqual(expect.objectContaining({ subject: second, reason: 'tester has vouched that its host is off' }));
  },
);
