import { providersOf, readEncryptionRules } from '../../api/read/encryption-rules.ts';
import { renderDocuments } from './render-documents.ts';

/** A cluster's encryption keys for Secrets, by key number starting at 1. Each key is 32 bytes in base64. */
export type SecretsKeys = Readonly<Record<string, string>>;

/**
 * Returns the API server's EncryptionConfiguration. It writes with key number `writing`, or unencrypted if that is 0. It reads with
 * every key that the cluster ever had, so that an interrupted rotation and every backup stay readable.
 */
export function renderEncryptionConfig(keys: SecretsKeys, writing: number): string {
  const names = Object.keys(keys).toSorted((a, b) => Number(b === String(writing)) - Number(a === String(writing)));
  const encrypted = names.length === 0 ? [] : [{ secretbox: { keys: names.map((name) => ({ name: `key-${name}`, secret: keys[name] })) } }];
  const providers = writing === 0 ? [{ identity: {} }, ...encrypted] : [...encrypted, { identity: {} }];
  return renderDocuments([
    { apiVersion: 'apiserver.config.k8s.io/v1', kind: 'EncryptionConfiguration', resources: [{ resources: ['secrets'], providers }] },
  ]);
}

/** Returns the number of the key that a file of `renderEncryptionConfig` writes with; 0 for none, and for any other text. */
export function writingKey(config: string): number {
  const [first] = providersOf(readEncryptionRules(config) ?? new Map(), 'secrets');
  return Number(/^secretbox:v1:key-(\d+)$/.exec(first?.prefix ?? '')?.[1] ?? 0);
}

/** Returns the keys in a file of `renderEncryptionConfig`. */
export function readSecretsKeys(config: string): SecretsKeys {
  const found = config.matchAll(/name: ["']?key-(\d+)["']?\s+secret: ["']?([\w+/=]+)/g);
  return Object.fromEntries([...found].map(([, number = '', key = '']) => [number, key]));
}
