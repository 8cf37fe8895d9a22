import * as fc from 'fast-check';
import type { KubernetesPod } from '../../domain/autoscaler/read/kubernetes-pod.ts';
import type { KubernetesClaim, KubernetesStorageClass, KubernetesVolume } from '../../domain/autoscaler/read/read-claims.ts';

export const driver = 'disk.example.com';
const zone = 'topology.kubernetes.io/zone';
const on = (...hostnames: readonly string[]) => ({
  nodeAffinity: {
    required: {
      nodeSelectorTerms: [{ matchExpressions: [{ key: 'kubernetes.io/hostname', operator: 'In' as const, values: hostnames }] }],
    },
  },
});

/** PersistentVolumes to which the generated claims are bound, by kind of claim. */
const bound: Readonly<Record<string, { readonly labels?: Readonly<Record<string, string>>; readonly spec?: KubernetesVolume['spec'] }>> = {
  'for-one-pod': {},
  anywhere: {},
  'in-zone-a': { labels: { [zone]: 'a' } },
  'in-two-zones': { labels: { [zone]: 'a__b' } },
  'labelled-long-ago': { labels: { 'failure-domain.beta.kubernetes.io/zone': 'a' } },
  'on-one-node': { spec: on('n-0') },
  'being-deleted': {},
};

/** StorageClasses of the generated claims that are not bound to a volume yet. */
const classes: Readonly<Record<string, Omit<KubernetesStorageClass, 'metadata'>>> = {
  'made-at-once': { provisioner: driver, volumeBindingMode: 'Immediate' },
  'made-anywhere': { provisioner: driver, volumeBindingMode: 'WaitForFirstConsumer' },
  'made-in-zone-b': {
    provisioner: driver,
    volumeBindingMode: 'WaitForFirstConsumer',
    allowedTopologies: [{ matchLabelExpressions: [{ key: zone, values: ['b'] }] }],
  },
  'made-by-hand': { provisioner: 'kubernetes.io/no-provisioner', volumeBindingMode: 'WaitForFirstConsumer' },
};

export const anyBound = fc.constantFrom('anywhere', 'in-two-zones', 'for-one-pod');
export const anyKinds: fc.Arbitrary<readonly string[]> = fc.uniqueArray(
  fc.constantFrom(...Object.keys(bound), ...Object.keys(classes), 'lost', 'not-there'),
  { minLength: 1, maxLength: 2 },
);

/** Statically provisioned PersistentVolumes to which claims can bind later. */
export const anyMadeByHand = fc.constantFrom([], [on('n-0')], [on('n-1'), on('n-2', 'n-3')]);

export type Mount = { readonly namespace: string; readonly pod: string; readonly kind: string };

/**
 * Returns the name of a Pod's PersistentVolumeClaim. Each Pod has its own claims, except that the first running Pod shares the
 * ReadWriteOncePod claim of the Pod being scheduled.
 */
const claimOf = ({ pod, kind }: Mount) => `${kind}-${kind === 'for-one-pod' && pod === 'p-0' ? 'asked' : pod}`;

export function volumesOf(mounts: readonly Mount[]): Pick<KubernetesPod['spec'], 'volumes'> {
  return mounts.length === 0
    ? {}
    : { volumes: mounts.map((mount) => ({ name: mount.kind, persistentVolumeClaim: { claimName: claimOf(mount) } })) };
}

/** Returns the PersistentVolumeClaims, PersistentVolumes and StorageClasses for the volumes that the generated Pods mount. */
export function makeStorage(mounts: readonly Mount[], madeByHand: readonly KubernetesVolume['spec'][]) {
  const all = [...new Map(mounts.map((mount) => [`${mount.namespace}-${claimOf(mount)}`, mount])).entries()].filter(
    ([, { kind }]) => kind !== 'not-there',
  );
  const used = new Set(mounts.map(({ kind }) => kind).filter((kind) => kind in classes));
  const byHand = used.has('made-by-hand') ? madeByHand : [];
  return {
    claims: all.map(([volumeName, mount]): KubernetesClaim => {
      const { namespace, kind } = mount;
      const spec = {
        accessModes: [kind === 'for-one-pod' ? 'ReadWriteOncePod' : 'ReadWriteOnce'],
        resources: { requests: { storage: '1Gi' } },
      };
      const metadata = { namespace, name: claimOf(mount) };
      if (kind in classes) return { metadata, spec: { ...spec, storageClassName: kind } };
      const annotations = { 'pv.kubernetes.io/bind-completed': 'yes' };
      return Object.assign(
        {
          metadata: { ...metadata, annotations, ...(kind === 'being-deleted' && { deletionTimestamp: '2026-12-20T11:00:00Z' }) },
          spec: { ...spec, volumeName },
        },
        kind === 'lost' && { status: { phase: 'Lost' } },
      );
    }),
    volumes: [
      ...all.flatMap(([name, { kind }]): readonly KubernetesVolume[] => {
        const made = bound[kind];
        if (made === undefined) return [];
        const csi = { driver, volumeHandle: name };
        return [{ metadata: { name, labels: made.labels ?? {} }, spec: { ...made.spec, claimRef: {}, csi } }];
      }),
      ...byHand.map((spec, index) => ({
        metadata: { name: `by-hand-${index}` },
        spec: { ...spec, storageClassName: 'made-by-hand', accessModes: ['ReadWriteOnce'], capacity: { storage: '1Gi' } },
        status: { phase: 'Available' },
      })),
    ],
    storageClasses: [...used].map((name): KubernetesStorageClass => ({ metadata: { name }, ...classes[name] })),
  };
}
