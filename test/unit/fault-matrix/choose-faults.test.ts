import { expect, test } from 'vitest';
import { chooseFaults, livesOfAll, type OperationRuns } from '../../workflow/fault-matrix/choose-faults.ts';
import { faultKinds } from '../../workflow/fault-matrix/faults.ts';
import { scenarioNames, subjectsOf } from '../../workflow/fault-matrix/rows.ts';

/** Fake activity timings from which the fault-injection tests choose their faults: two recorded operations for each scenario. */
const operations = new Map(
  scenarioNames.map((scenario) => {
    const runs: OperationRuns = new Map(subjectsOf(scenario).map((subject) => [subject, [4, 8, 12]]));
    return [scenario, [runs, runs]] as const;
  }),
);

const choose = (seed: string, life: number) =>
  scenarioNames.flatMap((scenario) => chooseFaults({ scenario, operations: operations.get(scenario) ?? [], seed, life }).flat());

const all = [...new Set(scenarioNames.flatMap(subjectsOf))].toSorted();

test('one fault-injection run gives every activity exactly one fault', () => {
  for (const life of [0, 1, 4]) {
    expect(
      choose('7', life)
        .map(({ subject }) => subject)
        .toSorted(),
    ).toEqual(all);
  }
});

test('a full series of fault-injection runs tries every kind of fault on every activity', () => {
  const lives = Array.from({ length: livesOfAll }, (_, life) => choose('7', life)).flat();
  const cells = lives.map(({ subject, kind }) => `${subject} ${kind}`).toSorted();
  expect(cells).toEqual(all.flatMap((subject) => faultKinds.map((kind) => `${subject} ${kind}`)).toSorted());
});

test('the fault matrix chooses the same faults for the same seed, and others for another seed', () => {
  expect(choose('7', 0)).toEqual(choose('7', 0));
  expect(choose('7', 0)).not.toEqual(choose('8', 0));
});

test("the fault matrix kills the worker during an activity within the activity's usual duration", () => {
  for (const { afterMs } of choose('7', 0)) expect(afterMs).toBeLessThanOrEqual(8);
});
