import { draw } from './random.ts';
import type { Fault, FaultEffect, SimulatedCluster, Chaos } from './state.ts';

type Call = Pick<Fault, 'operation' | 'machine'>;
type Taken = { readonly cluster: SimulatedCluster; readonly effect?: FaultEffect };

/**
 * Returns the fault that applies to this call, if any, and reduces the number of its remaining uses. Explicitly added
 * faults come before random ones.
 */
export function takeFault(cluster: SimulatedCluster, call: Call): Taken {
  const fault = cluster.faults.find((candidate) => matches(candidate, call));
  if (fault !== undefined) return { cluster: { ...cluster, faults: useUp(cluster.faults, fault) }, effect: fault.effect };
  return cluster.chaos === undefined ? { cluster } : takeByChance(cluster, cluster.chaos, call);
}

function matches(fault: Fault, call: Call): boolean {
  return fault.operation === call.operation && (fault.machine === undefined || fault.machine === call.machine);
}

function useUp(faults: readonly Fault[], used: Fault): readonly Fault[] {
  if (used.times === 'always') return faults;
  const left = used.times - 1;
  return faults.flatMap((fault) => (fault !== used ? [fault] : left === 0 ? [] : [{ ...fault, times: left }]));
}

function takeByChance(cluster: SimulatedCluster, chaos: Chaos, call: Call): Taken {
  const key = `${call.operation}/${call.machine ?? ''}`;
  const count = (cluster.calls[key] ?? 0) + 1;
  const counted = { ...cluster, calls: { ...cluster.calls, [key]: count } };
  const chance = draw(chaos.seed, `${key}/${count}`);
  if (chance < chaos.failureRate) {
    // Half of the injected failures happen after the operation has taken effect, to reveal callers that are not idempotent.
    const after = draw(chaos.seed, `${key}/${count}/after`) < 0.5;
    return { cluster: counted, effect: { kind: 'fail', after, message: `random fault, seed ${chaos.seed}` } };
  }
  if (chance < chaos.failureRate + chaos.lateRate) {
    return { cluster: counted, effect: { kind: 'late', milliseconds: chaos.lateMilliseconds } };
  }
  return { cluster: counted };
}
