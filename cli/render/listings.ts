import { describeAddress, sshAddress } from '../../domain/network/reach.ts';
import { followsSpecification, operationKind } from '../../domain/state/operation-kinds.ts';
import {
  describeVersions,
  type ClusterView,
  type MachineView,
  type OperationView,
  type OwnerView,
  type ReplicaView,
} from '../../domain/status/cluster-view.ts';
import type { BreakfixView, RemediationView } from '../../domain/status/remediation-view.ts';
import { formatAge, formatDuration } from './age.ts';
import { renderColumns } from './table.ts';
import { firstLine } from '../../domain/printable.ts';
import type { Availability } from '../../domain/status/availability.ts';
import { supportWarning } from '../../domain/version/support.ts';

export type ListingOptions = { readonly wide: boolean; readonly now: number };

export function renderClusters(clusters: readonly ClusterView[], { wide, now }: ListingOptions): string {
  return renderColumns(clusters, {
    NAME: ({ name }) => name,
    PHASE: phaseOf,
    AVAILABLE: availabilityOf,
    VERSION: (cluster) => versionsOf(cluster, now),
    'CONTROL PLANE': ({ controlPlane }) => ratio([controlPlane]),
    WORKERS: ({ machineDeployments }) => ratio(machineDeployments),
    AGE: ({ createdAt }) => age(createdAt, now),
    ...(wide && {
      OPERATION: ({ operations, operation }) =>
        (operations.length > 0 ? operations : [operation]).map((each) => (each === null ? '-' : `${each.id} ${each.phase}`)).join(', '),
      ENDPOINT: ({ endpoint }) => endpoint && `https://${endpoint.host}:${endpoint.port}`,
      UID: ({ uid }) => uid,
      HOST: ({ host }) => host,
    }),
  });
}

export function renderOwners(owners: readonly OwnerView[], { now }: ListingOptions): string {
  return renderColumns(owners, {
    NAME: ({ name }) => name,
    CLUSTER: ({ cluster }) => cluster,
    PHASE: ({ phase }) => phase,
    AVAILABLE: (owner) => ratio([owner]),
    VERSION: ({ runningVersions, version }) => versionsOf({ runningVersions, wantedVersions: [version] }, now),
  });
}

export function renderMachines(machines: readonly MachineView[], { wide, now }: ListingOptions): string {
  return renderColumns(machines, {
    NAME: ({ name }) => name,
    CLUSTER: ({ cluster }) => cluster,
    OWNER: ({ owner }) => owner,
    ROLE: ({ role }) => role,
    PHASE: ({ phase, lost }) => (lost === undefined ? phase : `${phase} (MachineLost)`),
    AVAILABLE: availabilityOf,
    'UP-TO-DATE': ({ upToDate }) => (upToDate === null ? '-' : upToDate ? 'True' : 'False'),
    VERSION: ({ version }) => version,
    AGE: ({ createdAt }) => age(createdAt, now),
    ...(wide && { ADDRESS: ({ address }) => address, SSH: (machine) => describeAddress(sshAddress(machine)), UID: ({ uid }) => uid }),
  });
}

export function renderOperations(operations: readonly OperationView[], { wide, now }: ListingOptions): string {
  return renderColumns(operations, {
    ID: ({ id }) => id,
    CLUSTER: ({ cluster }) => cluster,
    VERB: ({ verb }) => verb,
    PHASE: ({ phase }) => phase,
    AGE: ({ startedAt }) => age(startedAt, now),
    TOOK: ({ startedAt, endedAt }) => endedAt && formatDuration(Date.parse(endedAt) - Date.parse(startedAt)),
    ACTOR: ({ actor }) => actor,
    ...(wide && {
      'ON FAILURE': ({ onFailure }) => onFailure,
      SCOPE: ({ verb, scope, cluster }) =>
        followsSpecification({ verb }) ? (scope?.join(', ') ?? `cluster/${cluster}`) : operationKind({ verb }).scope,
      REASON: ({ reason }) => reason,
      EVIDENCE: ({ evidence }) => evidence && `${evidence.at}: ${firstLine(evidence.message)}`,
    }),
  });
}

/** Returns a table of remediations, with the actions that were tried and the result. */
export function renderRemediations(remediations: readonly RemediationView[], { wide, now }: ListingOptions): string {
  return renderColumns(remediations, {
    MACHINE: ({ name }) => name,
    CLUSTER: ({ cluster }) => cluster,
    SIGNAL: ({ signal }) => signal,
    TRIED: ({ tried }) => tried.map(({ action }) => action).join(', '),
    PHASE: ({ phase }) => phase,
    SINCE: ({ since }) => age(since, now),
    TOOK: ({ since, endedAt }) => endedAt && formatDuration(Date.parse(endedAt) - Date.parse(since)),
    ...(wide && {
      OPERATION: ({ uid }) => uid,
      OWNER: ({ owner }) => owner,
      MESSAGE: ({ message }) => message,
      'WAITS FOR': ({ waitsFor }) => waitsFor.join('; ') || '-',
    }),
  });
}

export function renderBreakfix(tickets: readonly BreakfixView[], { wide, now }: ListingOptions): string {
  return renderColumns(tickets, {
    MACHINE: ({ name }) => name,
    CLUSTER: ({ cluster }) => cluster,
    OWNER: ({ owner }) => owner,
    SINCE: ({ since }) => age(since, now),
    REASON: ({ reason }) => reason,
    ...(wide && { ACTOR: ({ actor }) => actor, UID: ({ uid }) => uid }),
  });
}

/** Returns a cluster's phase with its most important status in parentheses, for example "Provisioned (Blocked)". */
function phaseOf({ phase, operation, paused, rollout, repairing }: ClusterView): string {
  const goesOn = repairing === undefined ? rollout : 'Repairing';
  const beside = operation?.phase === 'Blocked' ? 'Blocked' : paused === undefined ? goesOn : 'Paused';
  return beside === null ? phase : `${phase} (${beside})`;
}

function availabilityOf({ available, reason, phase }: Availability & { readonly phase: string }): string {
  const status = available === null ? 'Unknown' : available ? 'True' : 'False';
  return reason === null || reason === phase ? status : `${status} (${reason})`;
}

export function versionsOf(versions: Parameters<typeof describeVersions>[0], now: number): string {
  const hasEnded = versions.runningVersions.some((version) => supportWarning(version, { now }) !== undefined);
  return `${describeVersions(versions)}${hasEnded ? ' (support ended)' : ''}`;
}

/** Returns the numbers of available and of wanted Machines, for example "2/3", or "?/3". */
function ratio(owners: readonly ReplicaView[]): string {
  const sum = (pick: (owner: ReplicaView) => number): number => owners.reduce((total, owner) => total + pick(owner), 0);
  const isKnown = owners.every(({ available }) => available !== null);
  return `${isKnown ? sum(({ available }) => available ?? 0) : '?'}/${sum(({ replicas }) => replicas)}`;
}

function age(time: string, now: number): string {
  return formatAge(now - Date.parse(time));
}
