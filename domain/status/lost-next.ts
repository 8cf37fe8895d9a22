import { abilitiesOf } from '../../api/provider-abilities.ts';
import { replace } from '../commands/replace.ts';
import { quorumOf } from '../quorum/membership.ts';
import { needsPerson } from '../remediation/decide-remediation.ts';
import { currentOperation, type ClusterState } from '../state/cluster-state.ts';
import type { Condition } from '../state/conditions.ts';
import { hasRunningControlPlane } from '../state/lost-machines.ts';
import { joinedControlPlanes, type Machine } from '../state/machine.ts';
import type { ClusterObservation } from '../state/observation.ts';
import { hasRank } from '../state/operation-kinds.ts';
import { isOpen } from '../state/operation.ts';
import { concerns } from '../state/wait.ts';
import { machinesDown } from './machines-down.ts';
import { patienceMs } from '../holds/explained-wait.ts';

/** A CLI command that Slipway suggests to the user. `subject`: name of the Machine or owner that it concerns. */
export type NextCommand = { readonly subject: string; readonly command: string };

/** The cluster workflow's state, plus the status of infrastructure and backups that the CLI has read separately. */
export type Seen = {
  readonly state: ClusterState;
  /** ID of the operation that the user follows. Undefined: the newest open one. */
  readonly operation?: string;
  /** Current state of the Machines' infrastructure. Undefined: only the reports of the health watch are known. */
  readonly infrastructure?: ClusterObservation['machines'];
  /** True if the API server has just answered a read that needs etcd's majority. */
  readonly apiAnswers?: boolean;
  /** The condition BackupsHealthy. Undefined: the backup destination was not read. */
  readonly backups?: Condition;
};

/** Suggests commands for control-plane Machines that are down: replacing each while etcd has a quorum, else recovering from a backup. */
export function nextForLost(seen: Seen, now: number): readonly NextCommand[] {
  const { state } = seen;
  const { desired, phase, holdUps = [] } = state;
  const owner = { role: 'control-plane', name: desired.controlPlane.name } as const;
  const operation = currentOperation(state, seen.operation);
  const open = operation !== undefined && isOpen(operation) ? operation : undefined;
  if (phase === 'Deleting' || hasRank(open, 'recovery') || state.movedOn !== undefined) return [];
  if (isMajorityLost(seen)) {
    return [{ subject: owner.name, command: nextForExpired(state) ?? nextWhileItMayReturn(seen, now) ?? nextWithoutMajority(seen) }];
  }
  // Suggests replacing lost control-plane Machines only if no operation is open, or if the control plane's next change has to wait.
  if (open !== undefined && !holdUps.some((holdUp) => concerns(holdUp, owner))) return [];
  return lostControlPlanes(seen)
    .filter(({ name, deletion }) => deletion === undefined && replace(state, { machine: name, actor: 'somebody' }, 0).action !== 'refuse')
    .map(({ name }) => ({ subject: name, command: `slipway delete machine ${name}   (it does not run; a new Machine replaces it)` }));
}

/** Returns the command that renews certificates, if some had expired when etcd or the API server stopped answering. */
export function nextForExpired({ identity, health }: ClusterState): string | undefined {
  const downSince = health?.quorumLost?.since ?? health?.apiSilentSince ?? 0;
  const haveExpired = health?.expiring?.certificates.some(({ kind, endsAt }) => kind === 'machine' && endsAt <= downSince) === true;
  return haveExpired ? `slipway certs renew cluster/${identity.name}   (the control plane's certificates have expired)` : undefined;
}

/** Returns the commands `backup create` and `recover` if no remaining control-plane Machine has finished its join; otherwise none. */
export function nextWithoutApiServer(state: ClusterState): readonly string[] {
  if (hasRunningControlPlane(state)) return [];
  const cluster = `cluster/${state.identity.name}`;
  return [
    `slipway backup create ${cluster}   (only joining control planes are left: they have the data, but need an API server to finish)`,
    `slipway recover ${cluster}   (restores that backup; use it if no older control plane can be started again)`,
  ];
}

