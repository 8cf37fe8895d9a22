import type { Signal } from '../../api/remediation.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { wellAgain } from '../state/control-plane-health.ts';
import { automatic } from '../state/operation.ts';
import { lastAction, remediationOf, type Remediation } from '../state/remediation.ts';
import { currentAlerts } from './alerts.ts';
import { replaceRemediation } from '../state/record-remediation.ts';

/** Health signals that are certainly over once the Machine runs and its Node is Ready. */
const ofReadiness: readonly Signal[] = [
  'Ready=Unknown',
  'Ready=False',
  'MachineStopped',
  'alert/KubeNodeNotReady',
  'alert/KubeNodeUnreachable',
];

/**
 * Returns the remediation that is replacing this Machine, if it can still be cancelled when the Machine recovers. It cannot if a user
 * requested it, the drain is over, or the Node was deleted and so has lost its labels and taints. During the drain it can only if the
 * cause was a NotReady Node, because draining may hide other faults.
 */
export function revocableReplacement(state: ClusterState, name: string): Remediation | undefined {
  const remediation = remediationOf(state, name);
  if (remediation?.phase !== 'Replacing' || remediation.asked === true || remediation.signal === 'NodeGone') return undefined;
  const machine = state.machines.find((each) => each.name === name);
  if (machine?.deletion?.actor !== automatic) return undefined;
  return machine.phase === 'Running' || (machine.returnsTo === 'Running' && isForReadiness(remediation)) ? remediation : undefined;
}

function isForReadiness(remediation: Remediation): boolean {
  return lastAction(remediation) === 'reprovision' && ofReadiness.includes(remediation.signal);
}

/** True if Slipway cancels the replacement of this Machine when the removal step finds its Node Ready again. */
export function staysIfReady(state: ClusterState, name: string): boolean {
  const remediation = revocableReplacement(state, name);
  return remediation !== undefined && isForReadiness(remediation);
}

/** True if a Machine no longer needs to be replaced, because the health watch has seen it healthy since the replacement was decided. */
export function isWellAgain(state: ClusterState, name: string): boolean {
  const decidedAt = revocableReplacement(state, name)?.tried.at(-1)?.at;
  if (decidedAt === undefined || currentAlerts(state).some(({ machine }) => machine === name)) return false;
  return (state.health?.nodes ?? []).some(({ machine, signal, since }) => machine === name && signal === wellAgain && since >= decidedAt);
}

/** Records that a person has asked to replace a Machine that Slipway is already replacing. It is then removed even if it recovers. */
export function confirmReplacement(state: ClusterState, name: string, actor: string): ClusterState {
  const remediation = actor === automatic ? undefined : revocableReplacement(state, name);
  return remediation === undefined ? state : replaceRemediation(state, remediation, { ...remediation, asked: true });
}
