import type { ClusterState } from '../state/cluster-state.ts';
import type { Machine } from '../state/machine.ts';
import { ownerOf } from '../state/owner.ts';
import { rulesOf } from '../signals/rules.ts';
import { signalsOf } from '../signals/signals.ts';

/**
 * Sets the taints that a RemediationPolicy names for a Machine's health signals, and removes them when the signals end.
 */
export function withConditionTaints(state: ClusterState): ClusterState {
  const signals = Map.groupBy(signalsOf(state), ({ machine }) => machine);
  const machines = state.machines.map((machine): Machine => {
    const { conditionTaints = [], ...rest } = machine;
    const taints = (signals.get(machine.name) ?? []).flatMap(
      ({ signal }) => rulesOf(state.desired, ownerOf(machine)).get(signal)?.taint ?? [],
    );
    if (JSON.stringify(conditionTaints) === JSON.stringify(taints)) return machine;
    return taints.length === 0 ? rest : { ...rest, conditionTaints: taints };
  });
  return machines.every((machine, index) => machine === state.machines[index]) ? state : { ...state, machines };
}
