import { isCancellation, uuid4 } from '@temporalio/workflow';
import { defined } from '../../api/defined.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import type { HostRequests } from '../../domain/hosts/choose-hosts.ts';
import { waitsForHost } from '../../domain/hosts/wait-for-host.ts';
import { nextAddresses } from '../../domain/network/allocation.ts';
import type { MachinePlaces } from '../../domain/network/reach.ts';
import { existingMachines } from '../../domain/state/breakfix.ts';
import { addMachines, blockOperation, bump } from '../../domain/state/update-state.ts';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import type { Evidence } from '../../domain/state/evidence.ts';
import type { Operation } from '../../domain/state/operation.ts';
import { touchesOwner } from '../../domain/state/scope.ts';
import type { Machine } from '../../domain/state/machine.ts';
import { passingErrors } from '../../domain/progress/outlast-failure.ts';
import { nameMissingMachines, type NamedMachine } from '../../domain/plan/name-machines.ts';
import { replicasToName } from '../../domain/plan/beside-blocked.ts';
import type { PlannedSurge, Wait } from '../../domain/state/plan-parts.ts';
import { outdatedControlPlanes } from '../../domain/rollout/rollout-turn.ts';
import { noteNoSpareHost } from '../../domain/rollout/spare-hosts.ts';
import { isFailure } from '../steps/repeat-kubeadm.ts';
import type { ClusterInbox } from './cluster-inbox.ts';
import { toEvidence } from '../details/evidence.ts';
import { onHost } from '../contracts/host-activities.ts';
import { servingHost } from '../../domain/state/serving-host.ts';

/**
 * Allocates the cluster's subnet and endpoint, and a name, address and SSH port for each missing Machine. These are recorded before
 * anything is created, because a second Machine could otherwise get the name or address of a half-created container.
 * @returns the reasons for waiting of control planes and MachineDeployments whose hosts a provisioner has not delivered yet
 * @throws if the store or the provider host does not answer. The caller then tries again.
 */
export async function ensureMachinesNamed(inbox: ClusterInbox, surge: readonly PlannedSurge[] = []): Promise<readonly Wait[]> {
  const state = inbox.current();
  const running = state.operations.filter(({ phase, verb }) => phase === 'Running' && verb !== 'delete');
  if (running.length === 0) return [];
  try {
    await allocateFor(inbox, { surge });
  } catch (error) {
    if (isCancellation(error)) throw error;
    if (passingErrors.some((name) => isFailure(error, name))) {
      inbox.update((current) => ({ ...current, claimsUnsure: true }));
      throw error;
    }
    if (surge.length > 0 && isFailure(error, 'NoHostError')) {
      const due = surge.filter(({ ahead }) => ahead !== true);
      if (due.length < surge.length) return ensureMachinesNamed(inbox, due);
      inbox.update((current) => noteNoSpareHost(current, surge));
      return [];
    }
    const evidence = allocationEvidence(error, state);
    const missing = nameMissingMachines({ desired: replicasToName(state, 'Running'), existing: state.machines, surge, newUid: uuid4 });
    // If the provisioner cannot deliver a host, the rollout waits instead of removing an old Machine first. The removal would not
    // provide a host for the new Machine, and the cluster might lose the old host.
    if (isFailure(error, 'HostsOrderedError') || (surge.length > 0 && isFailure(error, 'NotProvisionedError'))) {
      return waitsOf(missing, evidence);
    }
    const concerned = running.filter(
      ({ scope }) => missing.length === 0 || missing.some(({ role, owner: name }) => touchesOwner(scope, { role, name })),
    );
    inbox.update((current) => ({ ...blockAll(current, concerned, evidence), claimsUnsure: true }));
  }
  return [];
}

function waitsOf(missing: readonly NamedMachine[], { message }: Evidence): readonly Wait[] {
  const owners = new Map(missing.map(({ role, owner }) => [`${role}/${owner}`, { subject: owner, role }]));
  return [...owners.values()].map((owner) => ({ ...owner, reasons: [message], recheck: true }));
}

export function allocationEvidence(error: unknown, { identity }: ClusterState): Evidence {
  return toEvidence(error, `cluster/${identity.name}: allocating addresses and ports`);
}

/**
 * Allocates names and addresses for the Machines that Running operations still need. `as` transforms the cluster's state for this
 * calculation only, so that the caller can count another operation as Running.
 */
export async function allocateFor(
  inbox: ClusterInbox,
  { as = (state) => state, surge }: { readonly as?: (state: ClusterState) => ClusterState; readonly surge?: readonly PlannedSurge[] },
): Promise<void> {
  if (inbox.current().allocation === undefined) await allocateAll(inbox);
  await allocateMachines(inbox, replicasToName(as(inbox.current()), 'Running'), surge);
}

