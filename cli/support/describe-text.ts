import pc from 'picocolors';
import { messageOf } from '../../client/errors.ts';
import { fetchObservation } from '../../client/read/observe-cluster.ts';
import { fetchCluster } from '../../client/temporal/clusters.ts';
import type { TemporalSession } from '../../client/temporal/session.ts';
import { slipwayVersion } from '../../client/version.ts';
import { clusterConditions } from '../../domain/status/cluster-conditions.ts';
import { fetchHistory } from '../history/fetch-history.ts';
import { renderDescription } from '../render/describe.ts';
import { renderHistory } from '../render/history.ts';
import { paintLines } from '../render/text.ts';
import { renderTimelinePage } from '../render/timeline-page.ts';
import type { Bundle } from './bundle.ts';

const plain = pc.createColors(false);

/** Adds the output of `describe` and `history` to a support bundle, for readers who do not have Slipway. */
export async function collectDescriptions(
  bundle: Bundle,
  session: TemporalSession,
  cluster: { readonly name: string; readonly isAlive: boolean },
): Promise<void> {
  const { name, isAlive } = cluster;
  await attempt(bundle, 'history.txt', async () => {
    const history = await fetchHistory(session, { name, limit: 2000 });
    bundle.add({ path: 'timeline.html', content: renderTimelinePage(history, { version: slipwayVersion() }) });
    return renderHistory(history, { wide: true, colors: plain });
  });
  if (isAlive) await attempt(bundle, 'description.txt', () => describe(session, name));
}

async function describe(session: TemporalSession, name: string): Promise<string> {
  const state = await fetchCluster(session, name);
  const { identity, allocation } = state;
  if (allocation === undefined) return `cluster ${name} has no network yet\n`;
  const conditions = clusterConditions(state, await fetchObservation(session, { cluster: { identity, allocation } }, 60_000));
  const lines = renderDescription({ name, conditions, show: 'all', grouping: false, now: Date.now() });
  return `${paintLines(lines, plain)}\n`;
}

async function attempt(bundle: Bundle, path: string, make: () => Promise<string>): Promise<void> {
  try {
    bundle.add({ path, content: await make() });
  } catch (error) {
    bundle.miss(path, messageOf(error));
  }
}
