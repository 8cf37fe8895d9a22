import { providerOf } from '../../api/provider-name.ts';
import { startOperation } from '../state/accept-command.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { findClusterRelease, plannedOperations } from '../state/operations-of.ts';
import { type Caller, type Decision, accept, operationFor, refuse } from './command.ts';
import { refuseProtected } from './delete.ts';
import { resume } from './resume.ts';

/** Ends Slipway's management of a cluster, and leaves it running. */
export function releaseCluster(state: ClusterState, request: Caller, now: number): Decision {
  const { name } = state.identity;
  const begun = findClusterRelease(state);
  if (begun?.phase === 'Blocked') return resume(state, { ...request, how: 'retry' }, now);
  if (begun !== undefined) return accept(state, 'attached', {});
  if (state.phase === 'Deleting') return refuse('Conflict', `cluster ${name} is being deleted`);
  const provider = providerOf(state.desired.controlPlane.infrastructure);
  if (provider !== 'ssh') {
    const why =
      provider === 'docker'
        ? 'its containers use a subnet and ports that Slipway would give to other clusters'
        : "its Machines exist only in Slipway's simulator";
    return refuse(
      'ChangeNotSupported',
      `cluster ${name} cannot run without Slipway, because ${why}. Only clusters on hosts can be released`,
    );
  }
  const unfinished = [
    ...plannedOperations(state).map(({ id, phase }) => `operation ${id} is ${phase}`),
    ...(state.webhooksAside === true ? ['a recovery has set its webhooks aside'] : []),
  ];
  if (unfinished.length > 0) {
    return refuse(
      'Conflict',
      `cluster ${name} would be left half changed: ${unfinished.join(', ')}. Finish that first. To see how: slipway describe cluster ${name}`,
    );
  }
  const { changes: _none, ...start } = operationFor(request, [], now);
  return refuseProtected(state) ?? accept(startOperation(state, { verb: 'release', ...start }), 'started', {});
}
