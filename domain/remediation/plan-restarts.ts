import type { ClusterState } from '../state/cluster-state.ts';
import { hasRunningControlPlane, isOff } from '../state/lost-machines.ts';
import { isStaying, controlPlanesOf, mayHaveJoined } from '../state/machine.ts';
import type { Operation } from '../state/operation.ts';
import type { LanePlan } from '../state/plan-parts.ts';
import { remediationsUnderWay } from '../state/remediation.ts';
import { isRecovering } from '../state/recovery.ts';
import { isHeldBack } from '../state/machine-annotations.ts';
import { quorumOf } from '../quorum/membership.ts';

/**
 * Plans the restarts that remediations have decided on. Also returns why further remediations of this operation are
 * waiting.
 */
export function planRestarts(state: ClusterState, operation: Operation): LanePlan {
  const underWay = remediationsUnderWay(state).filter(({ machine }) =>
    state.machines.some((each) => each.name === machine && isStaying(each)),
  );
  const restarts = [...underWay.filter(({ phase }) => phase === 'Restarting'), ...neededToLeave(state)];
  return {
    start: restarts.map(({ machine, message }) => ({
      kind: 'RestartMachine',
      purpose: isOff(state, machine) ? 'power-on' : 'restart',
      machine,
      reasons: [message],
    })),
    waiting: underWay.flatMap((remediation) =>
      remediation.phase === 'Waiting' && remediation.operation === operation.id
        ? [{ subject: remediation.machine, reasons: remediation.waitsFor ?? ['Slipway is checking whether the restart has helped'] }]
        : [],
    ),
  };
}

/**
 * Returns the control planes that are to be removed, but are off or have no Node while the cluster still needs them. Without a restart, no
 * replacement could join.
 */
function neededToLeave(state: ClusterState): readonly { readonly machine: string; readonly message: string }[] {
  const { health, machines, desired, paused } = state;
  if (health === undefined || desired.remediation?.off === true || paused !== undefined || isRecovering(state)) return [];
  const members = controlPlanesOf(machines).filter(mayHaveJoined);
  const off = health.lost.filter((lost) => lost.state === 'stopped').map(({ name: machine, since }) => ({ machine, since }));
  const withoutNode = (health.nodes ?? []).filter(({ signal }) => signal === 'NodeGone');
  const isNoneLeft = members.every(
    ({ name, phase }) => phase === 'Deleting' || [...off, ...withoutNode].some(({ machine }) => machine === name),
  );
  const lacksQuorum = members.length - off.length < quorumOf(members.length) || health.quorumLost !== undefined;
  const failures = [...(lacksQuorum || !hasRunningControlPlane(state) ? off : []), ...(isNoneLeft ? withoutNode : [])];
  return members
    .filter((member) => !isStaying(member) && !isHeldBack(state, member))
    .filter(({ name }) => failures.some(({ machine }) => machine === name))
    .map(({ name }) => ({ machine: name, message: 'the control plane needs it until another Machine has taken its place' }));
}
