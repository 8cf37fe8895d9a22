import { defined } from '../../api/defined.ts';
import { addPods, type ExtraPods } from '../../domain/autoscaler/read/add-pods.ts';
import { decideAutoscaling } from '../../domain/autoscaler/decide/decide-autoscaling.ts';
import { toLedgerEntry, type LedgerEntry } from '../../domain/autoscaler/explain/ledger-entry.ts';
import { confirmChanges } from '../../domain/autoscaler/decide/request-changes.ts';
import { viewDecision, type AutoscalerView } from '../../domain/autoscaler/explain/view.ts';
import type { DesiredAutoscaler } from '../../api/autoscaler.ts';
import type { GroupChange } from '../../domain/commands/autoscale.ts';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import type { Autoscaler } from '../autoscaler/autoscaler.ts';
import type { AutoscalerLedger } from '../autoscaler/ledger.ts';
import { DecisionNotFoundError } from '../autoscaler/errors.ts';
import { cancellationSignal } from '../runtime/progress.ts';
import { onHostQueue } from '../runtime/placement.ts';

type Stored = { readonly cluster: ClusterIdentity; readonly decision: string };
type Changes = { readonly changes: readonly GroupChange[] };

export function createAutoscalerActivities(autoscaler: Autoscaler, ledger: AutoscalerLedger) {
  const decideAgain = async (cluster: ClusterIdentity, id: string): Promise<LedgerEntry> => {
    const input = await ledger.load(cluster.uid, id);
    if (input === undefined) throw new DecisionNotFoundError(cluster.name, id);
    return toLedgerEntry(id, input, decideAutoscaling(input));
  };

  return onHostQueue({
    /**
     * Stores the result of an autoscaler decision and returns its node group changes. If the caller passes no result (`decided`), computes
     * it from the stored input, so that a retry gives the same answer.
     */
    async decideAutoscaling({ cluster, decision: id, decided }: Stored & { readonly decided?: LedgerEntry }): Promise<Changes> {
      const entry = decided ?? (await decideAgain(cluster, id));
      await ledger.conclude(cluster.uid, entry);
      return { changes: entry.changes };
    },

    /** Runs the autoscaler again on the cluster's current Pods and Nodes, and keeps only removals of Machines that are still unneeded. */
    async confirmRemovals({ cluster, decision: id, changes }: Stored & Changes): Promise<Changes> {
      const decision = decideAutoscaling((await autoscaler.look(cluster.name, cancellationSignal())).input);
      const confirmed = confirmChanges(changes, decision);
      const entry = confirmed.length === changes.length ? undefined : await ledger.find(cluster.uid, id);
      if (entry !== undefined) {
        await ledger.conclude(cluster.uid, {
          ...entry,
          changes: confirmed,
          calledOff: 'Pods were scheduled on Nodes that the autoscaler was about to remove',
        });
      }
      return { changes: confirmed };
    },

    /**
     * Runs the autoscaler as a dry run, on the current cluster or on the input of a past decision (`replay`). The caller can add
     * hypothetical Pods and settings.
     */
    async simulateAutoscaling(request: {
      readonly cluster: ClusterIdentity;
      readonly replay?: string;
      readonly pods?: readonly ExtraPods[];
      readonly settings?: DesiredAutoscaler;
    }): Promise<AutoscalerView> {
      const { cluster, replay, pods = [], settings = {} } = request;
      const { input, warnings, whyRefused } =
        replay === undefined
          ? await autoscaler.look(cluster.name, cancellationSignal())
          : { input: await ledger.load(cluster.uid, replay), warnings: [], whyRefused: () => undefined };
      if (input === undefined) throw new DecisionNotFoundError(cluster.name, replay ?? '');
      const asked = addPods({ ...input, settings: { ...input.settings, ...settings } }, pods);
      const view = viewDecision(asked, decideAutoscaling(asked), warnings);
      return { ...view, changes: view.changes.map((change) => ({ ...change, ...defined({ refused: whyRefused(change) }) })) };
    },

    async readAutoscalerLedger({ cluster }: { readonly cluster: ClusterIdentity }): Promise<{ readonly entries: readonly LedgerEntry[] }> {
      return { entries: await ledger.list(cluster.uid) };
    },
  });
}
