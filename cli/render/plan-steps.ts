import { stepWarnings } from '../../domain/plan/cluster-plan.ts';
import { reportsGivenUpData } from '../../domain/holds/data.ts';
import type { ProjectedStep } from '../../domain/plan/project-step.ts';
import { describeMembership } from '../../domain/quorum/membership.ts';
import { destroys, stepKinds } from '../../domain/steps/step-kinds.ts';
import { findStages, mainSteps, versionsOf, type Task, addsMachine } from '../views/plan-stages.ts';
import { counted, nameSome, segment, type Line } from './text.ts';
import { renderTree, type TreeNode } from './tree.ts';
import type { Paragraph } from './wrap.ts';

const styles = { '+': 'green', '~': 'yellow', '-': 'red' } as const;

const warnings: ReadonlySet<string> = new Set(Object.values(stepWarnings));

/** Summarizes steps as numbered stages. Pools that do the same in one stage share an entry. */
export function summarizeSteps(steps: readonly ProjectedStep[]): readonly Paragraph[] {
  const stages = findStages(steps);
  return stages.flatMap((tasks, index) => {
    const number = stages.length === 1 ? '  ' : `  ${String(index + 1).padStart(String(stages.length).length)}. `;
    const alike = Map.groupBy(tasks, (task, place) => (task[0].role === 'worker' ? JSON.stringify(measureTask(task)) : place));
    return [...alike.values()]
      .flatMap((same) => (same[0] === undefined ? [] : describeTask(same[0], same.flat())))
      .map((paragraph, line) => ({ ...paragraph, lead: `${line === 0 ? number : ' '.repeat(number.length)}${paragraph.lead}` }));
  });
}

function measureTask(task: Task) {
  const main = mainSteps(task);
  return {
    kinds: [...new Set(main.map(({ kind }) => kind))],
    added: machinesOf(task.filter(({ kind }) => addsMachine(kind))).length,
    existing: machinesOf(task.filter(({ kind }) => !addsMachine(kind))).length,
    atOnce: Math.max(...[...Map.groupBy(main, ({ round }) => round).values()].map(({ length }) => length)),
    from: versionsOf(task, 'from'),
    to: versionsOf(task, 'to'),
  };
}

/** Describes a task. `steps` has its steps and those of the pools that do the same. */
function describeTask(task: Task, steps: readonly ProjectedStep[]): readonly Paragraph[] {
  const [{ kind, owner, release }] = task;
  const { mark, plan: verb } = stepKinds[kind].shown;
  const style = styles[mark];
  if (owner === undefined) {
    return [{ lead: `${mark} `, text: release === undefined ? verb : `${release}: ${verb}`, style }, ...describeReasons(task, '    ')];
  }
  const owners = [...new Set(steps.flatMap((step) => step.owner ?? []))];
  const subject = owners.length === 1 ? owner : `each of ${owners.length} pools`;
  const parts = [...new Set(mainSteps(task).map((step) => addsMachine(step.kind)))].map((isNew) =>
    steps.filter((step) => addsMachine(step.kind) === isNew),
  );
  const heading = parts.length > 1 ? ({ lead: '± ', style: 'yellow' } as const) : { lead: `${mark} `, style };
  return [
    { ...heading, text: `${subject}: ${describeWork(task)}` },
    ...(owners.length === 1 ? [] : [{ lead: '    ', text: nameSome(owners) }]),
    ...parts.flatMap(describePart),
    ...describeQuorum(task),
  ];
}

function describeWork(task: Task): string {
  const { kinds, added, existing, atOnce, from, to } = measureTask(task);
  const count = Math.max(added, existing);
  const amounts = [
    ...(added === 0 ? [] : [`add ${counted(added, 'Machine')}`]),
    ...(existing === 0
      ? []
      : [`${kinds.some((kind) => destroys({ kind }, 'Machine')) ? 'remove' : 'change'} ${counted(existing, 'Machine')}`]),
  ];
  const pace = atOnce === 1 ? 'one at a time' : `up to ${Math.min(atOnce, count)} at a time`;
  const versions = [...new Set([from.join(', '), to.join(', ')])].filter((text) => text !== '');
  const work = added === existing ? `replace ${counted(count, 'Machine')}` : amounts.join(' and ');
  return `${work}${count === 1 ? '' : `, ${pace}`}${versions.length === 0 ? '' : ` (${versions.join(' → ')})`}`;
}

