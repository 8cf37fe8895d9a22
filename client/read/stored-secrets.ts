import { askSealed } from '../temporal/sealed-answers.ts';
import type { TemporalSession } from '../temporal/session.ts';

/**
 * Fetches secrets of clusters by the IDs that `${stored:…}` has, such as "demo/4f0c…". Leaves out those that the store lacks.
 * @throws CliError if the user may only read
 */
export async function fetchStoredSecrets(session: TemporalSession, ids: readonly string[]): Promise<ReadonlyMap<string, string>> {
  const texts = new Map<string, string>();
  for (const [cluster, own] of Map.groupBy(new Set(ids), (id) => id.split('/')[0] ?? '')) {
    const answer = await askSealed(session, {
      type: 'revealSecrets',
      idPrefix: `cluster/${cluster}/secrets`,
      context: 'secrets',
      input: (recipient) => ({ cluster, fingerprints: own.map((id) => id.slice(cluster.length + 1)), recipient }),
    });
    const found: Readonly<Record<string, string>> = JSON.parse(answer);
    for (const [fingerprint, text] of Object.entries(found)) texts.set(`${cluster}/${fingerprint}`, text);
  }
  return texts;
}
