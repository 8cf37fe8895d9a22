import { draw } from '../../../simulator/rules/random.ts';
import { faultKinds, killIn, killKinds, type Fault } from './faults.ts';
import { rowOf, type ScenarioName } from './rows.ts';

/** Durations in milliseconds of the activities in one operation without faults, by activity or kubeadm stage. */
export type OperationRuns = ReadonlyMap<string, readonly number[]>;

/** Number of times that a scenario must run for every activity to get every kind of fault. */
export const livesOfAll = faultKinds.length;

/**
 * Chooses the faults to inject into each operation during one run (`life`) of a scenario. Each activity gets its faults in exactly one
 * scenario, and a different kind of fault in each run.
 */
export function chooseFaults(request: {
  readonly scenario: ScenarioName;
  readonly operations: readonly OperationRuns[];
  readonly seed: string;
  readonly life: number;
}): readonly (readonly Fault[])[] {
  const { scenario, operations, seed, life } = request;
  const subjects = [...new Set(operations.flatMap((runs) => [...runs.keys()]))].toSorted();
  const chosen = subjects.filter((subject) => homeOf(subject, `${seed}/${life}`) === scenario);
  const placed = chosen.map((subject) => {
    const where = operations.flatMap((runs, index) => (runs.has(subject) ? [index] : []));
    const operation = pick(where, draw(seed, `${subject}/${life}/operation`)) ?? 0;
    const row = rowOf(subject);
    const fault: Fault = {
      subject,
      kind: faultKinds[(Math.floor(draw(seed, subject) * livesOfAll) + life) % livesOfAll] ?? 'killed before',
      afterMs: momentIn(operations[operation]?.get(subject) ?? [], draw(seed, `${subject}/${life}/moment`)),
      late: draw(seed, `${subject}/${life}/late`) < 0.5,
      endless: row !== undefined && 'in' in row && row.endless === true,
    };
    return { operation, fault };
  });
  return operations.map((_, index) => placed.filter(({ operation }) => operation === index).map(({ fault }) => fault));
}

/** Chooses for each activity whether its worker is killed before, during or after it. The choice rotates with each run of the scenario. */
export function chooseKills(runs: OperationRuns, seed: string, life: number): readonly Fault[] {
  return [...runs].map(([subject, durations]) => {
    const kind = killKinds[(Math.floor(draw(seed, subject) * killKinds.length) + life) % killKinds.length] ?? 'killed before';
    return killIn(subject, kind, momentIn(durations, draw(seed, `${subject}/${life}/moment`)));
  });
}

/** Returns the delay in milliseconds after which to kill the Temporal worker: a fraction (`share`) of the activity's median duration. */
function momentIn(durations: readonly number[], share: number): number {
  return Math.round(share * (durations.toSorted((a, b) => a - b)[Math.floor(durations.length / 2)] ?? 0));
}

/** Returns the scenario in which an activity or kubeadm stage gets its fault. */
function homeOf(subject: string, seed: string): ScenarioName | undefined {
  const row = rowOf(subject);
  const homes = row !== undefined && 'in' in row ? row.in : [];
  return pick(homes, draw(seed, `${subject}/home`));
}

function pick<T>(items: readonly T[], chance: number): T | undefined {
  return items[Math.floor(chance * items.length)];
}
