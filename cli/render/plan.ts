import { describeDefinitions, describeReleaseData, describeReleaseWarnings } from '../../domain/helm/release-preview.ts';
import { stepWarnings, type ClusterPlan, countLostMachines } from '../../domain/plan/cluster-plan.ts';
import { reportsGivenUpData } from '../../domain/holds/data.ts';
import { describeClaims } from '../../domain/state/machine-data.ts';
import { allStepKinds, destroys, stepKinds } from '../../domain/steps/step-kinds.ts';
import { describeMinor, minorsBetween, readVersion } from '../../domain/version/minors.ts';
import type { DataLossFlags } from '../flags.ts';
import { planWidth, type PlanOutputFlags } from '../output.ts';
import type { Colors } from '../terminal.ts';
import { versionsOf } from '../views/plan-stages.ts';
import { asTyped } from './next.ts';
import { listSteps, summarizeSteps } from './plan-steps.ts';
import { counted, nameSome, paintLines } from './text.ts';
import { wrap, type Paragraph } from './wrap.ts';
import { isStranded } from '../../domain/state/stranded-data.ts';

export type ShownPlanFlags = PlanOutputFlags & DataLossFlags;

/** Formats a plan: losses, warnings and waits, then the changed fields, then the steps. Only -o wide lists each step. */
export function renderPlan(
  plan: ClusterPlan,
  colors: Colors,
  flags: ShownPlanFlags & { readonly changesInventory?: boolean; readonly hash?: string | undefined } = {},
): string {
  const width = planWidth(flags);
  const changes = plan.changes.map((text) => ({ lead: '  ~ ', text }));
  const [totals, { hash = plan.order?.hash }] = [countSteps(plan), flags];
  const footer: readonly Paragraph[] = [
    ...(totals.length === 0 ? [] : [{ lead: '  ', text: `In all: ${totals.join(', ')}` }]),
    ...(plan.podTraffic === undefined ? [] : [{ lead: '  ', text: `Pod traffic: ${plan.podTraffic}` }]),
    ...(plan.paidFor === undefined ? [] : [{ lead: '  ', text: `You will pay for: ${plan.paidFor}` }]),
    ...(hash === undefined ? [] : [{ lead: '  ', text: `plan ${hash}`, style: 'dim' } as const]),
  ];
  const blocks = [
    wrap([...describeRisks(plan, flags), ...describeWaits(plan, flags)], width),
    wrap(changes, width),
    flags.output === 'wide' ? listSteps(plan.steps) : wrap(summarizeSteps(plan.steps), width),
    wrap(footer, width),
  ];
  const body = blocks.flatMap((lines) => (lines.length === 0 ? [] : [[], ...lines])).slice(1);
  return paintLines(
    [
      ...wrap([{ lead: '', text: `Cluster/${plan.cluster}${headline(plan, flags.changesInventory === true)}`, style: 'bold' }], width),
      ...body,
    ],
    colors,
  );
}

/** Formats sentences that belong to a plan, in its width. */
export function renderPlanNotes(notes: readonly Paragraph[], colors: Colors, flags: PlanOutputFlags): string {
  return paintLines(wrap(notes, planWidth(flags)), colors);
}

/** Formats what an apply changes beside its clusters. A line that begins with "slipway" is a command. */
export function renderInventoryChanges(changes: readonly string[], colors: Colors, flags: PlanOutputFlags): string {
  const notes = changes.map((text): Paragraph =>
    text.startsWith('slipway ') ? { lead: '    ', text: asTyped(text), isCommand: true } : { lead: '', text },
  );
  return renderPlanNotes(notes, colors, flags);
}

function headline({ action, reasons, steps, waiting, drift = [] }: ClusterPlan, changesInventory: boolean): string {
  const count = counted(steps.length, 'step');
  switch (action) {
    case 'create':
      return ` would be created in ${count}:`;
    case 'change':
      if (steps.length > 0) return ` would change in ${count}:`;
      return waiting.length > 0 ? ' would change, and wait:' : ' would change only in its stored specification:';
    case 'resume':
      return ` would continue (${reasons.join('; ')}) in ${count}:`;
    case 'attach':
      return `: ${reasons.join('; ')}`;
    case 'unchanged':
      if (drift.length > 0) return ' has an unchanged specification, but parts of it are missing:';
      return changesInventory ? ' has an unchanged specification, but the inventory would change:' : ' is up to date: nothing to do';
    case 'refuse':
      return ` would be refused:\n  ${reasons.join('\n  ')}`;
  }
}

/** Counts the subjects of the steps that cost or lose something. */
export function countSteps({ steps }: ClusterPlan): readonly string[] {
  return allStepKinds.flatMap((wanted) => {
    const { total } = stepKinds[wanted].shown;
    const { size } = new Set(steps.filter(({ kind }) => kind === wanted).map(({ machine, release }) => machine ?? release));
    return total === undefined || size === 0 ? [] : [`${counted(size, total[0])} ${total[1]}`];
  });
}

const loss = (text: string): Paragraph => ({ lead: '  ! ', text, style: 'red' });
export const warning = (text: string): Paragraph => ({ lead: '  ! ', text, style: 'yellow' });
const wait = (text: string): Paragraph => ({ lead: '  ○ ', text, style: 'yellow' });

