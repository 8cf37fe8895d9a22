import { parseDocument } from 'yaml';
import { z } from 'zod';

/** One way to store an object: unencrypted, with one key, or with one KMS plugin. */
export type Provider = {
  /** "identity", or type, version and name as they begin a value in etcd, for example "aescbc:v1:one". Not secret. */
  readonly prefix: string;
  /** The key itself; undefined for identity and KMS. */
  readonly secret?: string;
};

/** An EncryptionConfiguration: the providers of each resource or wildcard. The first provider writes, and all read. */
export type EncryptionRules = ReadonlyMap<string, readonly Provider[]>;

export const identity: Provider = { prefix: 'identity' };

const keys = z.object({ keys: z.array(z.object({ name: z.string(), secret: z.string() })).min(1) }).nullish();
const providerSchema = z.object({
  aescbc: keys,
  aesgcm: keys,
  secretbox: keys,
  kms: z.object({ name: z.string(), apiVersion: z.string().default('v1') }).nullish(),
  identity: z.object({}).nullish(),
});
const fileSchema = z.object({
  resources: z.array(z.object({ resources: z.array(z.string()), providers: z.array(providerSchema).min(1) })),
});

/** Parses an EncryptionConfiguration; undefined if the text is none. Drops the parser's errors, because they quote the text. */
export function readEncryptionRules(text: string): EncryptionRules | undefined {
  const parsed = fileSchema.safeParse(readYaml(text));
  if (!parsed.success) return undefined;
  const rules = new Map<string, readonly Provider[]>();
  for (const { resources, providers } of parsed.data.resources) {
    const read = providers.map(toProviders);
    if (read.some(({ length }) => length === 0)) return undefined;
    // As in the API server, "secrets." is "secrets", and a later rule for the same resource adds its providers.
    for (const name of resources.map((resource) => resource.replace(/\.$/, ''))) {
      rules.set(name, [...(rules.get(name) ?? []), ...read.flat()]);
    }
  }
  return rules;
}

/** Returns undefined for invalid YAML. Drops the error, because it quotes the text, which may be secret. */
export function readYaml(text: string): unknown {
  const document = parseDocument(text, { logLevel: 'error', merge: true });
  try {
    return document.errors.length === 0 ? document.toJS() : undefined;
  } catch {
    // An alias has no anchor, or expands too often.
    return undefined;
  }
}

function toProviders(provider: z.output<typeof providerSchema>): readonly Provider[] {
  const { kms } = provider;
  return [
    ...(['aescbc', 'aesgcm', 'secretbox'] as const).flatMap((type) =>
      (provider[type]?.keys ?? []).map(({ name, secret }) => ({ prefix: `${type}:v1:${name}`, secret })),
    ),
    ...(kms ? [{ prefix: `kms:${kms.apiVersion}:${kms.name}` }] : []),
    ...(provider.identity ? [identity] : []),
  ];
}

/** Returns the providers that the API server uses for a resource such as "secrets" or "widgets.example.com", or for a wildcard. */
export function providersOf(rules: EncryptionRules, resource: string): readonly Provider[] {
  return rules.get(resource) ?? rules.get(resource.replace(/^[^.]*/, '*')) ?? rules.get('*.*') ?? [identity];
}
