import { noDetector, noEgress, publishedBefore, wantedPublished } from '../rollout/published.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { Operation } from '../state/operation.ts';
import { type LanePlan, runningSteps, type WantedStep } from '../state/plan-parts.ts';
import { bootstraps } from '../steps/step-kinds.ts';

/**
 * Plans changes that need no new Machines: labels and taints of Nodes, node-problem-detector, and the ClusterEgress.
 * @param operation operation that the steps would belong to
 */
export function planInPlace(state: ClusterState, operation: Operation | undefined): LanePlan {
  if (state.published === undefined) return { start: [], waiting: [] };
  const { nodes, detector = noDetector, egress = noEgress, secretsKey = '0' } = wantedPublished(state.desired, state.desired.controlPlane);
  const before = publishedBefore(state);
  const steps = (
    [
      ['UpdateNodes', before.nodes, nodes, 'labels and taints need no new Machine'],
      ['ConfigureDetector', before.detector ?? noDetector, detector, 'a change of node-problem-detector needs no new Machine'],
      ['ConfigureEgress', before.egress ?? noEgress, egress, 'a proxy and registries need no new Machine'],
      ['RotateSecretsKey', before.secretsKey ?? '0', secretsKey, 'a new encryption key needs no new Machine'],
    ] as const
  ).flatMap(([kind, has, brings, reason]): WantedStep[] =>
    has === brings ? [] : [{ kind, purpose: 'settings', brings, reasons: [reason] }],
  );
  // Waits for other operations' joins before updating Nodes, because a running join would still apply the old labels and taints.
  const joining = runningSteps(state).filter((step) => bootstraps.includes(step.kind) && step.operation !== operation?.id);
  if (steps.length === 0 || joining.length === 0) return { start: steps, waiting: [] };
  const machines = joining.map(({ machine }) => machine).join(', ');
  const reasons = [`Nodes get the new settings once ${machines} ${joining.length === 1 ? 'has' : 'have'} joined`];
  return { start: [], waiting: [{ subject: state.desired.controlPlane.name, role: 'control-plane', reasons }] };
}
