import { setTimeout as sleep } from 'node:timers/promises';
import { addonsToCome } from '../../domain/addons/addon-rollout.ts';
import type { NodeMaintenance } from '../seams/node-maintenance.ts';
import type { ApiAccess, WorkloadCluster } from '../seams/workload-cluster.ts';
import { AddonsNotReadyError } from './errors.ts';

/**
 * Milliseconds that an add-on rollout may make no progress. Must exceed the five minutes that the DaemonSet controller may wait for a Pod
 * of a lost Node. Replacing one kube-proxy Pod takes up to 30 s.
 */
const withoutProgressMs = 10 * 60_000;
const pollMs = 1000;
const graceSeconds = 30;

/**
 * Waits until the new Pods of CoreDNS, kube-proxy and flannel run on all reachable Nodes, as long as there is progress. Where an
 * unreachable Node has stalled a DaemonSet's rollout, deletes the outdated Pods one at a time.
 * @throws AddonsNotReadyError
 */
export async function waitForAddons(request: {
  readonly workload: Pick<WorkloadCluster, 'listAddonRollouts'>;
  readonly maintenance: Pick<NodeMaintenance, 'deletePod'>;
  readonly cluster: string;
  readonly access: ApiAccess;
  readonly signal: AbortSignal;
  readonly onProgress: (waitingFor: string) => void;
  /** Milliseconds without progress of the add-ons' rollout after which waiting fails. Only tests set it. */
  readonly patienceMs?: number;
}): Promise<void> {
  const { workload, maintenance, cluster, access, signal, onProgress, patienceMs = withoutProgressMs } = request;
  let [last, since] = ['', performance.now()];
  let stalledBefore: readonly string[] = [];
  for (;;) {
    const rollouts = await workload.listAddonRollouts(access, signal);
    const toCome = addonsToCome(rollouts);
    if (toCome.length === 0) return;
    const stalled = rollouts.flatMap(({ stalledAt }) => stalledAt ?? []);
    // Two polls must agree, because the controller may be just about to replace another Pod.
    for (const pod of stalled.filter(({ name }) => stalledBefore.includes(name))) {
      await maintenance.deletePod(access, pod, graceSeconds, signal);
    }
    stalledBefore = stalled.map(({ name }) => name);
    const waitingFor = toCome.join(', ');
    onProgress(waitingFor);
    if (waitingFor !== last) [last, since] = [waitingFor, performance.now()];
    if (performance.now() - since > patienceMs) throw new AddonsNotReadyError(cluster, { toCome, seconds: patienceMs / 1000 });
    await sleep(Math.min(pollMs, patienceMs), undefined, { signal });
  }
}
