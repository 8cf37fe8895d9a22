import { NotFoundError } from '../../client/errors.ts';
import { pluralOf } from '../arguments/resources.ts';
import { writeValue, type OutputFormat } from '../output.ts';
import {
  renderBreakfix,
  renderClusters,
  renderMachines,
  renderOperations,
  renderOwners,
  renderRemediations,
  type ListingOptions,
} from '../render/listings.ts';
import { writeData, writeStory } from '../terminal.ts';
import { withTemporal } from '../with-temporal.ts';
import { findPresentViews, nameOfView, type View, type ViewQuestion } from './find-views.ts';

export type ViewFormat = { readonly output: OutputFormat; readonly headers: boolean };

/**
 * Prints the objects that exist, and then, like kubectl, reports missing ones.
 * @throws NotFoundError for names that do not exist
 */
export async function listViews(asked: ViewQuestion & { readonly format: ViewFormat }): Promise<void> {
  const { views, missing } = await withTemporal((session) => findPresentViews(session, asked));
  if (views.length > 0 || missing.length === 0) await printViews(views, asked);
  if (missing.length > 0) throw joinMissing(missing);
}

function joinMissing(missing: readonly NotFoundError[]): NotFoundError {
  const all = (pick: (error: NotFoundError) => readonly string[]): readonly string[] => [...new Set(missing.flatMap(pick))];
  return new NotFoundError({ what: all(({ facts }) => [facts.what]).join('; '), next: all(({ facts }) => facts.next ?? []) });
}

async function printViews(views: readonly View[], asked: ViewQuestion & { readonly format: ViewFormat }): Promise<void> {
  const { kind, names, cluster, format } = asked;
  const { output, headers } = format;
  if (output === 'json' || output === 'yaml') {
    const [only] = views;
    return writeValue(names.length === 1 && only !== undefined ? only : { kind: 'List', items: views }, output);
  }
  if (output === 'name') return views.forEach((view) => writeData(`${kind}/${nameOfView(view)}`));
  if (views.length === 0) return writeStory(nothingFound({ kind, cluster }));
  const lines = listingLines(views, { wide: output === 'wide', now: Date.now() });
  return writeData((headers ? lines : lines.slice(1)).join('\n'));
}

export function nothingFound({ kind, cluster }: Pick<ViewQuestion, 'kind' | 'cluster'>): string {
  return `no ${kind === 'breakfix' ? 'machine in breakfix' : pluralOf(kind)} found${cluster === undefined ? '' : ` in cluster ${cluster}`}`;
}

/** Returns a header and one line for each object. All objects must be of one kind. */
export function listingLines(views: readonly View[], options: ListingOptions): readonly string[] {
  const clusters = views.filter((view) => view.kind === 'Cluster');
  const owners = views.filter((view) => 'replicas' in view);
  const machines = views.filter((view) => view.kind === 'Machine');
  const operations = views.filter((view) => view.kind === 'Operation');
  const remediations = views.filter((view) => view.kind === 'Remediation');
  const breakfix = views.filter((view) => view.kind === 'Breakfix');
  const tables = [
    clusters.length > 0 ? renderClusters(clusters, options) : '',
    owners.length > 0 ? renderOwners(owners, options) : '',
    machines.length > 0 ? renderMachines(machines, options) : '',
    remediations.length > 0 ? renderRemediations(remediations, options) : '',
    breakfix.length > 0 ? renderBreakfix(breakfix, options) : '',
  ];
  return (tables.find((table) => table !== '') ?? renderOperations(operations, options)).trimEnd().split('\n');
}
