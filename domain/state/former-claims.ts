import type { ClusterState } from './cluster-state.ts';
import { claimsOf } from './machine-data.ts';
import type { Machine } from './machine.ts';
import type { HeldData } from './observation.ts';

/**
 * A restore makes the API forget the volumes that are newer than the backup, but their files stay. Each Machine remembers them, because
 * a rollout or a scale-down would otherwise take it for empty.
 */

/** Records on each Machine the claims that it holds before the restore. */
export function rememberClaims(state: ClusterState, data: readonly HeldData[]): ClusterState {
  const wanted = data.filter(({ scratch }) => scratch !== true);
  return withFormerClaims(state, ({ name, formerClaims = [] }) => [
    ...new Set([...formerClaims, ...claimsOf(wanted.filter(({ nodes }) => nodes.includes(name)))]),
  ]);
}

/** Drops the claims that the restored API places on the same Machine, because those hold it by themselves. */
export function forgetRestoredClaims(state: ClusterState, restored: readonly HeldData[]): ClusterState {
  return withFormerClaims(state, ({ name, formerClaims = [] }) => {
    const known = new Set(claimsOf(restored.filter(({ nodes, onAny }) => onAny ?? nodes.includes(name))));
    return formerClaims.filter((claim) => !known.has(claim));
  });
}

function withFormerClaims(state: ClusterState, claimsOn: (machine: Machine) => readonly string[]): ClusterState {
  const change = (machine: Machine): Machine => {
    const [{ formerClaims: _before, ...rest }, formerClaims] = [machine, claimsOn(machine)];
    return formerClaims.length === 0 ? rest : { ...rest, formerClaims };
  };
  const breakfix = state.breakfix?.map((ticket) => ({ ...ticket, machine: change(ticket.machine) }));
  return { ...state, machines: state.machines.map(change), ...(breakfix && { breakfix }) };
}
