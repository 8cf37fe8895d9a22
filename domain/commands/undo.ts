import { compareDesired, describeChange } from '../../api/compare/compare-desired.ts';
import { defined } from '../../api/defined.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { checkSkew } from '../../api/validation/versions.ts';
import { lackingIsolation } from '../access/isolation.ts';
import { settleSafeguards } from './settle-safeguards.ts';
import { pauseReasons } from '../state/pause-cluster.ts';
import { noWayBack } from '../rollout/point-of-no-return.ts';
import { withEarlierTemplate } from './undo-template.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { describeOwner, findDesired, ownersIn, type Owner } from '../state/owner.ts';
import { mayReach, mayRoll } from './check-rollout.ts';
import { noSuchOwner, accept, operationFor, refuse, type Caller, type Decision } from './command.ts';
import { touches, setFields } from './change-cluster.ts';
import { withRolloutPause } from './pause-rollout.ts';
import type { PlanOrder } from '../state/operation.ts';

/** The stored revision of the cluster's specification that `undo` returns to. Its secrets are replaced by references. */
export type UndoTarget = { readonly revision: number; readonly desired: DesiredCluster };

export type UndoRequest = Caller & {
  /** Owner whose template is restored. Undefined: the whole cluster. */
  readonly owner?: Owner;
  readonly target: UndoTarget;
  /** The plan that the user saw and confirmed. */
  readonly plan?: PlanOrder;
};

/** Rolls Machines back to the template of an earlier revision with a normal rollout. Refuses a downgrade that Kubernetes does not allow. */
export function undo(state: ClusterState, request: UndoRequest, now: number): Decision {
  const { owner, target, plan, actor, reason } = request;
  const conflict = mayRoll(state, owner === undefined ? ownersIn(state.desired) : [owner]);
  if (conflict !== undefined) return conflict;
  if (owner !== undefined && findDesired(state.desired, owner) === undefined) return refuse('NotFound', noSuchOwner(state, owner));
  const desired = withEarlierTemplate(state.desired, withIsolation(target.desired), owner);
  const subject = owner === undefined ? `cluster/${state.identity.name}` : describeOwner(owner);
  if (desired === undefined) return refuse('NotFound', `revision ${target.revision} has no ${subject}`);
  const changes = compareDesired(state.desired, desired);
  if (changes.length === 0) return accept(state, 'unchanged', { reasons: [`${subject} is as in revision ${target.revision} already`] });
  const unreachable = mayReach(state, changes, desired);
  if (unreachable !== undefined) return unreachable;
  const against = [...skewed(desired, owner), ...noWayBack(state, desired)];
  if (against.length > 0) return refuse('Conflict', ...against);
  // Unlike in kubectl, an undo also resumes a paused rollout. If the user had to resume a bad rollout first, it could advance so far that
  // it can no longer be undone.
  const paused = ownersIn(state.desired).filter(
    (each) => pauseReasons(state, each).length > 0 && changes.some((change) => change.effect === 'rollout' && touches(change, each)),
  );
  const ends = paused.flatMap((each) => pauseReasons(state, each).map((why) => `${describeOwner(each)}: ${why}; the undo ends this pause`));
  const reasons = [...changes.map(describeChange), ...ends];
  const said = { paused: false, actor, ...defined({ reason }) };
  const resumed = paused.reduce((before, each) => withRolloutPause(before, { ...said, owner: each }, now), state);
  const setting = { verb: 'undo', desired, fields: changes.map(({ field }) => field) } as const;
  const start = { ...operationFor(request, [`back to revision ${target.revision}`, ...reasons], now), ...defined({ plan }) };
  return accept(setFields(resumed, setting, start), 'started', { reasons });
}

/** A revision of an earlier release may have tenants without their safeguards. */
function withIsolation(earlier: DesiredCluster): DesiredCluster {
  const lacking = Object.fromEntries(lackingIsolation(earlier).map((name) => [name, true]));
  if (Object.keys(lacking).length === 0) return earlier;
  const safeguards = { ...earlier.controlPlane.safeguards, ...lacking };
  return settleSafeguards({ ...earlier, controlPlane: { ...earlier.controlPlane, safeguards } }, earlier);
}

function skewed({ name: cluster, controlPlane, machineDeployments }: DesiredCluster, owner: Owner | undefined): readonly string[] {
  return machineDeployments.flatMap(({ name, version }) => {
    const wrong = checkSkew({ controlPlane: controlPlane.version, workers: version });
    if (wrong === undefined) return [];
    const hint =
      owner?.role === 'control-plane' ? `. slipway rollout undo cluster/${cluster} rolls back control plane and workers together` : '';
    return [`machinedeployment/${name} of version ${version} ${wrong.message}${hint}`];
  });
}
