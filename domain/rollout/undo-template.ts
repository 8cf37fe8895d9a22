import { defined } from '../../api/defined.ts';
import type { DesiredCluster, DesiredControlPlane, DesiredMachineDeployment } from '../../api/desired-cluster.ts';
import type { Owner } from '../state/owner.ts';

/**
 * Returns the current specification with the owner's template from an earlier revision, like `kubectl rollout undo`.
 * Replicas, safeguards and the settings for rollouts and remediations stay as they are now. Without an owner, returns the whole earlier
 * revision.
 * @returns undefined if the earlier revision does not have this owner
 */
export function withEarlierTemplate(
  current: DesiredCluster,
  earlier: DesiredCluster,
  owner: Owner | undefined,
): DesiredCluster | undefined {
  if (owner === undefined) return earlier;
  if (owner.role === 'control-plane') {
    if (earlier.controlPlane.name !== owner.name) return undefined;
    return { ...current, controlPlane: earlierControlPlane(current.controlPlane, earlier.controlPlane) };
  }
  const before = earlier.machineDeployments.find(({ name }) => name === owner.name);
  if (before === undefined) return undefined;
  const machineDeployments = current.machineDeployments.map((deployment) =>
    deployment.name === owner.name ? earlierDeployment(deployment, before) : deployment,
  );
  return { ...current, machineDeployments };
}

function earlierControlPlane(current: DesiredControlPlane, earlier: DesiredControlPlane): DesiredControlPlane {
  const {
    replicas: _replicas,
    metadata: _metadata,
    rollout: _rollout,
    remediation: _remediation,
    safeguards: _safeguards,
    secretsKey: _key,
    ...template
  } = earlier;
  const { replicas, metadata, rollout, remediation, safeguards, secretsKey } = current;
  return { ...template, replicas, ...defined({ metadata, rollout, remediation, safeguards, secretsKey }) };
}

function earlierDeployment(current: DesiredMachineDeployment, earlier: DesiredMachineDeployment): DesiredMachineDeployment {
  const {
    replicas: _replicas,
    metadata: _metadata,
    rollout: _rollout,
    maxInFlight: _inFlight,
    minReadySeconds: _ready,
    progressDeadlineSeconds: _deadline,
    deletePolicy: _policy,
    safeguards: _safeguards,
    ...template
  } = earlier;
  const { replicas, metadata, rollout, maxInFlight, minReadySeconds, progressDeadlineSeconds, deletePolicy, safeguards } = current;
  return {
    ...template,
    replicas,
    ...defined({ metadata, rollout, maxInFlight, minReadySeconds, progressDeadlineSeconds, deletePolicy, safeguards }),
  };
}
