import { describeAddress, sshAddress } from '../../domain/network/reach.ts';
import type { ClusterView, MachineView, OperationView, ReplicaView } from '../../domain/status/cluster-view.ts';
import { formatAge, formatDuration } from './age.ts';
import { renderTable } from './table.ts';
import { firstLine } from './text.ts';

export type ListingOptions = { readonly wide: boolean; readonly now: number };

export function renderClusters(clusters: readonly ClusterView[], { wide, now }: ListingOptions): string {
  return renderTable({
    header: ['NAME', 'PHASE', 'VERSION', 'CONTROL PLANE', 'WORKERS', 'AGE', ...(wide ? ['OPERATION', 'ENDPOINT', 'UID', 'HOST'] : [])],
    rows: clusters.map((cluster) => [
      cluster.name,
      phaseOf(cluster),
      cluster.controlPlane.version,
      ratio([cluster.controlPlane]),
      ratio(cluster.machineDeployments),
      age(cluster.createdAt, now),
      ...(wide
        ? [
            (cluster.operations.length > 0 ? cluster.operations : [cluster.operation])
              .flatMap((each) => (each === null ? '-' : `${each.id} ${each.phase}`))
              .join(', '),
            cluster.endpoint === null ? '-' : `https://${cluster.endpoint.host}:${cluster.endpoint.port}`,
            cluster.uid,
            cluster.host,
          ]
        : []),
    ]),
  });
}

export function renderMachines(machines: readonly MachineView[], { wide, now }: ListingOptions): string {
  return renderTable({
    header: ['NAME', 'CLUSTER', 'OWNER', 'ROLE', 'PHASE', 'UP-TO-DATE', 'VERSION', 'AGE', ...(wide ? ['ADDRESS', 'SSH', 'UID'] : [])],
    rows: machines.map((machine) => [
      machine.name,
      machine.cluster,
      machine.owner,
      machine.role,
      machine.lost === undefined ? machine.phase : `${machine.phase} (MachineLost)`,
      machine.upToDate === null ? '-' : machine.upToDate ? 'True' : 'False',
      machine.version,
      age(machine.createdAt, now),
      ...(wide ? [machine.address, describeAddress(sshAddress(machine)), machine.uid] : []),
    ]),
  });
}

export function renderOperations(operations: readonly OperationView[], { wide, now }: ListingOptions): string {
  return renderTable({
    header: ['ID', 'CLUSTER', 'VERB', 'PHASE', 'AGE', 'TOOK', 'ACTOR', ...(wide ? ['ON FAILURE', 'SCOPE', 'REASON', 'EVIDENCE'] : [])],
    rows: operations.map((operation) => [
      operation.id,
      operation.cluster,
      operation.verb,
      operation.phase,
      age(operation.startedAt, now),
      operation.endedAt === null ? '-' : formatDuration(Date.parse(operation.endedAt) - Date.parse(operation.startedAt)),
      operation.actor,
      ...(wide
        ? [
            operation.onFailure,
            operation.verb === 'patch' ? 'hosts' : (operation.scope?.join(', ') ?? `cluster/${operation.cluster}`),
            operation.reason ?? '-',
            operation.evidence === null ? '-' : `${operation.evidence.at}: ${firstLine(operation.evidence.message)}`,
          ]
        : []),
    ]),
  });
}

/** Returns the phase of a cluster, followed by the state that needs the most attention, named as in `describe`. */
function phaseOf({ phase, operation, paused, rollout, repairing }: ClusterView): string {
  const goesOn = repairing === undefined ? rollout : 'Repairing';
  const beside = operation?.phase === 'Blocked' ? 'Blocked' : paused === undefined ? goesOn : 'Paused';
  return beside === null ? phase : `${phase} (${beside})`;
}

function ratio(owners: readonly ReplicaView[]): string {
  const sum = (pick: (owner: ReplicaView) => number): number => owners.reduce((total, owner) => total + pick(owner), 0);
  return `${sum(({ running }) => running)}/${sum(({ replicas }) => replicas)}`;
}

function age(time: string, now: number): string {
  return formatAge(now - Date.parse(time));
}
