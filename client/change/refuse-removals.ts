import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { DEFAULT_FLEET, type DesiredFleet } from '../../api/fleet.ts';
import { findDoubtfulRemovals, type MissingInput } from '../../api/read/missing-input.ts';
import { InvalidManifestError } from '../errors.ts';
import { findCluster } from '../temporal/clusters.ts';
import type { TemporalSession } from '../temporal/session.ts';

type Read = {
  readonly manifests: readonly { readonly cluster: DesiredCluster }[];
  readonly fleet?: DesiredFleet;
  readonly missing: readonly MissingInput[];
};

/** Number of losses that the error names. */
const shown = 10;

const seemsFleet = ({ kinds, source }: MissingInput): boolean => kinds?.includes('Fleet') ?? /fleet[^/]*$/i.test(source);

/**
 * Refuses manifests that would remove something from existing clusters which may only be missing from the input.
 * @throws InvalidManifestError
 */
export async function refuseDoubtfulRemovals(session: TemporalSession, { manifests, fleet, missing }: Read): Promise<void> {
  if (missing.length === 0) return;
  const states = await Promise.all(manifests.map(({ cluster }) => findCluster(session, cluster.name)));
  const lacksFleet = fleet?.name === DEFAULT_FLEET && states.some((state) => state !== undefined);
  const losses = [
    ...(lacksFleet ? missing.filter(seemsFleet) : []).map((input) => ({
      input,
      loss: "the clusters would change without their Fleet's waves",
    })),
    ...manifests.flatMap(({ cluster }, index) => {
      const current = states[index]?.desired;
      const removals = current === undefined ? [] : findDoubtfulRemovals(current, cluster, missing);
      return removals.map(({ kind, name, input }) => ({ input, loss: `cluster ${cluster.name} would lose ${kind}/${name}` }));
    }),
  ];
  if (losses.length === 0) return;
  const named = losses.slice(0, shown);
  throw new InvalidManifestError({
    what: [
      'input seems to be missing, and an apply would remove what it holds',
      ...named.map(({ loss, input }) => `  ${loss}: ${input.source} ${input.why}`),
      ...(losses.length > shown ? [`  and ${losses.length - shown} more`] : []),
    ].join('\n'),
    unchanged: 'nothing was changed',
    next: [
      ...new Set(named.map(({ input }) => input.remedy)),
      'if you mean the removal, delete that file or document, or name only the other files with -f',
    ],
  });
}
