import type { RemediationAction } from '../../api/remediation.ts';
import { whyIrreplaceable } from '../network/only-address.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { Machine } from '../state/machine.ts';
import { lastAction, runningRemediation } from '../state/remediation.ts';
import { decideRemediation, isRemediable, mayRemediate } from './decide-remediation.ts';
import { lateStarts } from './late-starts.ts';
import { signalsOf, type SeenSignal } from './signals.ts';

/**
 * A person's request to repair a Machine now, even if something holds automatic repairs. Undefined `rung`: the next
 * repair method that was not tried.
 */
export type RemediateRequest = { readonly machine: string; readonly rung?: RemediationAction };

export type RemediateDecision =
  | {
      readonly action: 'remediate';
      readonly machine: Machine;
      readonly rung: RemediationAction;
      readonly signal: SeenSignal;
      readonly reasons: readonly string[];
    }
  | { readonly action: 'attach'; readonly reasons: readonly string[] }
  | { readonly action: 'refuse'; readonly refusal: 'Conflict' | 'NotFound'; readonly reasons: readonly string[] };

export function decideRemediate(state: ClusterState, { machine: name, rung }: RemediateRequest, now: number): RemediateDecision {
  const machine = state.machines.find((each) => each.name === name);
  if (machine === undefined) {
    return { action: 'refuse', refusal: 'NotFound', reasons: [`cluster ${state.identity.name} has no Machine ${name}`] };
  }
  const late = lateStarts(state).find((each) => each.machine === name && each.since <= now);
  if (!isRemediable(machine) && (late === undefined || (rung ?? 'reprovision') !== 'reprovision')) {
    return {
      action: 'refuse',
      refusal: 'Conflict',
      reasons: [`Machine ${name} is ${machine.phase}: only one that has joined and is to stay is repaired`],
    };
  }
  if (!mayRemediate(state)) {
    return {
      action: 'refuse',
      refusal: 'Conflict',
      reasons: [
        `cluster ${state.identity.name} is ${state.paused === undefined ? 'being made, brought back or deleted' : 'paused'}: nothing is repaired meanwhile`,
      ],
    };
  }
  const current = runningRemediation(state, name);
  if (current !== undefined) return { action: 'attach', reasons: [`Machine ${name} is being repaired: ${lastAction(current)}`] };
  const signal = signalsOf(state).find((seen) => seen.machine === name) ??
    late ?? {
      machine: name,
      signal: 'Requested',
      message: 'a person asked for it',
      since: now,
    };
  const decision = decideRemediation(state, machine, now, true);
  if (decision.action === 'wait') return { action: 'refuse', refusal: 'Conflict', reasons: decision.reasons };
  const next = rung ?? (decision.action === 'none' ? (late === undefined ? 'restart' : 'reprovision') : decision.action);
  const fixed = next === 'restart' ? undefined : whyIrreplaceable(state.desired, machine);
  if (fixed !== undefined) return { action: 'refuse', refusal: 'Conflict', reasons: [fixed] };
  return { action: 'remediate', machine, rung: next, signal, reasons: [`${next} of Machine ${name}`] };
}
