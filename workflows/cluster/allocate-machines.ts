import { isCancellation, uuid4 } from '@temporalio/workflow';
import { defined } from '../../api/defined.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import type { HostRequests } from '../../domain/hosts/choose-hosts.ts';
import { nextAddresses } from '../../domain/network/allocation.ts';
import type { MachinePlaces } from '../../domain/network/reach.ts';
import { existingMachines } from '../../domain/state/breakfix.ts';
import { isDeleting } from '../../domain/state/operation.ts';
import { addMachines } from '../../domain/state/update-state.ts';
import { type ClusterState } from '../../domain/state/cluster-state.ts';
import type { Machine } from '../../domain/state/machine.ts';
import { nameMissingMachines, type NamedMachine, replicasToName } from '../../domain/plan/name-machines.ts';
import type { PlannedSurge } from '../../domain/state/plan-parts.ts';
import { outdatedControlPlanes } from '../../domain/rollout/rollout-turn.ts';
import { hasNoFreeHost, type PlanFacts } from '../../domain/holds/facts.ts';
import { lacksHost } from '../../domain/hosts/wait-for-host.ts';
import { planSteps } from '../../domain/plan/plan-steps.ts';
import { noteSpareHost, ownersInNeedOfHost } from '../../domain/rollout/spare-hosts.ts';
import type { Wait } from '../../domain/state/wait.ts';
import { isFailure } from '../steps/repeat-kubeadm.ts';
import { allocationEvidence, handleAllocationFailure } from './allocation-failure.ts';
import type { ClusterInbox } from './cluster-inbox.ts';
import { onHost } from '../contracts/host-activities.ts';
import { servingHost } from '../../domain/state/serving-host.ts';
import { templateWhileHeld } from '../../domain/plan/control-plane-rollout.ts';
import { takePlannedHosts } from '../../domain/commands/planned-hosts.ts';
import { listRequirements, podTrafficOf } from '../../domain/hosts/pod-encryption.ts';
import { weighControlPlanes } from '../../domain/hosts/keep-apart.ts';

/**
 * Allocates the cluster's subnet and endpoint, and a name, address and SSH port for each missing Machine. They are recorded before anything
 * is created, so that no Machine gets the name or address of a half-created container.
 * @returns the control planes and MachineDeployments that still wait for ordered hosts
 * @throws if the store or the provider host does not answer; the caller retries
 */
export async function ensureMachinesNamed(inbox: ClusterInbox, surge: readonly PlannedSurge[] = []): Promise<readonly Wait[]> {
  const state = inbox.current();
  const running = state.operations.filter((operation) => operation.phase === 'Running' && !isDeleting(operation));
  if (running.length === 0) return [];
  try {
    await allocateFor(inbox, { surge });
  } catch (error) {
    if (isCancellation(error)) throw error;
    // If too few hosts are free, tries again without the surge Machines that a rollout creates before they may join.
    const due = surge.filter(({ ahead }) => ahead !== true);
    if (due.length < surge.length && isFailure(error, 'NoHostError')) return ensureMachinesNamed(inbox, due);
    return handleAllocationFailure(inbox, error, { state, running, surge });
  }
  return [];
}

/**
 * Tries to allocate a new Machine for each of `ownersInNeedOfHost`. Removes the owner from `withoutSpareHost` only if that succeeds.
 * Otherwise `handleAllocationFailure` would add it again, and each of the two changes would start another pass of the main loop.
 */
export async function takeNewHosts(inbox: ClusterInbox, facts: PlanFacts | undefined): Promise<void> {
  for (const owner of ownersInNeedOfHost(inbox.current())) {
    if (hasNoFreeHost(facts, owner)) continue;
    const as = (state: ClusterState) => noteSpareHost(state, owner);
    try {
      await allocateFor(inbox, { as, surge: planSteps(as(inbox.current()), facts).surge ?? [] });
      inbox.update(as);
    } catch (error) {
      if (isCancellation(error)) throw error;
      if (!lacksHost(allocationEvidence(error, inbox.current()))) inbox.note((state) => ({ ...state, claimsUnsure: true }));
    }
  }
}

