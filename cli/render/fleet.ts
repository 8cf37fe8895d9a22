import type { DesiredFleet, Wave } from '../../api/fleet.ts';
import type { FleetView } from '../../domain/fleet/view-fleet.ts';
import { hasChanges, type ClusterPlan } from '../../domain/plan/cluster-plan.ts';
import type { Colors } from '../terminal.ts';
import { formatAge, formatTime } from './age.ts';
import { countSteps, describeRisks, renderPlan, renderPlanNotes, type ShownPlanFlags } from './plan.ts';
import { renderColumns } from './table.ts';
import { counted, indent, nameSome } from './text.ts';
import type { Paragraph } from './wrap.ts';

type ShownPlan = DesiredFleet & { readonly plans: readonly ClusterPlan[]; readonly hash: string | null };

/** Formats the plan of a fleet: losses and warnings, then a summary of each cluster, by wave. -o wide shows each cluster's plan instead. */
export function renderFleetPlan({ name, waves, plans, hash }: ShownPlan, colors: Colors, flags: ShownPlanFlags = {}): string {
  const byName = new Map(plans.map((plan) => [plan.cluster, plan]));
  const wide = flags.output === 'wide';
  const render = (...paragraphs: readonly Paragraph[]): string => renderPlanNotes(paragraphs, colors, flags);
  const changed = `would change ${plans.filter(hasChanges).length} of ${counted(plans.length, 'cluster')}:`;
  const outcome = plans.some(({ action }) => action === 'refuse')
    ? 'would be refused:'
    : hash === null
      ? 'is up to date: nothing to do'
      : changed;
  return [
    render({ lead: '', text: `Fleet/${name} ${outcome}`, style: 'bold' }, ...(wide ? [] : mergeRisks(plans, flags))),
    ...waves.flatMap((wave) => [
      render({ lead: '  ', text: describeWave(wave) }),
      ...wave.clusters
        .flatMap((cluster) => byName.get(cluster) ?? [])
        .map((plan) => (wide ? indent(renderPlan(plan, colors, flags), 4) : render(...summarize(plan, flags)))),
    ]),
    ...(hash === null ? [] : [colors.dim(`  plan ${hash}`)]),
  ].join('\n');
}

/** Returns the losses and warnings of all clusters, and each only once. */
function mergeRisks(plans: readonly ClusterPlan[], flags: ShownPlanFlags): readonly Paragraph[] {
  const risks = plans.flatMap((plan) => describeRisks(plan, flags).map((risk) => ({ ...risk, cluster: plan.cluster })));
  return [...Map.groupBy(risks, ({ text }) => text)].flatMap(([text, same]) => {
    const clusters = same.map(({ cluster }) => cluster);
    return same[0] === undefined ? [] : { ...same[0], text: `${nameSome(clusters)}: ${text}` };
  });
}

function describeWave({ name, maxConcurrency, soakMs, approval }: Wave): string {
  const parts = [
    ...(approval ? ['after an approval'] : []),
    `${maxConcurrency} at a time`,
    ...(soakMs > 0 ? [`soaks for ${formatAge(soakMs)}`] : []),
  ];
  return `wave ${name}: ${parts.join(', ')}`;
}

function summarize(plan: ClusterPlan, { allowDataLoss }: ShownPlanFlags): readonly Paragraph[] {
  const { cluster, action, changes, waiting, gates = [], holds = [], data = [] } = plan;
  if (action === 'refuse') return [{ lead: '    ! ', text: `${cluster}: refused`, style: 'red' }];
  if (!hasChanges(plan)) return [{ lead: '      ', text: `${cluster}: unchanged`, style: 'dim' }];
  const held = waiting.length + gates.length + holds.length + (allowDataLoss ? 0 : data.length) > 0 ? ['will wait (see -o wide)'] : [];
  const text = `${cluster}: ${[action, ...countSteps(plan), ...held].join(', ')}`;
  return [
    action === 'create' ? { lead: '    + ', text, style: 'green' } : { lead: '    ~ ', text, style: 'yellow' },
    ...changes.map((change) => ({ lead: '        ', text: change })),
  ];
}

export function describeFleetState({ name, phase, reasons, soakEnd }: FleetView): string {
  return `Fleet/${name}: ${phase} (${reasons.join('; ')}${soakEnd === null ? '' : ` until ${formatTime(Date.parse(soakEnd))}`})`;
}

export function renderFleet(fleet: FleetView, colors: Colors, now: number): string {
  const table = renderColumns(fleet.clusters, {
    WAVE: ({ wave }) => wave,
    CLUSTER: ({ name }) => name,
    PHASE: ({ phase }) => (phase === 'Failed' ? { text: phase, paint: colors.red } : phase),
    SINCE: ({ since }) => formatAge(now - Date.parse(since)),
    OPERATION: ({ operation }) => operation,
    REASON: ({ reasons }) => reasons.join('; ').replaceAll('\n', '; '),
  });
  return `${describeFleetState(fleet)}\n${table}`;
}

export function renderFleetEvent({ at, message, actor, reason }: FleetView['history'][number]): string {
  return `${formatTime(Date.parse(at))}  ${message}${actor === null ? '' : ` (${actor}${reason === null ? '' : `: ${reason}`})`}`;
}
