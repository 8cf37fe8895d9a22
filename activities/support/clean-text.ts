import { scrub } from '../../domain/secrets/scrub.ts';
import { createKnownSecretFilter } from '../store/known-secrets.ts';
import type { ClusterSecrets } from '../store/cluster-secrets.ts';
import { parseJson } from '../store/store-json.ts';

/** Removes a cluster's secrets from the texts and values in a support bundle. */
export type Cleaner = {
  readonly text: (text: string) => string;
  /**
   * Returns the value as JSON without secrets. Also cleans payloads in a workflow's history, which can still be
   * replayed afterwards.
   */
  readonly json: (value: unknown) => string;
};

/** Creates a cleaner that removes `knownSecrets` by their text, and other secrets by their typical form. */
export function createCleaner(knownSecrets: readonly string[]): Cleaner {
  const known = createKnownSecretFilter(knownSecrets);
  const text = (content: string): string => scrub(known(content));
  const json = (value: unknown): string => scrub(JSON.stringify(mapStrings(value, text, json), undefined, 1) ?? 'null');
  return { text, json };
}

/**
 * Lists the cluster's secrets: texts of its manifests and private keys. Skips secrets that cannot be read, because they
 * were deleted or never created.
 */
export async function listKnownSecrets(secrets: ClusterSecrets, uid: string): Promise<readonly string[]> {
  const keys = async (): Promise<readonly string[]> => {
    const { ca, etcdCa, frontProxyCa, serviceAccount } = await secrets.loadPki(uid);
    return [ca, etcdCa, frontProxyCa, serviceAccount].map(({ privateKeyPem }) => privateKeyPem);
  };
  const found = await Promise.allSettled([
    secrets.listInterned(uid),
    keys(),
    secrets.loadSshKey(uid).then(({ privateKey }) => [privateKey]),
  ]);
  return found.flatMap((result) => (result.status === 'fulfilled' ? result.value : []));
}

function mapStrings(value: unknown, clean: (text: string) => string, payload: (value: unknown) => string): unknown {
  if (typeof value === 'string') return clean(value);
  if (Array.isArray(value)) return value.map((item) => mapStrings(item, clean, payload));
  if (typeof value !== 'object' || value === null) return value;
  if ('metadata' in value && 'data' in value && typeof value.data === 'string') {
    return { ...value, data: cleanPayload(value.data, payload) };
  }
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, mapStrings(item, clean, payload)]));
}

/** Cleans the data of a payload, which is JSON in base64. Returns it unchanged, byte for byte, if it contains no secret. */
function cleanPayload(data: string, payload: (value: unknown) => string): string {
  const value = parseJson(Buffer.from(data, 'base64').toString('utf8'));
  if (value === undefined) return data;
  const cleaned = parseJson(payload(value));
  return JSON.stringify(cleaned) === JSON.stringify(value) ? data : Buffer.from(JSON.stringify(cleaned)).toString('base64');
}