/** Sets the given operations to Blocked, except those that a deletion of the cluster has superseded meanwhile. */
function blockAll(state: ClusterState, operations: readonly Operation[], evidence: Evidence): ClusterState {
  return operations.reduce((before, { id }) => blockOperation(before, id, evidence), state);
}

/**
 * Allocates names and addresses for replacement Machines while an operation is Blocked. An error cannot block that operation again, so it
 * counts as a failed background task and is retried.
 */
export async function nameReplacements(inbox: ClusterInbox): Promise<readonly Wait[]> {
  const state = inbox.current();
  if (state.paused !== undefined || !state.operations.some(({ phase }) => phase === 'Blocked')) return [];
  const desired = replicasToName(state, 'Blocked');
  const missing = nameMissingMachines({ desired, existing: state.machines, newUid: uuid4 });
  if (missing.length === 0) return [];
  try {
    await allocateMachines(inbox, desired);
    return [];
  } catch (error) {
    inbox.update((current) => ({ ...current, claimsUnsure: true }));
    // A lack of free hosts is no error while an operation already waits for one. The replacement Machine is allocated when it continues.
    if (isFailure(error, 'NoHostError') && state.operations.some(waitsForHost)) return [];
    if (isFailure(error, 'HostsOrderedError') || isFailure(error, 'NotProvisionedError')) {
      return waitsOf(missing, allocationEvidence(error, state));
    }
    throw error;
  }
}

/** Allocates a new cluster's subnet, endpoint and the SSH ports of its Machines in a single activity. */
async function allocateAll(inbox: ClusterInbox): Promise<void> {
  const { identity, desired, machines } = inbox.current();
  const { podCIDR, serviceCIDR, apiServerPort } = desired.network;
  const missing = nameMissingMachines({ desired, existing: machines, newUid: uuid4 });
  const { places, ...allocation } = await onHost(servingHost(inbox.current()), {
    summary: `subnet, endpoint and ${missing.length} SSH ports`,
  }).quick.allocateNewCluster({
    cluster: identity,
    avoid: [podCIDR, serviceCIDR],
    apiServerPort,
    names: missing.map(({ name }) => name),
    others: machines.map(({ name }) => name),
    ...defined({ endpoint: desired.endpoint, hosts: hostsFor(missing) }),
  });
  inbox.update((state) =>
    addMachines(
      bump({ ...state, allocation }),
      pendingMachines(missing, { subnet: allocation.subnet, taken: machines.map(({ address }) => address), places }),
    ),
  );
}

async function allocateMachines(inbox: ClusterInbox, desired: DesiredCluster, surge: readonly PlannedSurge[] = []): Promise<void> {
  const { allocation, machines, identity, claimsUnsure } = inbox.current();
  const existing = existingMachines(inbox.current());
  const missing = nameMissingMachines({
    desired,
    existing: machines,
    outdated: outdatedControlPlanes(inbox.current()),
    surge,
    newUid: uuid4,
  });
  if (allocation === undefined || (missing.length === 0 && claimsUnsure !== true)) return;
  const names = missing.map((machine) => machine.name);
  const places = await onHost(servingHost(inbox.current()), { summary: `SSH ports of ${names.length} Machines` }).quick.claimPlaces({
    cluster: identity,
    names,
    others: existing.map(({ name }) => name),
    ...defined({ hosts: hostsFor(missing) }),
  });
  const named = pendingMachines(missing, { subnet: allocation.subnet, taken: existing.map((machine) => machine.address), places });
  inbox.update(({ claimsUnsure: _settled, ...state }) => (named.length === 0 ? state : addMachines(state, named)));
}

/** Returns, by Machine name, what each Machine requires of its SSH host. Undefined if none of the Machines runs on an SSH host. */
function hostsFor(missing: readonly NamedMachine[]): HostRequests | undefined {
  const requests = missing.flatMap(({ name, role, failureDomain, infrastructure: { ssh: requirements } }) =>
    requirements === undefined ? [] : [[name, { requirements, role, ...defined({ failureDomain }) }] as const],
  );
  return requests.length === 0 ? undefined : Object.fromEntries(requests);
}

/** Returns the records of new Machines, in phase Pending. `subnet` is undefined if `places` already has an address for each. */
function pendingMachines(
  missing: readonly NamedMachine[],
  { subnet, taken, places }: { readonly subnet?: string | undefined; readonly taken: readonly string[]; readonly places: MachinePlaces },
): readonly Machine[] {
  const addresses = subnet === undefined ? [] : nextAddresses({ subnet, taken, count: missing.length });
  const now = Date.now();
  return missing.map((machine, index) => ({
    ...machine,
    ...required(places[machine.name], 'SSH port', machine.name),
    address: required(places[machine.name]?.address ?? addresses[index], 'address', machine.name),
    phase: 'Pending',
    createdAt: now,
    phaseSince: now,
  }));
}

function required<T>(value: T | undefined, what: string, machine: string): T {
  if (value === undefined) throw new Error(`no ${what} was allocated for Machine ${machine}`);
  return value;
}
