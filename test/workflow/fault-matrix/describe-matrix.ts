import { afterAll, beforeAll, describe, expect, inject, test } from 'vitest';
import { note } from '../../e2e/harness/note.ts';
import { useTemporal } from '../temporal.ts';
import { chooseFaults, livesOfAll, type OperationRuns } from './choose-faults.ts';
import { createMatrixWorld, type MatrixWorld } from './matrix-world.ts';
import { rowOf, runsBeside, subjectsOf } from './rows.ts';
import { runLife, runStruckLives } from './run-life.ts';
import type { Scenario } from './scenario.ts';

/** All scenarios share this seed, so that together they inject a fault into every activity. */
const seed = inject('faultMatrixSeed');
const lives = Array.from({ length: livesOfAll }, (_, life) => life);
const lifeTimeoutMs = 20 * 60_000;

/**
 * Defines the tests of one scenario: a run without faults that records which activities run, and then runs in which each of them
 * gets a fault.
 */
export function describeMatrix(scenario: Scenario): void {
  const { env } = useTemporal();
  let world: MatrixWorld;
  let operations: readonly OperationRuns[] = [];
  const prefix = scenario.name.replaceAll(' ', '-');

  beforeAll(async () => {
    world = await createMatrixWorld(env());
  });
  afterAll(async () => world.remove());

  describe(`fault matrix: ${scenario.name}`, () => {
    test('a scenario without faults runs the activities that the fault matrix lists for it', { timeout: lifeTimeoutMs }, async () => {
      ({ operations } = await runLife({ world, scenario, cluster: `${prefix}-plain`, faults: [], seed }));
      const ran = new Set(operations.flatMap((runs) => [...runs.keys()]));
      expect([...ran].filter((subject) => !runsBeside(subject)).toSorted()).toEqual(subjectsOf(scenario.name));
    });

    test.each(lives)(
      `the cluster keeps its invariants with a fault in every activity: run %i, seed ${seed}`,
      { timeout: lifeTimeoutMs },
      async (life) => {
        expect(operations, 'without the life before nobody knows what to strike').not.toEqual([]);
        const faults = chooseFaults({ scenario: scenario.name, operations, seed, life });
        note(`${scenario.name}, life ${life}, seed ${seed} (SLIPWAY_TEST_SEED repeats it): ${faults.flat().length} faults`);
        const lived = await runStruckLives({ world, scenario, cluster: `${prefix}-${life}`, faults, seed: `${seed}/${life}` });
        expect(lived.at(-1)?.missed).toEqual([]);
        // Every activity that ran must be listed in the fault matrix (rows.ts), including activities that run only after a fault.
        const subjects = new Set(lived.flatMap(({ operations: all }) => all.flatMap((runs) => [...runs.keys()])));
        expect([...subjects].filter((subject) => rowOf(subject) === undefined)).toEqual([]);
      },
    );
  });
}
