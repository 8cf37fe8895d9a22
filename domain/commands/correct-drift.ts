import { compareDesired, describeChange } from '../../api/compare/compare-desired.ts';
import { automatic } from '../state/operation.ts';
import { pauseOf } from '../state/pause-cluster.ts';
import { changeDesired, hasRolloutLeft } from './change-cluster.ts';
import { awaitsIsolation } from '../access/isolation.ts';
import { planInPlace } from '../plan/plan-in-place.ts';
import { leftCordoned } from '../progress/cordons.ts';
import { startAutomatic } from '../state/accept-command.ts';
import { currentOperation, type ClusterState } from '../state/cluster-state.ts';
import type { Drift } from '../state/control-plane-health.ts';
import { forgetDrift } from '../state/forget-health.ts';
import { operationOfOwner, plannedOperations } from '../state/operations-of.ts';
import { ownerOfControlPlane, ownerOf, type Owner, machinesOf, ownersIn } from '../state/owner.ts';
import type { StepKind } from '../state/step.ts';
import { noFirewall, publishedBefore, recordPublished } from '../rollout/published.ts';
import { mayRemediate } from '../remediation/decide-remediation.ts';
import { isWaitingForWindow } from '../state/windows.ts';
import { hasRank } from '../state/operation-kinds.ts';
import { isStaying } from '../state/machine.ts';
import { lacksMachines } from '../plan/name-machines.ts';
import { touchesOwner } from '../state/scope.ts';

/** Starts an operation that restores settings which were removed or changed outside of Slipway. */
export function correctDrift(state: ClusterState, now: number): ClusterState {
  if (!mayRemediate(state) || state.health?.quorumLost !== undefined) return state;
  const corrections = [finishAdoption, restoreSettings, applyMissingSettings, uncordonPatched, bringFirewall];
  return corrections.reduce((before, correct) => correct(before, now), state);
}

/** Gives an older or adopted cluster on hosts the firewall, once nothing else is left to do. After an abort, only an apply tries again. */
function bringFirewall(state: ClusterState, now: number): ClusterState {
  const { desired, health } = state;
  const isUndecided =
    desired.controlPlane.infrastructure.ssh !== undefined && (desired.firewall ?? publishedBefore(state).firewall) === undefined;
  if (!isUndecided || health?.apiSilentSince !== undefined || plannedOperations(state).length > 0 || hasRolloutLeft(state)) return state;
  if (pauseOf(state, ownerOfControlPlane(desired)) !== undefined) return state;
  const walled = { ...desired, firewall: {} };
  const reason = 'a cluster on hosts gets the firewall, unless its ClusterSafeguards say firewall: false';
  const start = {
    actor: automatic,
    onFailure: 'block',
    reason,
    changes: compareDesired(desired, walled).map(describeChange),
    now,
  } as const;
  return recordPublished('firewall')(changeDesired(state, { verb: 'apply', desired: walled }, start), { brings: noFirewall });
}

/**
 * Starts an operation for the Machines that an adoption has found half made or missing. The adoption itself changes nothing, and an apply
 * of the same manifest would start no operation.
 */
function finishAdoption(state: ClusterState, now: number): ClusterState {
  const isUntouchedSince = (owner: Owner): boolean => {
    const last = state.operations.findLast(({ scope }) => touchesOwner(scope, owner));
    return hasRank(last, 'set-up') && last?.phase === 'Succeeded';
  };
  const scope = ownersIn(state.desired).filter(
    (owner) => isUntouchedSince(owner) && (lacksMachines(state, owner) || !machinesOf(state.machines, owner).every(isStaying)),
  );
  const reason = 'the adoption has found Machines that are half made or missing';
  return scope.length === 0 ? state : startAutomatic(state, { verb: 'scale', scope, reason, now });
}

/**
 * Starts an operation that uncordons a Node that a host patch left cordoned. Does nothing while another operation changes the Node's
 * control plane or MachineDeployment, because that operation uncordons the Node.
 */
function uncordonPatched(state: ClusterState, now: number): ClusterState {
  const machine = leftCordoned(state).find((each) => operationOfOwner(state, ownerOf(each)) === undefined);
  if (machine === undefined) return state;
  const reason = `an earlier operation left Node ${machine.name} cordoned`;
  const scope = [{ ...ownerOf(machine), machine: machine.name }];
  return startAutomatic(state, { verb: 'repair', scope, reason, now });
}

/**
 * Starts an operation that applies settings of the manifest that never reached the cluster. Release 8f7c8551 lost such settings if a user
 * applied them while a Machine was joining.
 */
function applyMissingSettings(state: ClusterState, now: number): ClusterState {
  const controlPlane = ownerOfControlPlane(state.desired);
  if (state.phase !== 'Provisioned' || operationOfOwner(state, controlPlane) !== undefined) return state;
  const changes = planInPlace(state, currentOperation(state)).start.map(({ kind }) => missing[kind] ?? kind);
  if (changes.length === 0) return state;
  const reason = `the manifest asks for it: ${changes.join('; ')}`;
  return startAutomatic(state, { verb: 'repair', scope: [controlPlane], reason, changes, now });
}

const missing: Partial<Readonly<Record<StepKind, string>>> = {
  UpdateNodes: 'labels, annotations or taints of Nodes differ from the manifest',
  RotateSecretsKey: 'Secrets are not encrypted with the key of the manifest',
  ConfigureDetector: "node-problem-detector's setup differs from the manifest",
  ConfigureFirewall: 'the firewall of hosts differs from the manifest',
  ConfigureEgress: 'the proxy or the registries of Machines differ from the manifest',
};

/** Placeholder for the recorded hash of a setting that has drifted. It matches no real hash, so the planner applies the setting again. */
const changedByHand = 'changed by hand';

/**
 * Starts an operation that corrects drift, for example of the load balancer or of Node labels. The operation reruns the original setup
 * steps, which restore only what is missing. Does nothing while another operation changes the control plane, unless it waits for a window.
 */
function restoreSettings(state: ClusterState, now: number): ClusterState {
  const controlPlane = ownerOfControlPlane(state.desired);
  const operation = operationOfOwner(state, controlPlane);
  // kubeadm's configuration is left to a rollout that waits for a window, because an upload would already contain the new version.
  const drift = (state.health?.drift ?? [])
    .filter(({ part }) => part !== 'kubeadm configuration' || operation === undefined)
    // The bindings of a tenant that waits for its isolation are missing on purpose.
    .filter(({ part }) => part !== 'kept objects' || !awaitsIsolation(state));
  if (drift.length === 0 || (operation !== undefined && !isWaitingForWindow(state, operation))) return state;
  const has = (part: Drift['part']): boolean => drift.some((found) => found.part === part);
  const changes = drift.map(({ reason }) => reason);
  const changed = {
    ...(has('nodes') ? { nodes: changedByHand } : {}),
    ...(has('kubeadm configuration') ? { config: changedByHand } : {}),
  };
  const unmade: ClusterState = {
    ...forgetDrift(state),
    ...(has('endpoint') ? { infrastructureReady: false } : {}),
    ...(has('network add-on') || has('kept objects') ? { addonsReady: false } : {}),
    ...(has('nodes') || has('kubeadm configuration') ? { published: { ...publishedBefore(state), ...changed } } : {}),
  };
  return startAutomatic(unmade, { verb: 'repair', scope: [controlPlane], reason: changes.join('; ').slice(0, 1000), changes, now });
}
