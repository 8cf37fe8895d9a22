import type { Metadata } from './desired-cluster.ts';
import { AFTER_CHARTS_ANNOTATION } from './helm-release.ts';
import type { Check } from './validation/wrong.ts';

/** Annotations that decide whether and how Machines and clusters are removed, and kube-proxy's mode. */

export type Annotations = Metadata['annotations'];

/** "true" on a StorageClass, a pool, its template or a Machine: Slipway may delete the volumes with their Machine. */
export const ALLOW_DATA_LOSS_ANNOTATION = 'slipway.dev/allow-data-loss';

/** "true" on a Cluster: `slipway delete cluster` is refused. */
export const DELETION_PROTECTION_ANNOTATION = 'slipway.dev/deletion-protection';

/** On a KubeadmControlPlane or MachineDeployment: whether its hosts get a new Kubernetes version in place or by replacement. */
export const UPGRADE_ANNOTATION = 'slipway.dev/upgrade';

const UPGRADE_CHOICES = ['in-place', 'replace'] as const;

/** On a Cluster: "iptables" (the default) or "nftables". Cluster API has no field for it. */
export const KUBE_PROXY_MODE_ANNOTATION = 'slipway.dev/kube-proxy-mode';

/** On any object. "true": `${…}` inside its YAML texts are references too. "false": it has no references. */
export const REFERENCES_ANNOTATION = 'slipway.dev/references';

/** Cluster API's annotations of a Machine. Only their presence counts, not their value. */
export const MACHINE_ANNOTATIONS = {
  deleteFirst: 'cluster.x-k8s.io/delete-machine',
  skipRemediation: 'cluster.x-k8s.io/skip-remediation',
  skipDrain: 'machine.cluster.x-k8s.io/exclude-node-draining',
  skipVolumeDetach: 'machine.cluster.x-k8s.io/exclude-wait-for-node-volume-detach',
} as const;

/** Cluster API's deletion hooks. An annotation whose key begins with the prefix holds a Machine's removal at that point. */
export const HOOK_PREFIXES = {
  'pre-drain': 'pre-drain.delete.hook.machine.cluster.x-k8s.io',
  'pre-terminate': 'pre-terminate.delete.hook.machine.cluster.x-k8s.io',
} as const;

export type Hook = keyof typeof HOOK_PREFIXES;

export const isHook = (key: string): boolean => Object.values(HOOK_PREFIXES).some((prefix) => key.startsWith(prefix));

/** True if Slipway acts on this annotation of a Machine. */
export const isMachineAnnotation = (key: string): boolean =>
  isHook(key) || key === ALLOW_DATA_LOSS_ANNOTATION || Object.values<string>(MACHINE_ANNOTATIONS).includes(key);

export const allowsDataLoss = (annotations: Annotations = {}): boolean => annotations[ALLOW_DATA_LOSS_ANNOTATION] === 'true';

export const isProtected = ({ annotations }: Metadata): boolean => annotations[DELETION_PROTECTION_ANNOTATION] === 'true';

/** Returns metadata that protects its cluster. */
export const withProtection = (metadata: Metadata): Metadata => ({
  ...metadata,
  annotations: { ...metadata.annotations, [DELETION_PROTECTION_ANNOTATION]: 'true' },
});

/** Returns how the manifest wants an owner's hosts to be upgraded. Undefined: Slipway decides. */
export const upgradeChoice = (metadata: Metadata | undefined): (typeof UPGRADE_CHOICES)[number] | undefined =>
  UPGRADE_CHOICES.find((choice) => choice === metadata?.annotations[UPGRADE_ANNOTATION]);

const VALUES: ReadonlyMap<string, readonly string[]> = new Map<string, readonly string[]>([
  [ALLOW_DATA_LOSS_ANNOTATION, ['true', 'false']],
  [DELETION_PROTECTION_ANNOTATION, ['true', 'false']],
  [AFTER_CHARTS_ANNOTATION, ['true', 'false']],
  [UPGRADE_ANNOTATION, UPGRADE_CHOICES],
  [KUBE_PROXY_MODE_ANNOTATION, ['iptables', 'nftables']],
]);

/** Refuses an unknown value of these annotations, because "yes" would otherwise protect nothing without a word. */
export const checkAnnotationValue =
  (key: string): Check<string> =>
  (value) => {
    const known = VALUES.get(key);
    if (known === undefined || known.includes(value)) return undefined;
    return {
      reason: 'Unsupported value',
      message: 'Slipway does not know this value',
      expected: `use ${known.map((each) => `"${each}"`).join(' or ')}`,
    };
  };
