import { operations, type ClusterOperation } from './operations.ts';
import type { RequestOf } from './protocol.ts';
import { takeFault } from './rules/faults.ts';
import type { Refusal, Outcome } from './rules/outcome.ts';
import { settle } from './rules/settle.ts';
import type { FaultEffect, SimulatedCluster } from './rules/state.ts';

type Call<O extends ClusterOperation> = { readonly operation: O; readonly request: RequestOf<O>; readonly now: number };

export type Performed = {
  readonly cluster: SimulatedCluster;
  readonly answer: { readonly value: unknown } | { readonly refused: Refusal };
  /** When the simulator answers the call: now, or, with an injected fault, after some simulated milliseconds or never. */
  readonly delivery: { readonly kind: 'now' } | { readonly kind: 'never' } | { readonly kind: 'late'; readonly milliseconds: number };
};

/**
 * Applies one call to a simulated cluster, and returns the new cluster and the answer. A pure function: the same input always gives the
 * same result.
 */
export function perform<O extends ClusterOperation>(cluster: SimulatedCluster, call: Call<O>): Performed {
  const { operation, request, now } = call;
  const settled = settle(cluster, now);
  if (operation.startsWith('control/')) return evaluate(settled, call);
  const struck = takeFault(settled, { operation, ...subject(request) });
  const { effect } = struck;
  if (effect === undefined) return evaluate(struck.cluster, call);
  if (effect.kind === 'late') return { ...evaluate(struck.cluster, call), delivery: { kind: 'late', milliseconds: effect.milliseconds } };
  const performed = effect.after === true ? evaluate(struck.cluster, call) : { cluster: struck.cluster, answer: { value: null } };
  return { cluster: performed.cluster, ...withhold(effect, operation) };
}

/** Runs a call on a simulated cluster without injecting faults. The simulator repeats this while the call waits for an event. */
export function evaluate<O extends ClusterOperation>(cluster: SimulatedCluster, call: Call<O>): Performed {
  const outcome: Outcome<unknown> = operations[call.operation](settle(cluster, call.now), call.request);
  const answer = outcome.refused === undefined ? { value: outcome.value } : { refused: outcome.refused };
  return { cluster: settle(outcome.cluster, call.now), answer, delivery: { kind: 'now' } };
}

function withhold(effect: Exclude<FaultEffect, { kind: 'late' }>, operation: string): Pick<Performed, 'answer' | 'delivery'> {
  const what = effect.kind === 'fail' && effect.message !== undefined ? `: ${effect.message}` : '';
  const refused = { name: 'InjectedFaultError', message: `${operation} failed because of an injected fault${what}` };
  return { answer: { refused }, delivery: { kind: effect.kind === 'hang' ? 'never' : 'now' } };
}

function subject(request: object): { readonly machine?: string } {
  if ('machine' in request && typeof request.machine === 'string') return { machine: request.machine };
  return 'node' in request && typeof request.node === 'string' ? { machine: request.node } : {};
}