/**
 * Allocates names and addresses for the Machines that Running operations still need. With `as`, the caller can treat a further operation as
 * Running without changing the cluster state.
 */
export async function allocateFor(
  inbox: ClusterInbox,
  { as = (state) => state, surge }: { readonly as?: (state: ClusterState) => ClusterState; readonly surge?: readonly PlannedSurge[] },
): Promise<void> {
  if (inbox.current().allocation === undefined) await allocateAll(inbox);
  await allocateMachines(inbox, replicasToName(as(inbox.current()), 'Running'), surge);
}

/** Allocates a new cluster's subnet, endpoint and the SSH ports of its Machines in a single activity. */
async function allocateAll(inbox: ClusterInbox): Promise<void> {
  const { identity, desired, machines } = inbox.current();
  const { podCIDR, serviceCIDR, apiServerPort } = desired.network;
  const missing = nameMissingMachines({ desired, existing: machines, newUid: uuid4 });
  const traffic = podTrafficOf(inbox.current());
  const pods = traffic && { traffic, requirements: listRequirements(desired) };
  const { places, ...allocation } = await onHost(servingHost(inbox.current()), {
    summary: `subnet, endpoint and ${missing.length} SSH ports`,
  }).quick.allocateNewCluster({
    cluster: identity,
    avoid: [podCIDR, serviceCIDR],
    apiServerPort,
    names: missing.map(({ name }) => name),
    others: machines.map(({ name }) => name),
    ...defined({ endpoint: desired.endpoint, pods, hosts: hostsFor(inbox.current(), missing) }),
  });
  inbox.update((state) =>
    addMachines(
      { ...takePlannedHosts(state, missing).state, allocation },
      pendingMachines(missing, { subnet: allocation.subnet, taken: machines.map(({ address }) => address), places }),
    ),
  );
}

/** Gives each missing Machine a name, an address and an SSH port. Missing are absent replicas and a rollout's surge Machines. */
export async function allocateMachines(inbox: ClusterInbox, desired: DesiredCluster, surge: readonly PlannedSurge[] = []): Promise<void> {
  const { allocation, machines, identity, claimsUnsure } = inbox.current();
  const existing = existingMachines(inbox.current());
  const missing = nameMissingMachines({
    desired,
    existing: machines,
    outdated: outdatedControlPlanes(inbox.current()),
    held: templateWhileHeld(inbox.current()),
    surge,
    newUid: uuid4,
  });
  if (allocation === undefined || (missing.length === 0 && claimsUnsure !== true)) return;
  const names = missing.map((machine) => machine.name);
  const places = await onHost(servingHost(inbox.current()), { summary: `SSH ports of ${names.length} Machines` }).quick.claimPlaces({
    cluster: identity,
    names,
    others: existing.map(({ name }) => name),
    ...defined({ hosts: hostsFor(inbox.current(), missing) }),
  });
  const named = pendingMachines(missing, { subnet: allocation.subnet, taken: existing.map((machine) => machine.address), places });
  inbox.note(({ claimsUnsure: _settled, ...state }) => state);
  if (named.length > 0) inbox.update((state) => addMachines(takePlannedHosts(state, missing).state, named));
}

/** Returns, by Machine name, what each Machine requires of its SSH host. Undefined if none of the Machines runs on an SSH host. */
function hostsFor(state: ClusterState, missing: readonly NamedMachine[]): HostRequests | undefined {
  const { hosts } = takePlannedHosts(state, missing);
  const podTraffic = podTrafficOf(state);
  const apart = (role: Machine['role']) => (role === 'control-plane' ? weighControlPlanes(state) : undefined);
  const requests = missing.flatMap(({ name, role, failureDomain, infrastructure: { ssh: requirements } }) =>
    requirements === undefined
      ? []
      : [
          [
            name,
            { requirements, role, ...defined({ failureDomain, podTraffic, planned: hosts.get(name), apartFrom: apart(role) }) },
          ] as const,
        ],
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