/** Describes either the steps that add a task's Machines, or those that change or remove its existing ones. */
function describePart(steps: readonly ProjectedStep[]): readonly Paragraph[] {
  const kinds = [...new Set(steps.map(({ kind }) => kind))];
  const [first] = kinds;
  if (first === undefined) return [];
  const verbs = kinds.map((kind) => stepKinds[kind].shown.short ?? stepKinds[kind].shown.plan).join(', ');
  const hosts = steps.flatMap(({ host }) => host ?? []);
  const text = addsMachine(first)
    ? `${verbs}${hosts.length === 0 ? '' : `: on ${nameSome(hosts, 10)}`}`
    : `${verbs}: ${nameSome(machinesOf(steps))}`;
  return [{ lead: `    ${stepKinds[first].shown.mark} `, text }, ...describeReasons(steps, '      ')];
}

/** Gives each reason once, and names its Machines unless it holds for all. Leaves out the losses and warnings above. */
function describeReasons(steps: readonly ProjectedStep[], lead: string): readonly Paragraph[] {
  const given = steps
    .filter(({ kind }) => stepKinds[kind].shown.isRoutine !== true)
    .flatMap((step) =>
      step.reasons.filter((reason) => !warnings.has(reason) && !reportsGivenUpData(reason)).map((reason) => ({ ...step, reason })),
    );
  const { length: all } = machinesOf(steps);
  // The reasons of single etcd members are details of the quorum, which has its own line.
  const onlyShared = steps.every(({ quorum }) => quorum !== undefined);
  const reasons = [...Map.groupBy(given, ({ reason }) => reason)]
    .map(([reason, own]) => ({ reason, machines: machinesOf(own) }))
    .filter(({ machines }) => !onlyShared || machines.length === all)
    .toSorted((a, b) => b.machines.length - a.machines.length);
  return [...Map.groupBy(reasons, ({ machines }) => machines.join()).values()].map((same) => {
    const machines = same[0]?.machines ?? [];
    const subject = machines.length === all ? '' : `${nameSome(machines, 1)}: `;
    return { lead, text: `${subject}${same.map(({ reason }) => reason).join('; ')}`, style: 'dim' };
  });
}

/** Describes etcd's membership after a task, and the weakest one on the way if that tolerates fewer failures. */
function describeQuorum(task: Task): readonly Paragraph[] {
  const memberships = task.flatMap(({ quorum }) => quorum?.after ?? []);
  const [last, weakest] = [memberships.at(-1), memberships.toSorted((a, b) => a.tolerance - b.tolerance)[0]];
  if (last === undefined || weakest === undefined) return [];
  const isNew = task.some(({ quorum }) => quorum?.before.voters === 0);
  return [
    ...(weakest.tolerance < last.tolerance && !isNew ? [{ lead: '    ', text: `etcd on the way: ${describeMembership(weakest)}` }] : []),
    { lead: '    ', text: `etcd afterwards: ${describeMembership(last)}` },
  ];
}

function machinesOf(steps: readonly ProjectedStep[]): readonly string[] {
  return [...new Set(steps.flatMap(({ machine }) => machine ?? []))];
}

/** Returns a table with a row for each step. */
export function listSteps(steps: readonly ProjectedStep[]): readonly Line[] {
  return renderTree(steps.map(stepRow)).map((line) => [segment('  '), ...line]);
}

function stepRow(step: ProjectedStep): TreeNode {
  const { mark, plan: verb } = stepKinds[step.kind].shown;
  const { quorum } = step;
  return {
    cells: [
      segment(`${mark} ${step.machine ?? step.release ?? 'cluster'}`, styles[mark]),
      segment(step.host === undefined ? verb : `${verb} on ${step.host}`),
      segment(quorum === undefined ? '' : describeChange(quorum)),
      segment(step.reasons.join('; '), 'dim'),
    ],
    children: [],
  };
}

/** Formats etcd's membership before and after a planned step; only the membership after it if the step creates the first member. */
function describeChange({ before, after }: NonNullable<ProjectedStep['quorum']>): string {
  return before.voters === 0 ? describeMembership(after) : `${describeMembership(before)} → ${describeMembership(after)}`;
}
