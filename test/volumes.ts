import { ALLOW_DATA_LOSS_ANNOTATION } from '../api/annotations.ts';

/** Returns a bound `local` PersistentVolume on a Node, and its claim shop/NAME, as the API server would list them. */
export function localVolume(name: string, node: string, storageClassName = 'local') {
  const hostname = { key: 'kubernetes.io/hostname', operator: 'In', values: [node] } as const;
  const volume = {
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: { name: `pv-${name}` },
    spec: {
      storageClassName,
      local: { path: `/var/data/${name}` },
      claimRef: { namespace: 'shop', name },
      nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [hostname] }] } },
    },
    status: { phase: 'Bound' },
  };
  const claim = {
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: { namespace: 'shop', name, uid: `uid-${name}` },
    spec: { storageClassName, volumeName: volume.metadata.name },
  };
  return [volume, claim] as const;
}

/** A StorageClass whose volumes Slipway may delete with their Machines. */
export const scratchClass = {
  apiVersion: 'storage.k8s.io/v1',
  kind: 'StorageClass',
  metadata: { name: 'scratch', annotations: { [ALLOW_DATA_LOSS_ANNOTATION]: 'true' } },
};
