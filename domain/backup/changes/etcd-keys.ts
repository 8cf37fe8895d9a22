/** An event of etcd's watch. `version` counts a key's writes from 1. `value` is undefined if the key was deleted. */
export type EtcdEvent = {
  readonly revision: number;
  readonly key: string;
  readonly value?: Uint8Array;
  readonly version: number;
  readonly hasLease: boolean;
};

/**
 * Says what an event is worth to a recovery.
 * - noise: is left out. A key with a lease would never expire, because a watch does not carry the lease.
 * - heartbeat: is kept, but is not worth an object of its own, because each kubelet sends one every five minutes
 */
export function weigh({ key, version, hasLease }: EtcdEvent): 'noise' | 'heartbeat' | 'change' {
  const [, , resource = ''] = key.split('/', 3);
  if (hasLease || key === 'compact_rev_key' || ['events', 'masterleases', 'peerserverleases'].includes(resource)) return 'noise';
  if (version > 1 && resource === 'leases') return 'noise';
  return version > 1 && resource === 'minions' ? 'heartbeat' : 'change';
}

/** Resources that Kubernetes stores under another name. */
const storedAs: Readonly<Record<string, string>> = {
  minions: 'nodes',
  controllers: 'replicationcontrollers',
  ingress: 'ingresses',
  'services/specs': 'services',
  'services/endpoints': 'endpoints',
};

/** `group` is undefined for the resources that are built into the API server. */
export type ObjectName = { readonly group?: string; readonly plural: string; readonly namespace?: string; readonly name: string };

const OBJECT_KEY =
  /^\/[^/]+\/(?:(?<group>[^/]*\.[^/]*)\/)?(?<folder>services\/(?:specs|endpoints)|[^/]+)\/(?:(?<namespace>[^/]+)\/)?(?<name>[^/]+)$/;

/** Returns the object that Kubernetes stores under a key, or undefined if the key has another form. */
export function objectOfKey(key: string): ObjectName | undefined {
  const { group, folder, namespace, name } = OBJECT_KEY.exec(key)?.groups ?? {};
  if (folder === undefined || name === undefined) return undefined;
  const plural = group === undefined && Object.hasOwn(storedAs, folder) ? (storedAs[folder] ?? folder) : folder;
  return { ...(group !== undefined && { group }), plural, ...(namespace !== undefined && { namespace }), name };
}
