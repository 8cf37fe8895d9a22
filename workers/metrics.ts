import { setTimeout as delay } from 'node:timers/promises';
import type { WorkflowClient } from '@temporalio/client';
import { Runtime } from '@temporalio/worker';
import type { Delivery, NoticeKind } from '../domain/state/notice.ts';
import { workflowTypes } from '../workflows/contracts/contracts.ts';
import { clusterBlockedKey, clusterHealthyKey, clusterPhaseKey } from '../workflows/contracts/search-attributes.ts';
import type { DrillRecords } from '../activities/store/drill-records.ts';

const lookEveryMs = 15_000;

/** Creates the counter `slipway_notices`, which counts attempts to send notices by kind and outcome. */
export function countNotices(): (kind: NoticeKind, outcome: Exclude<Delivery, 'underWay'>) => void {
  const counter = Runtime.instance().metricMeter.createCounter(
    'slipway_notices',
    'attempts',
    'attempts to send notices, by kind and outcome',
  );
  return (kind, outcome) => counter.add(1, { kind, outcome });
}

/** Prometheus gauges. Each counts the cluster workflows whose search attributes match a condition. */
const gauges = [
  { name: 'slipway_clusters', help: 'managed clusters', condition: '' },
  {
    name: 'slipway_clusters_unhealthy',
    help: 'provisioned clusters that are not healthy',
    condition: ` AND ${clusterPhaseKey.name}='Provisioned' AND ${clusterHealthyKey.name}=false`,
  },
  {
    name: 'slipway_operations_blocked',
    help: 'clusters whose operation waits for a person',
    condition: ` AND ${clusterBlockedKey.name}=true`,
  },
];

/** Updates the gauges of clusters. Asks Temporal periodically, so that the values are also right after a worker's restart. */
export async function countClusters(client: WorkflowClient, drills: DrillRecords, signal: AbortSignal): Promise<void> {
  const { metricMeter, logger } = Runtime.instance();
  const counts = gauges.map(({ name, help, condition }) => ({
    gauge: metricMeter.createGauge(name, 'int', 'clusters', help),
    query: `WorkflowType='${workflowTypes.cluster}' AND ExecutionStatus='Running'${condition}`,
  }));
  const drilled = metricMeter.createGauge(
    'slipway_drill_passed_timestamp_seconds',
    'int',
    undefined,
    "when the drill of a cluster's backup last passed",
  );
  while (!signal.aborted) {
    try {
      for (const { gauge, query } of counts) gauge.set((await client.count(query)).count);
      for (const [cluster, at] of await drills.listPassed()) drilled.set(Math.floor(at / 1000), { cluster });
    } catch (error) {
      logger.warn('the worker could not count the clusters for its metrics', { error });
    }
    await delay(lookEveryMs, undefined, { signal }).catch(() => undefined);
  }
}

/** Updates the gauge `slipway_recovery_loss_seconds`. A gauge cannot be removed, so that of a cluster that is no longer recorded is 0. */
export async function gaugeLosses(losses: () => ReadonlyMap<string, number>, signal: AbortSignal): Promise<void> {
  const help = 'how much of the latest writes a recovery of a cluster would lose now';
  const gauge = Runtime.instance().metricMeter.createGauge('slipway_recovery_loss_seconds', 'int', undefined, help);
  let before = losses();
  while (await delay(2_000, true, { signal }).catch(() => false)) {
    const now = losses();
    for (const cluster of new Set([...before.keys(), ...now.keys()])) gauge.set(Math.ceil((now.get(cluster) ?? 0) / 1000), { cluster });
    before = now;
  }
}
