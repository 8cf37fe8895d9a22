import type { TestWorkflowEnvironment } from '@temporalio/testing';
import { z } from 'zod';
import type { SimulatorClient } from '../../../activities/simulator/client.ts';
import type { ClusterRecords } from '../../../activities/store/cluster-records.ts';
import type { ClusterState } from '../../../domain/state/cluster-state.ts';
import type { JournalEntry } from '../../../domain/journal/journal.ts';
import { unlessItHangs } from '../simulator-calls.ts';

export type Size = { readonly controlPlanes: number; readonly workers: number };

/** The part of the simulator's cluster state that the invariants use. */
const heldCluster = z.object({
  machines: z.array(
    z.object({
      name: z.string(),
      role: z.string(),
      run: z.object({ operation: z.string(), ended: z.object({ exitCode: z.number() }).optional() }).optional(),
      earlierRuns: z.array(
        z.object({ operation: z.string(), undone: z.boolean().optional(), ended: z.object({ exitCode: z.number() }).optional() }),
      ),
    }),
  ),
  ports: z.record(z.string(), z.number()),
  nodes: z.array(z.object({ name: z.string(), ready: z.string(), unschedulable: z.boolean(), outOfService: z.boolean() })),
  loadBalancer: z.object({ backends: z.array(z.object({ name: z.string() })) }).optional(),
  etcd: z.object({
    members: z.array(z.object({ id: z.string(), name: z.string(), learner: z.boolean() })),
    leader: z.string().optional(),
    values: z.record(z.string(), z.string()),
    memberships: z.array(z.object({ voters: z.array(z.string()), learners: z.array(z.string()), connected: z.number() })).default([]),
  }),
});
export type HeldCluster = z.output<typeof heldCluster>;

/** A cluster's state at one moment, as read from the simulator, the cluster's workflow, the store and Temporal. */
export type Snapshot = {
  readonly held: HeldCluster;
  readonly state: ClusterState;
  readonly expected: Size;
  /** Keys of the writes that the cluster has acknowledged. */
  readonly acknowledged: readonly string[];
  readonly journal: readonly JournalEntry[];
  /** Number of times that Temporal has run each step. */
  readonly stepRuns: ReadonlyMap<string, number>;
  /** IDs of the cluster's open workflows. */
  readonly open: readonly string[];
};

export async function readHeld(client: SimulatorClient, uid: string): Promise<HeldCluster> {
  return client.call('control/read', { cluster: uid }, { signal: unlessItHangs(), answer: heldCluster });
}

/** Reads a cluster's journal from the store, and from Temporal its open workflows and how often each step ran. */
export async function readRecords(
  request: { readonly env: TestWorkflowEnvironment; readonly records: ClusterRecords },
  cluster: { readonly name: string; readonly uid: string },
): Promise<Pick<Snapshot, 'journal' | 'stepRuns' | 'open'>> {
  const stepRuns = new Map<string, number>();
  const open: string[] = [];
  const entity = `cluster/${cluster.name}`;
  const count = (step: string): void => void stepRuns.set(step, (stepRuns.get(step) ?? 0) + 1);
  for await (const { workflowId, runId, type, status } of request.env.client.workflow.list()) {
    if (workflowId !== entity && !workflowId.startsWith(`${entity}/`)) continue;
    if (status.name === 'RUNNING') open.push(workflowId);
    if (workflowId !== entity && type !== 'tellPeople') count(workflowId);
    // Some steps run as activities of the cluster's workflow instead of as child workflows. Their activity ID is the step's ID.
    const { events } =
      workflowId === entity ? await request.env.client.workflow.getHandle(workflowId, runId).fetchHistory() : { events: [] };
    for (const { activityTaskScheduledEventAttributes: scheduled } of events ?? []) {
      if (scheduled?.activityId?.startsWith(`${entity}/`) === true) count(scheduled.activityId);
    }
  }
  return { journal: await request.records.readJournal(cluster.uid), stepRuns, open };
}
