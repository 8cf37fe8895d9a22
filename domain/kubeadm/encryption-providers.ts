import { identity, providersOf, type EncryptionRules, type Provider } from '../../api/read/encryption-rules.ts';
import { rewriteCommand } from './storage-arguments.ts';

/** A provider that a change takes from a resource. The change is safe only if etcd has no object of that resource with this prefix. */
export type DroppedProvider = { readonly resource: string; readonly prefix: string };

/**
 * Compares two EncryptionConfigurations. Old and new API servers run side by side, and an abort brings the old ones back, so each must read
 * what the other writes. Returns why they cannot, and the providers that etcd must no longer need.
 */
export function compareEncryption(
  before: EncryptionRules,
  after: EncryptionRules,
): { readonly reasons: readonly string[]; readonly dropped: readonly DroppedProvider[] } {
  const compared = [...new Set([...before.keys(), ...after.keys()])].map((resource) => ({
    resource,
    old: providersOf(before, resource),
    next: providersOf(after, resource),
  }));
  return {
    reasons: compared.flatMap(({ resource, old, next }) => whyIncompatible(resource, old, next) ?? []),
    dropped: compared.flatMap(({ resource, old, next }) =>
      old.filter((each) => !has(next, each)).map(({ prefix }) => ({ resource, prefix })),
    ),
  };
}

const has = (providers: readonly Provider[], { prefix, secret }: Provider): boolean =>
  providers.some((other) => other.prefix === prefix && other.secret === secret);

function whyIncompatible(resource: string, old: readonly Provider[], next: readonly Provider[]): string | undefined {
  const [[written = identity], [writing = identity]] = [old, next];
  if (!has(next, written)) {
    const isRekeyed = next.some(({ prefix }) => prefix === written.prefix);
    const lack = isRekeyed ? 'have another secret under that name' : 'lack it';
    const successor = isRekeyed ? 'a key with a new name' : writing.prefix;
    const add = has(old, writing) ? '' : `add ${successor} as the last provider and apply, `;
    return `API servers store ${resource} with ${written.prefix}, and new ones would ${lack} and could not read them. Keep it, and ${add}make ${successor} the first provider and apply, rewrite the objects (${rewriteCommand(resource)}), then remove ${written.prefix}`;
  }
  return has(old, writing)
    ? undefined
    : `new API servers would store ${resource} with ${writing.prefix}, which the running ones cannot read. Apply it with ${written.prefix} as the first provider, and swap the two in the next apply`;
}

export function describeStillStored({ resource, prefix }: DroppedProvider, count: number): string {
  return `etcd still has ${count} of ${resource} stored with ${prefix}, and new API servers could not read them. Rewrite them (${rewriteCommand(resource)}) and try again, or keep that provider`;
}

/** Folders in etcd of the built-in resources whose folder is not their name. */
const otherFolders: ReadonlyMap<string, string> = new Map([
  ['nodes', 'minions'],
  ['services', 'services/specs'],
  ['endpoints', 'services/endpoints'],
  ['replicationcontrollers', 'controllers'],
  ['ingresses.networking.k8s.io', 'ingress'],
]);

/**
 * Returns the folders below etcd's prefix that may hold a resource's objects: built-in resources are stored without their group, and custom
 * ones with it. A wildcard gets everything, because a key does not show the group of a built-in resource.
 */
export function foldersOf(resource: string): readonly string[] {
  const [name = '', ...group] = resource.split('.');
  if (name === '*') return ['/'];
  return [`/${otherFolders.get(resource) ?? name}/`, ...(group.length === 0 ? [] : [`/${group.join('.')}/${name}/`])];
}
