import { noDetector, noEgress, publishedBefore, wantedPublished, isLoginOutdated, loginHash, noFirewall } from '../rollout/published.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { Operation } from '../state/operation.ts';
import { type LanePlan, runningSteps, type PlannedStep, type WantedStep, controlPlaneWait } from '../state/plan-parts.ts';
import { lacksFirewall } from '../rollout/firewall-change.ts';
import { operationOfStep, ownerOfStep } from '../state/operations-of.ts';
import { findHold } from '../holds/holds.ts';
import { bootstraps, stepKinds } from '../steps/step-kinds.ts';
import { controlPlaneRollout, planUploadConfig } from './control-plane-rollout.ts';
import { outdatedControlPlanes } from '../rollout/rollout-turn.ts';
import { controlPlanesOf, isStaying } from '../state/machine.ts';
import { mustLookFirst } from './plan-facts.ts';

/**
 * Plans changes that need no new Machines: labels and taints of Nodes, node-problem-detector, the ClusterEgress and the firewall.
 * @param operation operation that the steps would belong to
 */
export function planInPlace(state: ClusterState, operation: Operation | undefined): LanePlan {
  if (state.published === undefined) return { start: [], waiting: [] };
  const {
    nodes,
    detector = noDetector,
    egress = noEgress,
    firewall = noFirewall,
    secretsKey = '0',
  } = wantedPublished(state.desired, state.desired.controlPlane);
  const before = publishedBefore(state);
  const steps = (
    [
      ['UpdateNodes', before.nodes, nodes, 'labels and taints need no new Machine'],
      ['ConfigureDetector', before.detector ?? noDetector, detector, 'a change of node-problem-detector needs no new Machine'],
      ['ConfigureEgress', before.egress ?? noEgress, egress, 'a proxy and registries need no new Machine'],
      ['ConfigureFirewall', before.firewall ?? noFirewall, firewall, 'hosts change in waves, and go back if the cluster stops serving'],
      ['RotateSecretsKey', before.secretsKey ?? '0', secretsKey, 'a new encryption key needs no new Machine'],
    ] as const
  ).flatMap(([kind, has, brings, reason]): WantedStep[] => {
    const isFirstFirewall = kind === 'ConfigureFirewall' && brings !== noFirewall && lacksFirewall(state);
    return has === brings ? [] : [{ kind, purpose: 'settings', brings, reasons: [reason], ...(isFirstFirewall && { isFirstFirewall }) }];
  });
  // Waits for other operations' joins before updating Nodes, because a running join would still apply the old labels and taints.
  const joining = runningSteps(state).filter((step) => bootstraps.includes(step.kind) && step.operation !== operation?.id);
  if (steps.length === 0 || joining.length === 0) return { start: steps, waiting: [] };
  const machines = joining.map(({ machine }) => machine).join(', ');
  const reasons = [`Nodes get the new settings once ${machines} ${joining.length === 1 ? 'has' : 'have'} joined`];
  return { start: [], waiting: [{ subject: state.desired.controlPlane.name, role: 'control-plane', reasons }] };
}

const isFirewall = ({ kind }: PlannedStep): boolean => kind === 'ConfigureFirewall';
const disturbs = ({ kind }: PlannedStep): boolean => stepKinds[kind].disturbs !== 'nothing' && kind !== 'RestartMachine';

/**
 * Keeps steps that disturb the cluster apart from a change of the firewall, which would take their effects for its own and go back. The
 * firewall does not wait for drains of workers and for removals, which can take days; it leaves their Machines out of its checks.
 */
export function firewallFirst(state: ClusterState, lanes: readonly LanePlan[]): readonly LanePlan[] {
  if (state.desired.firewall === undefined) return lanes;
  const isDue = (step: WantedStep): boolean =>
    isFirewall(step) &&
    operationOfStep(state, step)?.phase === 'Running' &&
    findHold(state, { purpose: step.purpose, owner: ownerOfStep(state, step), step }) === undefined;
  const running = runningSteps(state);
  if (!running.some(isFirewall) && !lanes.some(({ start }) => start.some(isDue))) return lanes;
  const busy = running.find((step) => disturbs(step) && step.kind !== 'RemoveMachine' && ownerOfStep(state, step).role === 'control-plane');
  const reasons = [busy === undefined ? 'the firewall changes first' : `the firewall changes once ${busy.id} has ended`];
  return lanes.map((lane) => {
    const held = lane.start.filter((step) => (isFirewall(step) ? busy !== undefined : disturbs(step)));
    const waits = held.map((step) => ownerOfStep(state, step)).map(({ name: subject, role }) => ({ subject, role, reasons }));
    return { ...lane, start: lane.start.filter((step) => !held.includes(step)), waiting: [...lane.waiting, ...waits] };
  });
}

/**
 * Plans a change of the ClusterLogin. It waits until the control plane is complete and nothing else changes it, because a Machine that has
 * yet to join may have the old settings, and API servers may restart.
 */
export function planLogin(state: ClusterState, operation: Operation): LanePlan {
  if (!isLoginOutdated(state)) return { start: [], waiting: [] };
  const { controlPlane, oidc } = state.desired;
  const machines = controlPlanesOf(state.machines);
  const rollout = controlPlaneRollout(state);
  const isComplete = machines.length === controlPlane.replicas && machines.every((each) => each.phase === 'Running' && isStaying(each));
  const isRolling = outdatedControlPlanes(state).size > 0 && rollout.heldUp?.person !== true;
  const isUploading = mustLookFirst(operation) && planUploadConfig(state, rollout) !== undefined;
  if (!isComplete || isRolling || isUploading) {
    return { start: [], waiting: [controlPlaneWait(state, { reasons: ['the login by OIDC is set once the control plane has changed'] })] };
  }
  return {
    start: [{ kind: 'ConfigureLogin', purpose: 'settings', brings: loginHash(oidc), reasons: ['a login needs no new Machine'] }],
    waiting: [],
  };
}
