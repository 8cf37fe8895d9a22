import { statSync } from 'node:fs';
import { DEFAULT_FLEET } from '../../api/fleet.ts';
import { listClusterNames } from '../../client/temporal/clusters.ts';
import { runWorkflow } from '../../client/temporal/run-workflow.ts';
import type { TemporalSession } from '../../client/temporal/session.ts';
import { findLeftClusters, type LeftClusters } from '../../domain/fleet/other-fleets.ts';
import { exitCodeOf } from '../exit-codes.ts';
import type { FileFlags } from '../flags.ts';
import type { OutputFormat } from '../output.ts';
import { asTyped } from '../render/next.ts';
import { renderPlanNotes } from '../render/plan.ts';
import { nameSome } from '../render/text.ts';
import { colorsFor, writeData } from '../terminal.ts';

/** Returns the clusters that run, although the folder of a plan does not have them. Empty for a plan of files, or of one cluster. */
export async function askLeftClusters(
  session: TemporalSession,
  { filename, cluster }: FileFlags,
  { names, fleet = DEFAULT_FLEET }: { readonly names: readonly string[]; readonly fleet?: string },
): Promise<LeftClusters> {
  const isOfFolder = cluster === undefined && filename.some((path) => statSync(path, { throwIfNoEntry: false })?.isDirectory());
  const others = isOfFolder ? [...new Set(await listClusterNames(session)).difference(new Set(names))] : [];
  const input = { clusters: [...others, ...names] };
  const fleets = others.length === 0 ? [] : await runWorkflow(session, { type: 'findFleets', idPrefix: 'fleets/find', input });
  return findLeftClusters({ fleet, names, others }, fleets);
}

/** Prints those clusters below a plan. One that has left the folder is a difference, although no apply deletes it. */
export function showLeftClusters({ removedClusters: removed, otherClusters: others }: LeftClusters, output: OutputFormat): void {
  if (removed.length > 0) process.exitCode = exitCodeOf('differs');
  const notes = [
    ...removed.map((name) => ({
      lead: '  ! ',
      text: asTyped(`Cluster/${name} is no longer in the files, and runs on. To delete it: slipway delete cluster ${name}`),
      style: 'yellow' as const,
    })),
    ...(others.length === 0 ? [] : [{ lead: '  ', text: `Running, but not in the files: ${nameSome(others, 20)}` }]),
  ];
  if (notes.length > 0 && (output === 'table' || output === 'wide')) {
    writeData(renderPlanNotes(notes, colorsFor(process.stdout), { output }));
  }
}
