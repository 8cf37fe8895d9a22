import { onHost } from '../contracts/host-activities.ts';
import type { AutoscalerView } from '../../domain/autoscaler/explain/view.ts';
import type { LedgerEntry } from '../../domain/autoscaler/explain/ledger-entry.ts';
import type { LedgerInput, SimulateAutoscalingInput } from '../contracts/request-contracts.ts';

/** These activities run on the cluster's provider host, because its autoscaler runs there. */

export async function simulateAutoscaling({ host, ...request }: SimulateAutoscalingInput): Promise<AutoscalerView> {
  return onHost(host, { summary: 'simulate' }).brief.simulateAutoscaling(request);
}

export async function readAutoscalerLedger({ host, cluster }: LedgerInput): Promise<{ readonly entries: readonly LedgerEntry[] }> {
  return onHost(host, { summary: 'read the ledger' }).brief.readAutoscalerLedger({ cluster });
}
