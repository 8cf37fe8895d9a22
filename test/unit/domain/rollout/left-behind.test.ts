import { expect, test } from 'vitest';
import { happen, settle, rest } from './support/happenings.ts';
import { controlPlane, newer, older, upgraded, wanted } from './support/desired-changes.ts';
import { worldOf, type World } from './support/world.ts';
import { scaled } from '../support/commands.ts';
import { poolOwner } from './support/rolling.ts';

/** A cluster whose upgrade is unfinished: the control plane's rollout is paused, and the upgrade's operation was superseded. */
function leftBehind(): World {
  const world = worldOf(wanted(1, [{ replicas: 1 }, { replicas: 1 }]));
  const paused = happen(world, { kind: 'pause', owner: controlPlane });
  const holdUps = [{ subject: controlPlane, role: 'control-plane' as const, reasons: ['its rollout is paused'], since: world.now }];
  return { ...paused, state: { ...paused.state, desired: upgraded(paused.state.desired), holdUps } };
}

function scale(world: World, replicas: number): World {
  return settle({ ...world, state: scaled(world.state, poolOwner, replicas, world.now) });
}

const operations = ({ state }: World): readonly string[] => state.operations.map(({ verb, phase }) => `${verb} ${phase}`);
const versions = ({ state }: World): readonly string[] => state.machines.map(({ version }) => version);

test('a scale succeeds with the old version while the upgrade waits for a paused control plane', () => {
  const grown = rest(scale(leftBehind(), 2));
  expect(operations(grown)).toEqual(['create Succeeded', 'scale Succeeded']);
  expect(versions(grown)).toEqual([older, older, older, older]);
});

test("resuming a control plane's rollout also upgrades the workers that wait for it, even during other operations", () => {
  const scaling = scale(leftBehind(), 2);
  const done = rest(settle(happen(scaling, { kind: 'unpause', owner: controlPlane })));
  expect(operations(done).toSorted()).toEqual(['apply Succeeded', 'create Succeeded', 'scale Succeeded']);
  expect(versions(done)).toEqual([newer, newer, newer, newer]);
});