/** True if etcd has lost its majority, according to the running Machines or to etcd itself. */
export function isMajorityLost(seen: Seen): boolean {
  const { health, notices = [], machines } = seen.state;
  if (seen.apiAnswers === true) return false;
  // A QuorumLost notice counts too, because the planner may have seen etcd lose its majority before the health watch did.
  if (health?.quorumLost !== undefined || notices.some(({ kind }) => kind === 'QuorumLost')) return true;
  const [all, lost] = [joinedControlPlanes(machines).length, lostControlPlanes(seen).length];
  return lost > 0 && all - lost < quorumOf(all);
}

function lostControlPlanes({ state, infrastructure }: Seen): readonly Machine[] {
  const down = machinesDown(state, infrastructure);
  return joinedControlPlanes(state.machines).filter(({ name }) => down.has(name));
}

/**
 * Returns a command that changes nothing, during the first minutes without a majority, if enough control planes run or Slipway starts them.
 * Overload, a cut network and a boot all look like a lost majority, and a recovery can lose writes.
 */
function nextWhileItMayReturn({ state, infrastructure }: Seen, now: number): string | undefined {
  const down = machinesDown(state, infrastructure);
  const controlPlanes = joinedControlPlanes(state.machines);
  const since = state.health?.quorumLost?.since ?? Math.min(now, ...controlPlanes.flatMap(({ name }) => down.get(name)?.since ?? []));
  const mayReturn = controlPlanes.filter(
    ({ name }) => !down.has(name) || (down.get(name)?.state === 'stopped' && !needsPerson(state, name, now)),
  );
  if (now - since >= patienceMs || mayReturn.length < quorumOf(controlPlanes.length)) return undefined;
  return `slipway get machines --cluster ${state.identity.name}   (etcd may return by itself: check the control planes' power, load, disks and network)`;
}

/** Returns the command to suggest after etcd has lost its quorum. */
function nextWithoutMajority(seen: Seen): string {
  const { identity } = seen.state;
  const recover = `slipway recover cluster/${identity.name}`;
  if (seen.backups?.reason === 'NoKey') {
    return `${recover} --key FILE   (restores the newest backup, with the key that slipway backup key export wrote)`;
  }
  return seen.backups?.reason === 'NoBackup'
    ? nextWithoutBackup(seen)
    : `${recover}   (restores a survivor's data or the newest backup; use it if the machines cannot be started again)`;
}

/**
 * Returns the command to suggest if etcd has lost its quorum and there is no backup. The only copy of the data is then on the control
 * planes' disks, so it prefers starting stopped Machines.
 */
function nextWithoutBackup({ state, infrastructure }: Seen): string {
  const { identity, desired, machines } = state;
  const down = machinesDown(state, infrastructure);
  const stateOf = ({ name }: Machine) => down.get(name)?.state;
  const controlPlanes = joinedControlPlanes(machines);
  const stopped = controlPlanes.filter((machine) => stateOf(machine) === 'stopped').map(({ name }) => name);
  const { startCommand } = abilitiesOf(desired.controlPlane.infrastructure);
  if (startCommand !== undefined && stopped.length > 0) {
    return `${startCommand} ${stopped.join(' ')}   (there is no backup: the cluster restarts with the data on its machines)`;
  }
  const running = controlPlanes.find((machine) => stateOf(machine) === undefined);
  if (running !== undefined && controlPlanes.every((machine) => stateOf(machine) === undefined)) {
    const last = `if they cannot reach each other again, slipway recover cluster/${identity.name} restores the newest data among them`;
    return `slipway describe machine ${running.name}   (no control plane is known to be down; ${last})`;
  }
  if (running !== undefined) {
    return `slipway recover cluster/${identity.name}   (there is no backup: it restores the data of ${running.name}; use it if the others cannot be started again)`;
  }
  return stopped.length > 0
    ? `slipway get machines --cluster ${identity.name}   (there is no backup: switch on ${stopped.join(', ')} again)`
    : `slipway delete cluster ${identity.name}   (there is no backup, and no machine has its data, so it cannot be recovered)`;
}
