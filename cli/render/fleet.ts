import type { DesiredFleet, Wave } from '../../api/fleet.ts';
import type { FleetView } from '../../domain/fleet/view-fleet.ts';
import { hasChanges, type ClusterPlan } from '../../domain/plan/cluster-plan.ts';
import type { StepKind } from '../../domain/state/step.ts';
import type { DataLossFlags } from '../flags.ts';
import type { Colors } from '../terminal.ts';
import { formatAge, formatTime } from './age.ts';
import { renderPlan } from './plan.ts';
import { renderColumns } from './table.ts';
import { counted, indent } from './text.ts';

type ShownPlan = DesiredFleet & { readonly plans: readonly ClusterPlan[]; readonly hash: string | null };

/** Formats the plan of a fleet: a line for each cluster, by wave. `wide` shows each cluster's steps instead. */
export function renderFleetPlan(
  { name, waves, plans, hash }: ShownPlan,
  colors: Colors,
  { wide = false, ...flags }: { readonly wide?: boolean } & DataLossFlags = {},
): string {
  const byName = new Map(plans.map((plan) => [plan.cluster, plan]));
  const width = Math.max(...plans.map(({ cluster }) => cluster.length));
  const renderOne = (plan: ClusterPlan): string => {
    // A person must see each claim that the apply would give up.
    if (wide || (plan.data !== undefined && flags.allowDataLoss === true)) return renderPlan(plan, colors, flags);
    const line = `${plan.cluster.padEnd(width)}  ${summarize(plan)}`;
    if (!hasChanges(plan)) return colors.dim(`  ${line}`);
    return `${plan.action === 'create' ? colors.green('+') : colors.yellow('~')} ${line}`;
  };
  const changing = plans.filter(hasChanges).length;
  return [
    `${colors.bold(`Fleet/${name}`)}${hash === null ? colors.green(' is up to date: nothing to do') : ` would change ${changing} of ${counted(plans.length, 'cluster')}:`}`,
    ...waves.flatMap((wave) => [
      `  ${describeWave(wave)}`,
      ...wave.clusters.flatMap((cluster) => byName.get(cluster) ?? []).map((plan) => indent(renderOne(plan), 4)),
    ]),
    ...(hash === null ? [] : [colors.dim(`  plan ${hash}`)]),
  ].join('\n');
}

function describeWave({ name, maxConcurrency, soakMs, approval }: Wave): string {
  const parts = [
    ...(approval ? ['after an approval'] : []),
    `${maxConcurrency} at a time`,
    ...(soakMs > 0 ? [`soaks for ${formatAge(soakMs)}`] : []),
  ];
  return `wave ${name}: ${parts.join(', ')}`;
}

/** Steps that a cluster's line counts, because they cost or lose something. */
const notable: readonly (readonly [StepKind, noun: string, fate: string])[] = [
  ['ProvisionMachine', 'Machine', 'made'],
  ['RemoveMachine', 'Machine', 'removed'],
  ['UpgradeMachine', 'Machine', 'upgraded in place'],
  ['UninstallRelease', 'Helm release', 'uninstalled'],
];

function summarize(plan: ClusterPlan): string {
  if (!hasChanges(plan)) return 'unchanged';
  const { action, steps, changes, waiting, gates = [], holds = [], data = [] } = plan;
  const counts = notable.flatMap(([wanted, noun, fate]) => {
    const count = steps.filter(({ kind }) => kind === wanted).length;
    return count === 0 ? [] : [`${counted(count, noun)} ${fate}`];
  });
  const [first = action, ...more] = changes;
  const held = waiting.length + gates.length + holds.length + data.length > 0 ? ['will wait (see -o wide)'] : [];
  return [`${first}${more.length === 0 ? '' : ` and ${more.length} more`}`, ...counts, ...held].join('; ');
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
