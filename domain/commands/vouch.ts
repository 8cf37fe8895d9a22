import { withFence } from './record-fence.ts';
import { existingMachines } from '../state/breakfix.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { accept, recordRolloutControl, refuse, type Caller, type Decision } from './command.ts';
import { defined } from '../../api/defined.ts';

/** Takes a user's word that a silent Machine's host is off, as the proof that its fence waits for. */
export function vouch(state: ClusterState, { machine, actor, reason }: Caller & { readonly machine: string }, now: number): Decision {
  if (!existingMachines(state).some(({ name }) => name === machine)) {
    return refuse('NotFound', `cluster ${state.identity.name} has no Machine ${machine}`);
  }
  const fence = state.fences?.find((each) => each.machine === machine);
  if (fence === undefined) {
    return refuse(
      'Conflict',
      `no Pod of Machine ${machine} waits for proof that its host is off, so nothing was changed. If you have just switched it off, try again in half a minute`,
    );
  }
  const message = `the Pods of Machine ${machine} now start elsewhere; keep its host off until they have`;
  if (fence.vouchedBy !== undefined) return accept(state, 'unchanged', { message });
  const saying = { actor, at: now, ...defined({ reason }), subject: machine, action: 'fence --host-is-off' };
  return accept(recordRolloutControl(withFence(state, machine, { ...fence, vouchedBy: actor }), { saying }), 'changed', { message });
}
