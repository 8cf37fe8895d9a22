import { decodeContent } from './file-content.ts';
import { LIMITS } from '../limits.ts';
import { listTexts, readSecretData } from './provided-data.ts';
import { findResource, ofKind, type Resource } from './read-resources.ts';

/**
 * Returns whether a manifest's files and add-on objects exceed the size limit once decompressed. This is checked before the cluster is
 * built in memory, because a manifest can refer to one compressed Secret many times.
 */
export const expandsTooFar = (resources: readonly Resource[]): boolean => {
  let bytes = 0;
  for (const size of listSizes(resources)) {
    bytes += size;
    if (bytes > LIMITS.clusterBytes) return true;
  }
  return false;
};

/** Yields the decompressed size of each file and ClusterResourceSet resource lazily, so that the caller can stop at its size limit. */
function* listSizes(resources: readonly Resource[]): Generator<number> {
  const secrets = new Map(
    ofKind(resources, 'Secret').flatMap(({ name, manifest }) =>
      manifest === undefined ? [] : [[name, readSecretData(manifest)] as const],
    ),
  );
  for (const { encoding = '', content = '', contentFrom } of listFiles(resources)) {
    const written =
      contentFrom === undefined ? new TextEncoder().encode(content) : secrets.get(contentFrom.secret.name)?.get(contentFrom.secret.key);
    yield written === undefined ? 0 : (decodeContent(written, encoding)?.length ?? 0);
  }
  for (const { manifest: set } of ofKind(resources, 'ClusterResourceSet')) {
    for (const { kind, name } of set?.spec.resources ?? []) {
      const found = findResource(resources, kind, name)?.manifest;
      if (found !== undefined) yield listTexts(found).reduce((sum, [, text]) => sum + text.length, 0);
    }
  }
}

/** Returns the files of all Machines. Files of a template are listed again for each MachineDeployment that uses it. */
const listFiles = (resources: readonly Resource[]) => [
  ...ofKind(resources, 'KubeadmControlPlane').flatMap(({ manifest }) => manifest?.spec.kubeadmConfigSpec.files ?? []),
  ...ofKind(resources, 'MachineDeployment').flatMap(({ manifest }) => {
    const template = findResource(resources, 'KubeadmConfigTemplate', manifest?.spec.template.spec.bootstrap.configRef.name);
    return template?.manifest?.spec.template.spec.files ?? [];
  }),
];
