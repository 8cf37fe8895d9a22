import { isMap } from '../../../api/read/manifest-document.ts';

/** A kind of object that an API server stores. */
export type ApiResource = {
  /** As kubectl writes it: "secrets", "deployments.apps". */
  readonly name: string;
  readonly group: string;
  readonly apiVersion: string;
  /** Further versions of a custom resource. */
  readonly otherVersions?: readonly string[];
  readonly kind: string;
  readonly plural: string;
  readonly shortNames: readonly string[];
  readonly isNamespaced: boolean;
  /** True if objects may be stored in a version that only a conversion webhook can read. */
  readonly mayNeedWebhook?: boolean;
};

type Texts = Readonly<Record<string, string>>;

export type StoredObject = {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string;
    readonly labels?: Texts;
    readonly annotations?: Texts;
    readonly ownerReferences?: readonly { readonly apiVersion?: string; readonly kind: string; readonly controller?: boolean }[];
  };
  readonly [field: string]: unknown;
};

/** Returns the value at a path such as "spec.claimRef.name". */
export function fieldOf(object: unknown, path: string): unknown {
  return path.split('.').reduce((value, key) => (isMap(value) ? value[key] : undefined), object);
}

/** Returns "namespace/name" or "name", by which etcd sorts the objects of a kind. */
export function keyOf({ metadata: { namespace, name } }: StoredObject): string {
  return namespace === undefined ? name : `${namespace}/${name}`;
}

/** A resource that could not be read to its end. `isExpected`: a temporary server lacks the means, and the backup may be sound. */
export type Unread = { readonly resource: string; readonly reason: string; readonly isExpected: boolean };

export const describeUnread = ({ resource, reason }: Unread): string => `${resource} cannot be read: ${reason}`;

/** How many objects were read, exported or found changed. `notes` say what a person must know of them. */
export type ReadReport = { readonly objects: number; readonly unread: readonly Unread[]; readonly notes?: readonly string[] };
