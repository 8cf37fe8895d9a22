import { writeAmount } from '../../domain/autoscaler/explain/explain.ts';
import type { LedgerEntry } from '../../domain/autoscaler/explain/ledger-entry.ts';
import type { AutoscalerView, NodeStatus, WaitingPods } from '../../domain/autoscaler/explain/view.ts';
import { describeTimeLeft } from '../../domain/state/time-left.ts';
import { formatAge } from './age.ts';
import { renderColumns, renderTable } from './table.ts';
import { firstLine } from '../../domain/printable.ts';

export function renderAutoscaler(view: AutoscalerView): string {
  const { groups, waiting, nodes, held, differences, warnings, at } = view;
  const unread = warnings.map((warning) => `${warning}\n`).join('');
  if (groups.length === 0) return `${unread}No MachineDeployment has the annotations min-size and max-size, so nothing is autoscaled.\n`;
  return [
    unread,
    ...(held === undefined ? [] : [`Nothing is scaled: ${held}\n`]),
    renderColumns(groups, {
      GROUP: ({ name }) => name,
      MIN: ({ min }) => min,
      MAX: ({ max }) => max,
      TARGET: ({ target }) => target,
      READY: ({ ready }) => ready,
      NOTE: ({ backedOff }) =>
        backedOff === undefined
          ? ''
          : `failed ${formatAge(at - backedOff.failedAt)} ago, next attempt ${describeTimeLeft(backedOff.until, at)}: ${firstLine(backedOff.message)}`,
    }),
    ...differences.map(
      ({ group, resource, announced, found }) =>
        `${group}: its Nodes have ${resource} ${writeAmount(resource, found)}, its annotation or parameter says ${writeAmount(resource, announced)}; the autoscaler uses the Nodes' value\n`,
    ),
    renderChanges(view),
    ...(waiting.length === 0 ? [] : [`\nPods without a Node\n${waiting.map(renderWaiting).join('')}`]),
    ...(nodes.length === 0 ? [] : [`\n${renderNodes(nodes, at)}`]),
  ].join('');
}

function renderNodes(nodes: readonly NodeStatus[], now: number): string {
  return renderColumns(nodes, {
    NODE: ({ name }) => name,
    GROUP: ({ group }) => group,
    UNNEEDED: ({ unneededSince }) => (unneededSince === undefined ? '-' : formatAge(now - unneededSince)),
    'WHY IT STAYS': (node) => withAge(node, now),
  });
}

/** Formats the scaling that the autoscaler would do, and the expanders' scores for each candidate node group. */
function renderChanges({ changes, options, chosen }: AutoscalerView): string {
  if (changes.length === 0) return '';
  const lines = changes.map(
    ({ group, from, to, reason, refused }) =>
      `  ${group}: ${from} → ${to}  ${reason}${refused === undefined ? '' : `; it waits: ${refused}`}\n`,
  );
  const scores = options.map(({ group, nodes, pods, scores: each }) => [
    group === chosen ? `* ${group}` : `  ${group}`,
    String(Object.values(nodes).reduce((sum, count) => sum + count, 0)),
    String(pods),
    Object.entries(each)
      .map(([expander, score]) => `${expander} ${Number(score.toFixed(3))}`)
      .join(', '),
  ]);
  return `\nChanges\n${lines.join('')}${options.length < 2 ? '' : `\n${renderTable({ header: ['  OPTION', 'NODES', 'PODS', 'SCORES'], rows: scores })}`}`;
}

export function renderWaiting({ pod, pods, reason, groups }: WaitingPods): string {
  const more = pods === 1 ? '' : ` and ${pods - 1} similar Pods`;
  return `  ${pod}${more}: ${reason}\n${Object.entries(groups)
    .map(([group, why]) => `    ${group}: ${why}\n`)
    .join('')}`;
}

/** Formats why the autoscaler keeps a Node. Adds how old that reason is, because the autoscaler rechecks the Node only after minutes. */
function withAge({ reason, lookedAt }: NodeStatus, now: number): string {
  return lookedAt === undefined ? reason : `${reason} (found ${formatAge(now - lookedAt)} ago)`;
}

export function renderNode(node: NodeStatus, now: number): string {
  const { name, group, unneededSince } = node;
  return `${name}${group === undefined ? '' : ` of ${group}`}: ${withAge(node, now)}\n${unneededSince === undefined ? '' : `it has been unneeded for ${formatAge(now - unneededSince)}\n`}`;
}

export type ToldEntry = LedgerEntry & { /** Result of each change that the autoscaler requested. */ readonly outcomes: readonly string[] };

export function renderLedger(entries: readonly ToldEntry[], now: number): string {
  return renderTable({
    header: ['ID', 'AGE', 'CHANGE', 'OUTCOME', 'REASON'],
    rows: entries.flatMap(({ id, at, changes, outcomes, calledOff }) => [
      ...changes.map(({ group, from, to, reason }, index) => [
        index === 0 ? id : '',
        index === 0 ? formatAge(now - at) : '',
        `${group} ${from} → ${to}`,
        outcomes[index] ?? '-',
        firstLine(reason),
      ]),
      ...(calledOff === undefined
        ? []
        : [[changes.length === 0 ? id : '', changes.length === 0 ? formatAge(now - at) : '', '-', 'called off', calledOff]]),
    ]),
  });
}
