import { type DataAtStake, rankByData } from '../state/machine-data.ts';
import type { Machine } from '../state/machine.ts';
import { byAge, compareNames, type VictimDecision } from './failure-domains.ts';

/** MachineDeployment's `deletePolicy` (v1beta2: `deletion.order`). */
export type DeletePolicy = 'Random' | 'Newest' | 'Oldest';

export type WorkerMachine = Pick<Machine, 'name' | 'uid' | 'phase' | 'createdAt' | 'deletion' | 'takenBack' | 'madeInVain'> & {
  /** True if the Machine has the annotation `cluster.x-k8s.io/delete-machine`. */
  readonly deleteFirst?: boolean;
  /** True if the Machine has an old template and outdated Machines should go first. */
  readonly outdated?: boolean;
  /**
   * Health of the worker's Node. `False` includes a Node that is missing or has Ready=Unknown. `Unknown`: the Nodes were not read, which
   * does not make the Machine a preferred candidate for removal.
   */
  readonly nodeHealthy: 'True' | 'False' | 'Unknown';
  /** True if the Machine fails a health check, even if its Node is Ready. */
  readonly sick?: boolean;
  /** What the Machine's removal would lose. Undefined: it holds no data. */
  readonly data?: DataAtStake;
};

type Tier = { readonly reason: string; readonly holds: (machine: WorkerMachine) => boolean };

const outdatedTier: Tier = { reason: 'it is outdated', holds: ({ outdated }) => outdated === true };

/**
 * Order in which workers are selected for removal. It follows Cluster API (machineset_deletion_order.go): Machines in
 * Deleting, marked, unhealthy, then by deletePolicy. Outdated Machines come before up-to-date ones
 * (rollout_ondelete.go). Machines that hold data come after all others, unless they are in Deleting or marked.
 */
const tiers: readonly Tier[] = [
  { reason: 'it is already being removed', holds: ({ phase, deletion }) => phase === 'Deleting' || deletion !== undefined },
  { reason: 'it is marked to be removed first', holds: ({ deleteFirst }) => deleteFirst === true },
  { reason: 'it has no Node yet', holds: ({ phase }) => phase !== 'Joined' && phase !== 'Running' },
  { reason: 'its Node is not Ready', holds: ({ nodeHealthy }) => nodeHealthy === 'False' },
  { reason: 'it fails a health check', holds: ({ sick }) => sick === true },
  { reason: 'the operation that created it was aborted', holds: ({ madeInVain }) => madeInVain === true },
  outdatedTier,
  { reason: '', holds: ({ takenBack }) => takenBack !== true },
  { reason: 'its removal was cancelled, but no other Machine can be removed', holds: () => true },
];

/** Index of the first group in `tiers` whose Machines are ordered for removal by the MachineDeployment's deletePolicy. */
const policyTier = tiers.indexOf(outdatedTier);

/**
 * Selects `count` Machines in the order of their removal. The policy Random sorts by UID, which is random itself, so
 * the same Machines always give the same result.
 */
export function selectWorkerVictims<M extends WorkerMachine>(
  machines: readonly M[],
  choice: { readonly count: number; readonly deletePolicy: DeletePolicy },
): readonly VictimDecision<M>[] {
  const { count, deletePolicy } = choice;
  const ranked = machines.map((machine) => ({
    machine,
    data: isChosen(machine) ? 0 : rankByData(machine),
    tier: machine.takenBack === true ? tiers.length - 1 : tiers.findIndex(({ holds }) => holds(machine)),
  }));
  return ranked
    .toSorted((a, b) => a.data - b.data || a.tier - b.tier || orders[deletePolicy](a.machine, b.machine))
    .slice(0, Math.max(0, count))
    .map(({ machine, tier }) => ({
      machine,
      reasons: [tiers[tier]?.reason ?? '', ...(tier < policyTier ? [] : [`deletion.order ${deletePolicy}`])].filter(
        (reason) => reason !== '',
      ),
    }));
}

function isChosen({ phase, deletion, deleteFirst }: WorkerMachine): boolean {
  return phase === 'Deleting' || deletion !== undefined || deleteFirst === true;
}

const orders: Readonly<Record<DeletePolicy, (a: WorkerMachine, b: WorkerMachine) => number>> = {
  Random: (a, b) => (a.uid < b.uid ? -1 : a.uid > b.uid ? 1 : compareNames(a, b)),
  Newest: (a, b) => b.createdAt - a.createdAt || compareNames(a, b),
  Oldest: byAge,
};
