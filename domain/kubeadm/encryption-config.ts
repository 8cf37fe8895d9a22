import { providersOf, readEncryptionRules } from '../../api/read/encryption-rules.ts';
import { encryptionConfigPath } from './paths.ts';
import { quote } from './quote.ts';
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

/** Seconds to wait for an API server to load its keys. It reads the file once a minute. */
export const keysLoadedWithinSeconds = 150;

/** Returns a script that waits until the API server at `server` has started or reloaded its keys after their file was written. */
export function waitForKeysScript(server: string): string {
  const times = '/^process_start_time_seconds|^apiserver_encryption_config_controller_automatic_reload_last_timestamp_seconds.*"success"/';
  return `written=$(stat -c %.3Y ${encryptionConfigPath})
deadline=$(($(date +%s) + ${keysLoadedWithinSeconds}))
until kubectl --kubeconfig /etc/kubernetes/admin.conf --server ${quote(server)} --request-timeout=10s get --raw /metrics |
  awk -v written="$written" '${times} && $NF + 0 > written + 0 { loaded = 1 } END { exit !loaded }'; do
  [ "$(date +%s)" -lt "$deadline" ] || exit 1
  sleep 2
done`;
}
