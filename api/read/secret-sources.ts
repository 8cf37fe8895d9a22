import { ENCODINGS, type Encoding } from './file-content.ts';
import { isMap, textAt, valueAt, type ManifestDocument, type Path } from './manifest-document.ts';
import { ofKind, type Resource } from './read-resources.ts';

/** Path of the kubeadm configuration in each kind that has one. */
export const CONFIG_PATHS: Readonly<Partial<Record<Resource['kind'], Path>>> = {
  KubeadmControlPlane: ['spec', 'kubeadmConfigSpec'],
  KubeadmConfigTemplate: ['spec', 'template', 'spec'],
};

/** A field that takes its value from a Secret: files[].contentFrom or users[].passwdFrom. */
export type SecretSource = {
  readonly document: ManifestDocument;
  /** Path of the map with the Secret's name and key. */
  readonly path: Path;
  readonly secret: string;
  readonly key: string | undefined;
  /** 'passwd' for the password hash of a user, else the encoding of the file's content. */
  readonly use: 'passwd' | Encoding;
};

/** Returns all fields of kubeadm's configurations that take their value from a Secret, in the order of the documents. */
export const listSecretSources = (resources: readonly Resource[]): readonly SecretSource[] =>
  resources.flatMap(({ kind, document }) => {
    const config = CONFIG_PATHS[kind];
    if (config === undefined) return [];
    return [
      ...listIn(document, [...config, 'files'], ['contentFrom', 'secret']),
      ...listIn(document, [...config, 'users'], ['passwdFrom', 'secret']),
    ];
  });

const listIn = (document: ManifestDocument, list: Path, field: Path): readonly SecretSource[] => {
  const items = valueAt(document, list);
  if (!Array.isArray(items)) return [];
  return items.flatMap((_item: unknown, index): readonly SecretSource[] => {
    const path: Path = [...list, index, ...field];
    const secret = textAt(document, [...path, 'name']);
    if (!isMap(valueAt(document, path)) || secret === undefined) return [];
    const encoding = ENCODINGS.find((known) => known === textAt(document, [...list, index, 'encoding'])) ?? '';
    return [{ document, path, secret, key: textAt(document, [...path, 'key']), use: field[0] === 'passwdFrom' ? 'passwd' : encoding }];
  });
};

/**
 * Returns all references from SSHHostPools to Secrets with SSH keys, for a whole pool or for one host. `path` points to
 * the name.
 */
export const listKeyReferences = (resources: readonly Resource[]): readonly Omit<SecretSource, 'key' | 'use'>[] =>
  ofKind(resources, 'SSHHostPool').flatMap(({ document }) => {
    const hosts = valueAt(document, ['spec', 'hosts']);
    const owners: readonly Path[] = [
      ['spec'],
      ...(Array.isArray(hosts) ? hosts.map((_host: unknown, index): Path => ['spec', 'hosts', index]) : []),
    ];
    return owners.flatMap((owner) => {
      const path: Path = [...owner, 'sshKeySecretRef', 'name'];
      const secret = textAt(document, path);
      return secret === undefined ? [] : [{ document, path, secret }];
    });
  });

/** Returns the environment variables of provisioners that take their value from a Secret. */
export const listVariableSources = (resources: readonly Resource[]): readonly SecretSource[] =>
  ofKind(resources, 'SSHHostPool').flatMap(({ document }) =>
    listIn(document, ['spec', 'provisioner', 'env'], ['valueFrom', 'secretKeyRef']),
  );
