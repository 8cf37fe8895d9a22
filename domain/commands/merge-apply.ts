import { DELETION_PROTECTION_ANNOTATION, isProtected, withProtection } from '../../api/annotations.ts';
import { compareDesired, type DesiredChange } from '../../api/compare/compare-desired.ts';
import type { DesiredCluster, DesiredMachineDeployment } from '../../api/desired-cluster.ts';
import { usualReplicas } from '../../api/usual-replicas.ts';
import { keepPodNetwork, withoutMarks } from '../state/new-cluster.ts';
import { ownersIn, findDesired, mapOwners, kindOf, type Owner } from '../state/owner.ts';
import { RENAMED_FIELDS } from '../../api/validation/renamed-fields.ts';
import type { FieldOverride } from '../state/cluster-state.ts';
import { settleSafeguards } from './settle-safeguards.ts';

export type ApplyConflict = { readonly change: DesiredChange; readonly override: FieldOverride };

type Merge = { readonly current: DesiredCluster; readonly overrides: readonly FieldOverride[]; readonly manifest: DesiredCluster };

export type MergedApply = {
  /** Specification of the cluster after the apply. */
  readonly desired: DesiredCluster;
  readonly changes: readonly DesiredChange[];
  /** Changes that would overwrite a value that a command set since the last apply. */
  readonly conflicts: readonly ApplyConflict[];
  /** Fields that still have a value from a command such as `scale`, instead of from the manifest, after the apply. */
  readonly overrides: readonly FieldOverride[];
};

/**
 * Merges a manifest into the current specification, like `kubectl apply`. Replicas that the manifest omits keep their value. If a command
 * has set a field since the last apply, reports a conflict instead of silently overwriting it.
 */
export function mergeApply({ current, overrides, manifest }: Merge): MergedApply {
  const marked = leaveToAutoscaler(settleSafeguards(inheritProtection(keepPodNetwork(manifest, current), current), current), overrides);
  const { desired, restarted } = keepRestarts(current, keepReplicas(current, marked, overrides), overrides);
  const changes = compareDesired(current, desired);
  const leftOut = new Set([...leftOutFields(marked), ...restarted]);
  const conflicts = changes.flatMap((change) => {
    const override = overrides.find(({ field }) => field === storedName(change.field));
    return override === undefined || override.instead !== undefined || restarted.has(override.field) ? [] : [{ change, override }];
  });
  // A field stays recorded as set by a command such as `scale` only if the manifest omits it. Otherwise the manifest owns it again.
  return { desired, changes, conflicts, overrides: overrides.filter(({ field }) => leftOut.has(field)) };
}

/** A manifest ends the deletion protection only by naming it. */
function inheritProtection(manifest: DesiredCluster, current: DesiredCluster): DesiredCluster {
  const isKept = isProtected(current.metadata) && !(DELETION_PROTECTION_ANNOTATION in manifest.metadata.annotations);
  return isKept ? { ...manifest, metadata: withProtection(manifest.metadata) } : manifest;
}

/** Ignores the replicas in an applied manifest if they are unchanged since autoscaling began, so that the autoscaler's number stays. */
function leaveToAutoscaler(manifest: DesiredCluster, overrides: readonly FieldOverride[]): DesiredCluster {
  const isSame = ({ name, replicas }: DesiredMachineDeployment): boolean =>
    overrides.some(({ field, instead }) => instead === replicas && field === replicasField({ role: 'worker', name }));
  const machineDeployments = manifest.machineDeployments.map((deployment) =>
    isSame(deployment) ? { ...deployment, replicasLeftOut: true as const } : deployment,
  );
  return { ...manifest, machineDeployments };
}

/**
 * Keeps the current replicas if the manifest omits them. An autoscaled group is clamped to its minimum and maximum size, unless a user set
 * its replicas and those limits are unchanged.
 */
function keepReplicas(current: DesiredCluster, manifest: DesiredCluster, overrides: readonly FieldOverride[]): DesiredCluster {
  const plain = withoutMarks(manifest);
  const controlPlane =
    manifest.controlPlane.replicasLeftOut === true
      ? { ...plain.controlPlane, replicas: current.controlPlane.replicas }
      : plain.controlPlane;
  const machineDeployments = plain.machineDeployments.map((deployment, index) => {
    const isLeftOut = manifest.machineDeployments[index]?.replicasLeftOut === true;
    const existing = current.machineDeployments.find(({ name }) => name === deployment.name);
    if (!isLeftOut || existing === undefined) return deployment;
    const field = replicasField({ role: 'worker', name: deployment.name });
    const isChosen = overrides.some((override) => override.field === field && override.instead === undefined);
    const [before, after] = [existing, deployment].map(({ metadata }) => metadata?.annotations);
    const isAsBefore = usualReplicas(before, existing.replicas) === usualReplicas(after, existing.replicas);
    return { ...deployment, replicas: isChosen && isAsBefore ? existing.replicas : usualReplicas(after, existing.replicas) };
  });
  return { ...plain, controlPlane, machineDeployments };
}

/**
 * Keeps the rollout.after time that `slipway restart` set, unless the manifest has a later one. Otherwise, applying the manifest again
 * would stop a restart half-way.
 * @returns the specification, and the names of the fields whose time was kept
 */
function keepRestarts(current: DesiredCluster, manifest: DesiredCluster, overrides: readonly FieldOverride[]) {
  const restarted = new Set<string>();
  const desired = mapOwners(manifest, (wanted, owner) => {
    const after = findDesired(current, owner)?.rollout?.after;
    const field = restartField(owner);
    const isRestarted = after !== undefined && overrides.some((override) => override.field === field);
    if (!isRestarted || (wanted.rollout?.after ?? 0) >= after) return wanted;
    restarted.add(field);
    return { ...wanted, rollout: { ...wanted.rollout, after } };
  });
  return { desired, restarted };
}

/**
 * Returns the key under which Slipway records that a command such as `scale` has overridden a manifest field. Keys use Cluster API's
 * v1beta1 field names, because existing records and backups contain them.
 */
export function storedName(field: string): string {
  const [renamed] = RENAMED_FIELDS.filter(
    ({ kinds, v1beta2 }) => kinds.some((kind) => field.startsWith(`${kind}/`)) && `${field}.`.includes(`.${v1beta2}.`),
  ).toSorted((a, b) => b.v1beta2.length - a.v1beta2.length);
  if (renamed !== undefined) return field.replace(`.${renamed.v1beta2}`, `.${renamed.v1beta1}`);
  return field.replace(/^Dev(.*\.spec)\.backend(?:\.docker)?\./, 'Docker$1.');
}

/** True if a key that `storedName` has made names a field of this owner or of a template that the owner refers to. */
export function isFieldOf(stored: string, { role, name }: Owner): boolean {
  const object = `${kindOf(role)}/${name}`;
  return stored === object || stored.startsWith(`${object}.`) || stored.includes(`(${object})`);
}

/** Returns the key under which an override of an owner's spec.rollout.after is stored. The key uses the v1beta1 name. */
function restartField({ role, name }: Owner): string {
  return `${kindOf(role)}/${name}.spec.rolloutAfter`;
}

function leftOutFields(manifest: DesiredCluster): readonly string[] {
  return ownersIn(manifest)
    .filter((owner) => findDesired(manifest, owner)?.replicasLeftOut === true)
    .map(replicasField);
}

export function replicasField({ role, name }: Owner): string {
  return `${kindOf(role)}/${name}.spec.replicas`;
}
