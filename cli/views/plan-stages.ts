import type { ProjectedStep } from '../../domain/plan/project-step.ts';
import type { StepKind } from '../../domain/state/step.ts';
import { destroys, workOf } from '../../domain/steps/step-kinds.ts';

/** Steps that a plan shows as one entry: the same work on the Machines of an owner, or one step without a Machine. */
export type Task = readonly [ProjectedStep, ...ProjectedStep[]];

export function addsMachine(kind: StepKind): boolean {
  return workOf(kind).adds !== undefined;
}

/** Groups a plan's steps into stages that follow each other. The tasks of one stage overlap in time, and are sorted by their start. */
export function findStages(steps: readonly ProjectedStep[]): readonly (readonly Task[])[] {
  const spans = findTasks(steps).map((task) => {
    const rounds = mainSteps(task).map(({ round }) => round);
    return { task, first: Math.min(...rounds), last: Math.max(...rounds) };
  });
  const stages: Task[][] = [];
  let end = -Infinity;
  for (const { task, first, last } of spans.toSorted((a, b) => a.first - b.first)) {
    if (first > end) stages.push([]);
    stages.at(-1)?.push(task);
    end = Math.max(end, last);
  }
  return stages;
}

function findTasks(steps: readonly ProjectedStep[]): readonly Task[] {
  const related = Map.groupBy(steps, ({ kind, role, owner }, index) =>
    owner === undefined ? index : `${role}/${owner}/${addsMachine(kind) || destroys({ kind }, 'Machine') ? '' : kind}`,
  );
  return [...related.values()].flatMap(splitByVersion);
}

/** Makes one task for each version of an upgrade over several minor versions. */
function splitByVersion(steps: readonly ProjectedStep[]): readonly Task[] {
  const tasks: [ProjectedStep, ...ProjectedStep[]][] = [];
  for (const step of steps) {
    const task = tasks.at(-1);
    if (task === undefined || beginsNextVersion(task, step)) tasks.push([step]);
    else task.push(step);
  }
  return tasks;
}

function beginsNextVersion(task: Task, { to, machine }: ProjectedStep): boolean {
  // Without a surge, the next version begins with the removal of a Machine that the task has added.
  if (to === undefined) return task.some((step) => step.machine === machine);
  return versionOf(to) !== versionOf(task.find((step) => step.to !== undefined)?.to ?? to);
}

/** Returns the steps that decide a task's place in the plan and its pace. */
export function mainSteps(task: Task): readonly ProjectedStep[] {
  const main = task.filter(({ kind }) => workOf(kind).adds !== 'ahead');
  return main.length === 0 ? task : main;
}

/** Returns the distinct Kubernetes versions that steps leave or bring. */
export function versionsOf(steps: readonly ProjectedStep[], side: 'from' | 'to'): readonly string[] {
  return [...new Set(steps.flatMap((step) => step[side] ?? []).map(versionOf))];
}

function versionOf(template: string): string {
  return template.split('/')[0] ?? template;
}
