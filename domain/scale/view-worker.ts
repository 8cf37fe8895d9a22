import { defined } from '../../api/defined.ts';
import { DEFAULT_ROLLOUT } from '../../api/defaults.ts';
import type { DesiredMachineDeployment } from '../../api/desired-cluster.ts';
import type { DataAtStake } from '../state/machine-data.ts';
import { isToGoFirst } from '../state/machine-annotations.ts';
import type { Machine } from '../state/machine.ts';
import type { ObservedNode } from '../state/observation.ts';
import type { WorkerMachine } from './select-worker-victims.ts';

/**
 * Describes a worker for the selection of Machines to remove.
 * @param seen.node its Node as the API server reports it; undefined: the API server has no such Node
 * @param seen.sick names of Machines that fail a health check
 */
export function viewWorker(
  machine: Machine,
  {
    node,
    sick,
    data,
  }: { readonly node: ObservedNode | undefined; readonly sick: ReadonlySet<string>; readonly data: DataAtStake | undefined },
): WorkerMachine {
  const { name, uid, phase, createdAt, takenBack, postponed, madeInVain } = machine;
  return {
    name,
    uid,
    phase,
    createdAt,
    nodeHealthy: node?.ready === 'True' ? 'True' : 'False',
    ...(sick.has(name) ? { sick: true } : {}),
    ...(isToGoFirst(machine) ? { deleteFirst: true } : {}),
    ...defined({ takenBack: postponed ? undefined : takenBack, madeInVain, data }),
  };
}

/**
 * True if the Machine is Running, is not being upgraded, and its Node has been Ready for minReadySeconds. Every count of
 * available Machines uses this function.
 */
export function isAvailable(
  { phase, upgrading }: Pick<Machine, 'phase' | 'upgrading'>,
  node: ObservedNode | undefined,
  since: { readonly pool: Pool; readonly seenAt: number },
): boolean {
  return phase === 'Running' && upgrading === undefined && node !== undefined && isReadyLongEnough(node, since.pool, since.seenAt);
}

/** A MachineDeployment's minReadySeconds. Undefined for a control plane, which has no such setting. */
type Pool = Pick<DesiredMachineDeployment, 'minReadySeconds'> | undefined;

/** True if the Node had been Ready for minReadySeconds at `seenAt` (epoch milliseconds). */
export function isReadyLongEnough({ ready, readySince }: ObservedNode, pool: Pool, seenAt: number): boolean {
  const { minReadySeconds = DEFAULT_ROLLOUT.minReadySeconds } = pool ?? {};
  return ready === 'True' && seenAt - readySince >= minReadySeconds * 1000;
}
