import { abilitiesOf } from '../../api/provider-abilities.ts';
import { NotFoundError, NotSupportedError } from '../../client/errors.ts';
import { fetchCluster, findClusters } from '../../client/temporal/clusters.ts';
import type { TemporalSession } from '../../client/temporal/session.ts';
import { sshReach } from '../../domain/network/reach.ts';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import type { MachineReference } from '../../workflows/contracts/request-contracts.ts';
import { existingMachines } from '../../domain/state/breakfix.ts';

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

/**
 * Returns the cluster of a Machine.
 * @throws NotFoundError
 */
export async function findMachineCluster(
  session: TemporalSession,
  request: {
    readonly machine: string;
    readonly cluster: string | undefined;
    /** Also finds a Machine in breakfix. */ readonly inBreakfix?: true;
  },
): Promise<ClusterState> {
  const { machine, inBreakfix } = request;
  const isAmong = (all: readonly { readonly name: string }[]): boolean => all.some(({ name }) => name === machine);
  const cluster =
    request.cluster ??
    (await findClusters(session, ({ machines, breakfix = [] }) => isAmong(inBreakfix ? [...machines, ...breakfix] : machines)))[0]?.cluster
      .name;
  const state = cluster === undefined ? undefined : await fetchCluster(session, cluster);
  if (state !== undefined && isAmong(inBreakfix ? existingMachines(state) : state.machines)) return state;
  throw new NotFoundError({
    what: `there is no Machine "${machine}"${request.cluster === undefined ? '' : ` in cluster "${request.cluster}"`}`,
    next: [`slipway get machines${request.cluster === undefined ? '' : ` --cluster ${request.cluster}`}`],
  });
}
