import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { keepSchedule } from '../backup/wanted-schedule.ts';
import type { Owner } from '../state/owner.ts';
import { goBack } from '../recovery/go-back.ts';

/** Fields that are not part of an owner's template. An undo leaves them as they are. */
const ofBoth = ['replicas', 'metadata', 'machineNaming', 'rollout', 'safeguards'] as const;
const ofControlPlane = [...ofBoth, 'remediation', 'secretsKey'] as const;
const ofDeployment = [...ofBoth, 'maxInFlight', 'minReadySeconds', 'progressDeadlineSeconds', 'deletePolicy'] as const;

/**
 * Reverts a control plane's or MachineDeployment's template to an earlier revision, like `kubectl rollout undo`. Replicas, safeguards, and
 * rollout and remediation settings keep their current values. Without `owner`, returns the whole earlier revision.
 * @returns undefined if `owner` did not exist in that revision
 */
export function withEarlierTemplate(
  current: DesiredCluster,
  earlier: DesiredCluster,
  owner: Owner | undefined,
): DesiredCluster | undefined {
  if (owner === undefined) return goBack(keepSchedule(earlier, current), current);
  if (owner.role === 'control-plane') {
    if (earlier.controlPlane.name !== owner.name) return undefined;
    return goBack({ ...current, controlPlane: keeping(earlier.controlPlane, current.controlPlane, ofControlPlane) }, current);
  }
  const before = earlier.machineDeployments.find(({ name }) => name === owner.name);
  if (before === undefined) return undefined;
  const machineDeployments = current.machineDeployments.map((deployment) =>
    deployment.name === owner.name ? keeping(before, deployment, ofDeployment) : deployment,
  );
  return goBack({ ...current, machineDeployments }, current);
}

/** Returns a copy of `earlier` in which the listed fields have their values from `current`. */
function keeping<Wanted extends object>(earlier: Wanted, current: Wanted, fields: readonly (keyof Wanted)[]): Wanted {
  const kept = { ...earlier };
  for (const field of fields) {
    if (current[field] === undefined) delete kept[field];
    else kept[field] = current[field];
  }
  return kept;
}
