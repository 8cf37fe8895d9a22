import { getExternalWorkflowHandle, isCancellation, log } from '@temporalio/workflow';
import { defined } from '../../api/defined.ts';
import type { AutoscalerRequest } from '../../domain/commands/autoscale.ts';
import { onHost } from '../contracts/host-activities.ts';
import type { AutoscaleInput, AutoscaleResult } from '../contracts/contracts.ts';
import { autoscaleSignal, clusterWorkflowId } from '../contracts/messages.ts';

/** Executes one autoscaler decision in a separate workflow, so that the cluster workflow receives only the resulting changes. */
export async function autoscaleCluster({ cluster, host, decision, decided: known }: AutoscaleInput): Promise<AutoscaleResult> {
  const activities = (summary: string) => onHost(host, { summary }).quick;
  const { changes: decided } = await activities('decide').decideAutoscaling({ cluster, decision, ...defined({ decided: known }) });
  const shrinks = decided.some(({ machines = [] }) => machines.length > 0);
  const { changes } = shrinks
    ? await activities('check again before Machines are removed').confirmRemovals({ cluster, decision, changes: decided })
    : { changes: decided };
  if (changes.length > 0) await tellCluster(cluster.name, { uid: cluster.uid, changes });
  return { changes };
}

async function tellCluster(name: string, request: AutoscalerRequest): Promise<void> {
  try {
    await getExternalWorkflowHandle(clusterWorkflowId(name)).signal(autoscaleSignal, request);
  } catch (error) {
    if (isCancellation(error)) throw error;
    log.info('the cluster is gone', { cluster: name });
  }
}
