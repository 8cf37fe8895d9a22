import type { OwnerRollout } from '../../domain/status/rollout-status.ts';
import type { Colors } from '../terminal.ts';
import type { ShownRollout } from '../views/rollout-view.ts';
import { printableLine } from '../../domain/printable.ts';
import { renderColumns } from './table.ts';

/** Returns a table with the replica counts of each control plane and MachineDeployment, followed by what their rollouts wait for. */
export function renderRollout({ cluster, owners, waitsFor }: ShownRollout, colors: Colors): string {
  const table = renderColumns(owners, {
    OWNER: ({ kind, name }) => `${kind}/${name}`,
    VERSION: ({ version }) => version,
    REPLICAS: ({ replicas }) => replicas,
    UPDATED: ({ updated }) => updated,
    // The numbers of ready and available Machines are unknown if the Nodes could not be observed.
    READY: ({ ready }) => ready ?? '?',
    AVAILABLE: ({ available }) => available ?? '?',
    OUTDATED: ({ outdated }) => outdated,
    ROLLOUT: ({ complete }) => (complete ? { text: 'complete', paint: colors.green } : { text: 'under way', paint: colors.cyan }),
  });
  const waits = (subject: string) => (reason: string) => colors.yellow(`  ○ ${subject} waits: ${printableLine(reason)}`);
  const lines = owners.flatMap(({ name, canary, waitsFor: reasons }) => [
    ...(canary === undefined
      ? []
      : [colors.cyan(`  ◇ ${canary} is the first Machine with the new template of ${name}: the others wait until it is available`)]),
    ...reasons.map(waits(name)),
  ]);
  return [table.trimEnd(), ...lines, ...waitsFor.map(waits(`cluster ${cluster}`))].join('\n');
}

/** Returns a rollout's status as self-contained lines: one per control plane or MachineDeployment, and one per reason for waiting. */
export function describeRollout({ cluster, owners, waitsFor }: ShownRollout): readonly string[] {
  return [...owners.map(describeOwnerRollout), ...waitsFor.map((reason) => `cluster ${cluster} waits: ${printableLine(reason)}`)];
}

function describeOwnerRollout({ kind, name, replicas, updated, outdated, available, complete, waitsFor }: OwnerRollout): string {
  const counts = `${updated} of ${replicas} updated, ${available ?? '?'} available, ${outdated} outdated`;
  if (complete) return `${kind}/${name}: rollout complete (${counts})`;
  return `${kind}/${name}: ${counts}${waitsFor.length === 0 ? '' : `; waits: ${printableLine(waitsFor.join('; '))}`}`;
}
