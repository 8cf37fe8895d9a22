import type { BootstrapSpec, DesiredCluster } from '../../../api/desired-cluster.ts';
import type { JournalEntry } from '../../../domain/journal/journal.ts';
import type { Machine } from '../../../domain/state/machine.ts';
import type { ClusterRecord } from '../../../stored/cluster-record.ts';
import { desired, firstPool, machine } from '../../unit/domain/support/clusters.ts';

export function sampleDesired(change: { readonly replicas?: number; readonly bootstrap?: Partial<BootstrapSpec> } = {}): DesiredCluster {
  const cluster = desired(1, change.replicas ?? 2);
  const pool = firstPool(cluster);
  return { ...cluster, machineDeployments: [{ ...pool, bootstrap: { ...pool.bootstrap, ...change.bootstrap } }] };
}

export function sampleMachine(name: string): Machine {
  return machine('w-1', 'Running', { name, uid: `${name}-uid` });
}

export function sampleRecord(record: {
  readonly installation: string;
  readonly version: number;
  readonly uid?: string;
  readonly name?: string;
  readonly machines?: readonly string[];
  readonly desired?: DesiredCluster;
}): ClusterRecord {
  return {
    version: record.version,
    identity: { installation: record.installation, name: record.name ?? 'demo', uid: record.uid ?? 'uid-1' },
    desired: record.desired ?? sampleDesired(),
    revision: 1,
    machines: (record.machines ?? []).map(sampleMachine),
    createdAt: 1_000,
  };
}

export function sampleEntry(id: string, change: Partial<JournalEntry> = {}): JournalEntry {
  return {
    id,
    at: 1_000,
    kind: 'step',
    operation: 'op-1',
    subject: 'machine/demo-cp-x2f9',
    action: 'InitControlPlane',
    reason: 'the first control-plane Machine',
    outcome: 'done',
    ...change,
  };
}
