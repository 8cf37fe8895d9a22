import { describe, expect, test } from 'vitest';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import { wantedTemplates } from '../../../../domain/rollout/wanted-templates.ts';
import { rest } from './support/happenings.ts';
import { want, controlPlane, image, pool, upgraded, wanted, withControlPlane, withPools } from './support/desired-changes.ts';
import { worldOf, type World } from './support/world.ts';

/** A paused rollout delays no unrelated operation, and continues when the pause ends. */

const stands = ({ state }: World): readonly string[] => state.operations.map(({ verb, phase }) => `${verb} ${phase}`);
/** Returns the names of the Machines that have the current template. */
const updated = ({ state }: World): readonly string[] =>
  state.machines.filter(({ template }) => templates(state).includes(template)).map(({ name }) => name);
const templates = (state: ClusterState): readonly (string | undefined)[] =>
  [wantedTemplates(state).controlPlane, ...wantedTemplates(state).workers.values()].map(({ hash }) => hash);

describe.each([
  ['a pool', pool, withPools(image('b'), pool)],
  ['the control plane', controlPlane, withControlPlane(image('b'))],
  ['the control plane (with a pool waiting for its new version)', controlPlane, upgraded],
])('while the rollout of %s is paused', (_name, owner, change) => {
  const paused = rest(worldOf(wanted(3, [{ replicas: 3 }])), { kind: 'pause', owner }, want('', change));

  test("while a rollout is paused, a Machine's replacement gets the new template, but begins no upgrade", () => {
    expect(stands(paused)).toEqual(['create Succeeded', 'apply Running']);
    const index = paused.state.machines.findIndex((machine) => machine.owner === owner);
    const replaced = rest(paused, { kind: 'replace', pick: index });
    expect(stands(replaced)).toEqual(['create Succeeded', 'apply Running', 'replace Succeeded']);
    expect(replaced.state.machines).toHaveLength(6);
    expect(updated(replaced).filter((name) => !paused.state.machines.some((before) => before.name === name))).toHaveLength(
      change === upgraded ? 0 : 1,
    );
    expect(replaced.state.holdUps).toMatchObject([{ subject: owner, reasons: ['its rollout is paused by ada@laptop'] }]);
  });

  test('when a paused rollout is resumed, its operation rolls the new template out to all Machines', () => {
    const replaced = rest(rest(paused, { kind: 'replace', pick: 0 }), { kind: 'unpause', owner });
    expect(stands(replaced)).toEqual(['create Succeeded', 'apply Succeeded', 'replace Succeeded']);
    expect(updated(replaced)).toHaveLength(6);
    expect(replaced.state.holdUps).toBeUndefined();
    expect(replaced.state.previous).toBeUndefined();
  });
});
