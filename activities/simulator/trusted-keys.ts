import { withoutEmpty } from '../../api/generate/without-empty.ts';
import { readSecretsKeys, writingKey } from '../../domain/kubeadm/encryption-config.ts';
import { keyFiles } from '../../domain/kubeadm/key-scripts.ts';
import { discoveryPath, encryptionConfigPath } from '../../domain/kubeadm/paths.ts';
import { fingerprint } from '../pki/fingerprint.ts';
import type { RemoteFile } from '../seams/command-runner.ts';

/** Returns the fingerprints of the keys that these files make a Machine trust, by the key's name in `rotateKeys`. */
export function keysIn(files: readonly Pick<RemoteFile, 'path' | 'content'>[]): { readonly keys?: Record<string, string[]> } {
  const found = files.flatMap(({ path, content }): (readonly [string, readonly string[]])[] => {
    const name = Object.entries(keyFiles).find(([, [open]]) => path.endsWith(open))?.[0];
    if (name !== undefined) return [[name, splitPem(String(content))]];
    if (path === discoveryPath) return [['ca', authoritiesOf(String(content))]];
    const secretsKey = path === encryptionConfigPath && readSecretsKeys(String(content))[writingKey(String(content))];
    return secretsKey ? [['secrets', [secretsKey]]] : [];
  });
  return withoutEmpty({ keys: Object.fromEntries(found.map(([name, texts]) => [name, texts.map(fingerprint)])) });
}

/** Returns the certificates of the authorities that a kubeconfig trusts. */
export function authoritiesOf(kubeconfig: string): readonly string[] {
  return splitPem(Buffer.from(/certificate-authority-data"?: "?([\w+/=]+)/.exec(kubeconfig)?.[1] ?? '', 'base64').toString());
}

const splitPem = (text: string): readonly string[] => text.match(/-----BEGIN[^]*?-----END [A-Z ]+-----/g) ?? [];
