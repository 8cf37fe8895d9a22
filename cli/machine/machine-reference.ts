import { abilitiesOf } from '../../api/provider-abilities.ts';
import { sshReach } from '../../domain/network/reach.ts';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import type { MachineReference } from '../../workflows/contracts/request-contracts.ts';
import { NotFoundError, NotSupportedError } from '../errors.ts';

/**
 * Returns the reference to a Machine by its name.
 * @throws NotFoundError
 */
export function machineReference(state: ClusterState, name: string): MachineReference {
  const machine = state.machines.find((candidate) => candidate.name === name);
  if (machine === undefined) throw new NotFoundError({ what: `there is no Machine "${name}" in cluster ${state.identity.name}` });
  return { name, uid: machine.uid, ...sshReach(machine) };
}

/**
 * Returns the reference to a Machine that accepts SSH connections.
 * @throws NotFoundError; NotSupportedError for a simulated Machine
 */
export function machineWithShell(state: ClusterState, name: string): MachineReference {
  const machine = machineReference(state, name);
  if (abilitiesOf(state.desired.controlPlane.infrastructure).hasShell) return machine;
  throw new NotSupportedError({
    what: `Machine ${name} is simulated: it has no shell`,
    unchanged: 'nothing was run',
    next: [`slipway describe machine ${name}`],
  });
}
