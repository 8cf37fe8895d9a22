import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { defined } from '../../api/defined.ts';
import { hasFirewall } from '../../api/safeguards.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { isStaying } from '../state/machine.ts';
import { runningSteps } from '../state/plan-parts.ts';
import type { Step } from '../state/step.ts';
import { noFirewall, publishedBefore, recordPublished, wantedPublished } from './published.ts';

/** How the firewall of a running cluster changes, and what an undo, an abort or a recovery keeps of it. */

/** Value of `Published.firewall` from the first attempt to switch the firewall on until one has succeeded. */
const introducing = 'introducing';

export const takenBackError = 'FirewallTakenBackError';

/** True if the cluster's hosts have no firewall that has passed its trial. */
export function lacksFirewall(state: ClusterState): boolean {
  return [noFirewall, introducing].includes(publishedBefore(state).firewall ?? noFirewall);
}

/** Records that some hosts may now get other rules. Otherwise, if the user reverted the change half-way, the planner would see no work. */
export function recordFirewallStarted(state: ClusterState): ClusterState {
  return recordPublished('firewall')(state, { brings: lacksFirewall(state) ? introducing : 'changing' });
}

/** From now on, no abort brings back a network that the hosts have dropped. */
export function recordFirewallDone(state: ClusterState, step: Pick<Step, 'brings'>): ClusterState {
  const done = recordPublished('firewall')(state, step);
  return state.previous === undefined ? done : { ...done, previous: admitNobodyNew(state.previous, state.desired) };
}

/** Returns the Machines whose connections may fail for other reasons than the firewall. */
export function listUnsteady(state: ClusterState): readonly string[] {
  const busy = new Set(runningSteps(state).map(({ machine }) => machine));
  return state.machines.filter((each) => each.phase !== 'Running' || !isStaying(each) || busy.has(each.name)).map(({ name }) => name);
}

/** True if a host that a change of the firewall has left out may get its rules now. */
export function mayCatchUp(state: ClusterState): boolean {
  const { firewall = noFirewall } = wantedPublished(state.desired, state.desired.controlPlane);
  return publishedBefore(state).firewall === firewall && state.paused === undefined && runningSteps(state).length === 0;
}

/** Returns an earlier specification for an undo or an abort. Each setting of the firewall goes back only if that admits nobody new. */
export function admitNobodyNew(earlier: DesiredCluster, current: DesiredCluster): DesiredCluster {
  if (!hasFirewall(earlier.firewall)) return keepFirewall(earlier, current);
  if (!hasFirewall(current.firewall)) return earlier;
  const [before, now] = [earlier.firewall, current.firewall];
  const trustedNetworks = (isWithin(before.trustedNetworks ?? [], now.trustedNetworks ?? []) ? before : now).trustedNetworks;
  const { apiNetworks } =
    now.apiNetworks === undefined || (before.apiNetworks && isWithin(before.apiNetworks, now.apiNetworks)) ? before : now;
  return { ...earlier, firewall: defined({ trustedNetworks, apiNetworks }) };
}

const isWithin = (networks: readonly string[], others: readonly string[]): boolean => networks.every((each) => others.includes(each));

/** Returns an earlier specification with the present firewall. */
export function keepFirewall({ firewall: _earlier, ...earlier }: DesiredCluster, { firewall }: Pick<DesiredCluster, 'firewall'>) {
  return { ...earlier, ...defined({ firewall }) };
}

/** True if the hosts have not accepted the specification's firewall. An abort then gives it up, even for one that admits more. */
export function isFirewallRefused(state: ClusterState): boolean {
  return lacksFirewall(state) || state.steps.some((step) => step.state === 'Blocked' && step.evidence?.startsWith(takenBackError));
}

/** Returns a plan's warnings of whom the firewall lets in. `before` is undefined for a new cluster. */
export function warnOfFirewall(before: DesiredCluster | undefined, { desired, allocation }: ClusterState): readonly string[] {
  const { firewall, endpoint } = desired;
  if (firewall?.apiNetworks === undefined) {
    return before?.firewall?.apiNetworks === undefined
      ? []
      : [`the API will answer everybody, because apiNetworks no longer limits it to ${JSON.stringify(before.firewall.apiNetworks)}`];
  }
  return endpoint?.ordered === undefined || allocation?.loadBalancer !== undefined
    ? []
    : [
        "apiNetworks does not limit the clients of a cloud's own load balancer, which hides their addresses. The hosts admit private networks to the API, so that such a balancer reaches it",
      ];
}
