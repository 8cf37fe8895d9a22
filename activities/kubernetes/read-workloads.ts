import type { ObjectQuery } from '../../api/cluster-check.ts';
import { judgeWorkload } from '../../domain/addons/judge-workload.ts';
import type { SelectingWorkload, WorkloadEvent, WorkloadPod } from '../../domain/addons/workload-objects.ts';
import type { WorkloadReference, WorkloadStatus } from '../../domain/addons/workloads.ts';
import type { ObservedNode } from '../../domain/state/observation.ts';
import type { ApiAccess, WorkloadCluster } from '../seams/workload-cluster.ts';
import { list } from './read-data.ts';

export type WorkloadReading = {
  readonly workload: Pick<WorkloadCluster, 'readObjects' | 'listNodes'>;
  readonly access: ApiAccess;
  readonly signal: AbortSignal;
};

type Namespace = { readonly metadata: { readonly labels?: Readonly<Record<string, string>> } };

/** Reads and judges workloads. Pods, Events and Nodes are read only for those that are not available. */
export async function readWorkloads(reading: WorkloadReading, workloads: readonly WorkloadReference[]): Promise<readonly WorkloadStatus[]> {
  const read = <T>(query: ObjectQuery): Promise<readonly T[]> => list(reading, query, (object: T) => [object]);
  const readNamespace = async (namespace: string) => {
    const [events, [found]] = await Promise.all([
      read<WorkloadEvent>({ apiVersion: 'v1', kind: 'Event', namespace }),
      read<Namespace>({ apiVersion: 'v1', kind: 'Namespace', name: namespace }),
    ]);
    return { events, namespaceLabels: found?.metadata.labels ?? {} };
  };
  const namespaces = new Map<string, ReturnType<typeof readNamespace>>();
  let allNodes: Promise<readonly ObservedNode[]> | undefined;
  return Promise.all(
    workloads.map(async (workload) => {
      const [object] = await read<SelectingWorkload>({ apiVersion: 'apps/v1', ...workload });
      const status = judgeWorkload(workload, object);
      if (object === undefined || status.lacks === undefined) return status;
      const { kind, namespace } = workload;
      const inNamespace = namespaces.get(namespace) ?? readNamespace(namespace);
      namespaces.set(namespace, inNamespace);
      const [pods, nodes, around] = await Promise.all([
        read<WorkloadPod>({ apiVersion: 'v1', kind: 'Pod', namespace, selector: object.spec?.selector ?? {} }),
        kind === 'DaemonSet' ? (allNodes ??= reading.workload.listNodes(reading.access, reading.signal)) : [],
        inNamespace,
      ]);
      return judgeWorkload(workload, object, { pods, nodes, ...around });
    }),
  );
}
