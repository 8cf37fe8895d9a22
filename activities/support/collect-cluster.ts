import { joinedControlPlanes } from '../../domain/state/machine.ts';
import type { ClusterAllocation } from '../../domain/network/cluster-network.ts';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import type { ClusterObservation } from '../../domain/state/observation.ts';
import { apiAccess } from '../kubernetes/api-access.ts';
import type { ClusterTables, KubernetesTable } from '../kubernetes/cluster-tables.ts';
import type { EtcdMembers } from '../seams/etcd-members.ts';
import { sshTarget } from '../ssh/ssh-target.ts';
import type { ClusterRecord } from '../../stored/cluster-record.ts';
import type { WorkflowHistories } from '../temporal/workflow-histories.ts';
import type { Findings } from './findings.ts';

export type Observe = (request: {
  cluster: { identity: ClusterIdentity; allocation: ClusterAllocation };
  data?: boolean;
}) => Promise<ClusterObservation>;

const nothingAllocated = 'the cluster has no network or addresses yet';

/** Lists of the Kubernetes API that a support bundle contains, as tables like those of kubectl. */
const lists: readonly (readonly [file: string, path: string])[] = [
  ['nodes.txt', '/api/v1/nodes'],
  ['pods.txt', '/api/v1/pods'],
  ['events.txt', '/api/v1/events'],
  ['services.txt', '/api/v1/services'],
  ['daemonsets.txt', '/apis/apps/v1/daemonsets'],
];

/** Adds the state of the cluster's workflow and the cluster's observed status to a support bundle. */
export async function collectState(
  record: ClusterRecord,
  deps: { readonly histories: WorkflowHistories; readonly observe: Observe },
  found: Findings,
): Promise<void> {
  const { identity, allocation } = record;
  await found.attemptJson('state.json', () => deps.histories.askCluster(identity.name));
  if (record.deletedAt !== undefined) return undefined;
  if (allocation === undefined) return found.missing('observation.json', nothingAllocated);
  await found.attemptJson('observation.json', () => deps.observe({ cluster: { identity, allocation } }));
}

export async function collectKubernetes(
  record: ClusterRecord,
  deps: { readonly tables: ClusterTables; readonly signal: AbortSignal },
  found: Findings,
): Promise<void> {
  const { identity, allocation } = record;
  if (allocation === undefined) return found.missing('kubernetes/', nothingAllocated);
  const access = apiAccess({ cluster: identity, allocation });
  await Promise.all(
    lists.map(async ([file, path]) => {
      const table = await found.attempt(`kubernetes/${file}`, () => deps.tables.list(access, path, deps.signal));
      if (table !== undefined) found.text(`kubernetes/${file}`, renderTable(table));
    }),
  );
}

/** Collects etcd's members from the first control-plane Machine that answers. */
export async function collectMembers(
  record: ClusterRecord,
  deps: { readonly members: Pick<EtcdMembers, 'list'>; readonly signal: AbortSignal },
  found: Findings,
): Promise<void> {
  const path = 'etcd-members.json';
  const serving = joinedControlPlanes(record.machines);
  if (serving.length === 0) found.missing(path, 'no control-plane Machine has joined');
  for (const machine of serving) {
    const members = await found.attempt(`${path} (asked of ${machine.name})`, () =>
      deps.members.list(sshTarget({ cluster: record.identity, machine }), deps.signal),
    );
    if (members !== undefined) return found.json(path, members);
  }
}

function renderTable({ columns, rows }: KubernetesTable): string {
  const lines = [columns.map((column) => column.toUpperCase()), ...rows];
  const widths = columns.map((_, index) => Math.max(...lines.map((line) => (line[index] ?? '').length)));
  const render = (line: readonly string[]): string => line.map((cell, index) => cell.padEnd(widths[index] ?? 0)).join('   ');
  return lines.map((line) => `${render(line).trimEnd()}\n`).join('');
}
