import type { ConfigMapManifest, SecretManifest } from '../schema/provided-objects.ts';

const BASE64 = /^[A-Za-z0-9+/]*={0,2}$/;

/** Decodes base64 with or without line breaks, as Kubernetes does; undefined if the text is not base64. */
export const decodeBase64 = (text: string): Uint8Array | undefined => {
  const compact = text.replace(/[\r\n]/g, '');
  return BASE64.test(compact) && compact.length % 4 === 0 ? new Uint8Array(Buffer.from(compact, 'base64')) : undefined;
};

/** Decodes UTF-8; undefined if the bytes are not valid UTF-8. */
export const decodeText = (bytes: Uint8Array): string | undefined => {
  try {
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch {
    return undefined;
  }
};

/**
 * Returns the values of a Secret by key. As in the API server, stringData overrides data. A value that is not base64 is
 * empty.
 */
export const readSecretData = ({ data = {}, stringData = {} }: SecretManifest): ReadonlyMap<string, Uint8Array> => {
  const decoded = Object.entries(data).map(([key, value]) => [key, decodeBase64(value) ?? new Uint8Array()] as const);
  const plain = Object.entries(stringData).map(([key, value]) => [key, new TextEncoder().encode(value)] as const);
  return new Map([...decoded, ...plain]);
};

/** Returns one value of a Secret as text; empty if the key is missing or its value is not UTF-8. */
export const readSecretText = (secret: SecretManifest, key: string): string =>
  decodeText(readSecretData(secret).get(key) ?? new Uint8Array()) ?? '';

/** Returns the texts of a ConfigMap or Secret that a ClusterResourceSet applies, sorted by key as in Cluster API. */
export const listTexts = (manifest: ConfigMapManifest | SecretManifest): readonly (readonly [key: string, text: string])[] => {
  const texts: readonly (readonly [string, string])[] =
    manifest.kind === 'ConfigMap'
      ? Object.entries(manifest.data ?? {})
      : [...readSecretData(manifest)].map(([key, bytes]) => [key, decodeText(bytes) ?? ''] as const);
  return texts.toSorted(([a], [b]) => (a < b ? -1 : 1));
};