/** Returns what a plan loses, and then what it warns of. */
export function describeRisks(plan: ClusterPlan, flags: DataLossFlags): readonly Paragraph[] {
  const { steps } = plan;
  return [
    ...steps.flatMap(({ machine, reasons }) => reasons.filter(reportsGivenUpData).map((reason) => loss(`${machine}: ${reason}`))),
    ...describeData(plan, flags),
    ...steps.flatMap(({ kind, release }) => (destroys({ kind }, 'Helm release') ? loss(`Helm release ${release} is uninstalled`) : [])),
    ...describeReleases(plan, flags),
    ...describeShrinking(plan),
    ...describeNoReturn(plan),
    ...Object.values(stepWarnings).flatMap((text) => {
      const machines = new Set(steps.flatMap(({ machine = [], reasons }) => (reasons.includes(text) ? machine : [])));
      return machines.size === 0 ? [] : warning(`${[...machines].join(', ')}: ${text}`);
    }),
  ];
}

/** Names every claim, because --allow-data-loss gives up the claims that the user has seen. */
function describeData({ data = [] }: ClusterPlan, { allowDataLoss }: DataLossFlags): readonly Paragraph[] {
  const lines = data.map(({ machine, claims, gone }) => {
    const named = `the data of ${describeClaims(claims, claims.length)}`;
    return allowDataLoss ? loss(`${machine} is deleted with ${named}`) : warning(`${machine} ${gone ? 'is gone with' : 'holds'} ${named}`);
  });
  const strands = data.flatMap(({ claims }) => claims).map(isStranded);
  const stays = strands.includes(true)
    ? [{ lead: '    ', text: 'A volume that no Node reaches is not deleted, but its Pod stays Pending.' }]
    : [];
  if (lines.length === 0 || allowDataLoss) return [...lines, ...stays];
  const agreement = strands.includes(false) ? 'To give this data up and start with empty volumes' : 'To go on anyway';
  return [
    ...lines,
    ...(data.every(({ gone }) => gone) ? [] : [{ lead: '    ', text: "A Machine's removal waits until its data is moved or deleted." }]),
    ...stays,
    { lead: '    ', text: `${agreement}: --allow-data-loss` },
  ];
}

function describeReleases({ action, releases = [] }: ClusterPlan, { allowDataLoss }: DataLossFlags): readonly Paragraph[] {
  const data = releases.flatMap((release) => describeReleaseData(release, allowDataLoss === true));
  return [
    ...data.map(allowDataLoss ? loss : warning),
    ...(data.length === 0 || allowDataLoss ? [] : [{ lead: '    ', text: 'To delete what a release leaves behind: --allow-data-loss' }]),
    ...releases.flatMap(describeReleaseWarnings).map(warning),
    // In a new cluster, a definition changes nothing that runs.
    ...(action === 'create' ? [] : releases.flatMap(describeDefinitions).map(warning)),
  ];
}

function describeShrinking({ steps }: ClusterPlan): readonly Paragraph[] {
  const shrinking = [...Map.groupBy(steps, ({ role, owner }) => `${role}/${owner}`).values()].flatMap((own) => {
    const lost = countLostMachines(own);
    return lost > 0 ? [{ owner: own[0]?.owner, lost }] : [];
  });
  return [...Map.groupBy(shrinking, ({ lost }) => lost)].map(([lost, same]) =>
    loss(`${same.map(({ owner }) => owner).join(', ')} ${same.length === 1 ? 'shrinks' : 'each shrink'} by ${counted(lost, 'Machine')}`),
  );
}

/** Warns if control planes are replaced by those of a newer minor version. For an upgrade in place, the planner marks the step. */
function describeNoReturn({ steps }: ClusterPlan): readonly Paragraph[] {
  const own = steps.filter(({ role, kind }) => role === 'control-plane' && stepKinds[kind].onMachine !== 'upgrade');
  const brought = versionsOf(own, 'to').map(readVersion);
  const left = versionsOf(own, 'from')
    .map(readVersion)
    .filter((from) => brought.some((to) => minorsBetween(from, to) > 0));
  return [...new Set(left.map(describeMinor))].map((minor) =>
    warning(`point of no return: the removal of the last control plane of ${minor}`),
  );
}

/** Returns drift, which waits for the user, and everything that will hold the steps. Subjects with the same reasons share a line. */
function describeWaits(
  { drift = [], waiting, waits = [], gates = [], holds = [] }: ClusterPlan,
  { output }: PlanOutputFlags,
): readonly Paragraph[] {
  const merge = <Item extends ClusterPlan['waiting'][number]>(items: readonly Item[]) =>
    [...Map.groupBy(items, ({ reasons }) => reasons.join('; '))].map(([why, same]) => {
      const subjects = same.map(({ subject }) => subject);
      return { who: nameSome(subjects, output === 'wide' ? Infinity : undefined), verb: same.length === 1 ? 'waits' : 'wait', why, same };
    });
  return [
    ...merge(drift).flatMap(({ who, why, same }) => [
      warning(`${who}: ${why}`),
      ...[...new Set(same.flatMap(({ next }) => next))].map((command): Paragraph => ({
        lead: '      ',
        text: asTyped(command),
        isCommand: true,
      })),
    ]),
    ...merge(waits).map(({ who, verb, why }): Paragraph => ({ ...wait(`${who} first ${verb}: ${why}`), style: 'dim' })),
    ...[...gates, ...holds].map(wait),
    ...merge(waiting).map(({ who, verb, why }) => wait(`${who} ${verb}: ${why}`)),
  ];
}
