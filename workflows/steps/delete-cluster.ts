import { isCancellation } from '@temporalio/workflow';
import { usesCloudProvider } from '../../api/cloud-controller.ts';
import { joinedControlPlanes } from '../../domain/state/machine.ts';
import { automatic } from '../../domain/state/operation.ts';
import type { StepReport } from '../../domain/state/step.ts';
import type { StepInput } from '../../domain/steps/step-input.ts';
import { toEvidence } from '../details/evidence.ts';
import { prepareDeletion } from '../deletion/request-deletion.ts';
import type { RunOf } from './perform-step.ts';
import { clusterScope } from './step-context.ts';
import { runStep } from './step-run.ts';

/** How long a cloud may take to remove its load balancers. */
const balancersTimeoutMs = 4 * 60_000;

/**
 * Deletes a whole cluster. Before it removes Machines, writes a tombstone for the cluster's UID, so that any late work of a worker for this
 * cluster is refused or undone.
 */
export async function deleteCluster(input: StepInput<'DeleteCluster'>): Promise<StepReport> {
  return runStep(input, async (run) => {
    const { phase } = run;
    if (mayHaveCloudBalancers(input)) await deleteLoadBalancers(input, run);
    await phase('tombstone', ({ records }) => records.markClusterDeleted(input.identity));
    const { left } = await phase('machines, network and volumes', ({ remote }) => remote.deleteInfrastructure({ cluster: input.identity }));
    run.warn(left);
    await phase('secrets', ({ records }) => records.deleteClusterSecrets(input.identity));
  });
}

/** Gives the undo of a create the safety nets of a delete. Nobody is there to give anything up, so any doubt keeps the cluster. */
export async function prepareUndo(input: StepInput<'PrepareUndo'>): Promise<StepReport> {
  return runStep(input, async (run) => {
    if (joinedControlPlanes(input.machines).length === 0) return {};
    try {
      const { backup, left } = await run.phase('backup', () => prepareDeletion(input.identity, { actor: automatic }), 'none');
      run.warn(left);
      return backup === undefined ? {} : { did: `took the last backup ${backup}` };
    } catch (error) {
      if (isCancellation(error)) throw error;
      return { kept: toEvidence(error, 'last backup').message };
    }
  });
}

/** Forgets a cluster that keeps running. The tombstone comes first, because it stops schedules, health watch, autoscaler and pools. */
export async function releaseCluster(input: StepInput<'ReleaseCluster'>): Promise<StepReport> {
  const { identity: cluster } = input;
  const { safeguards = {} } = input.desired.controlPlane;
  return runStep(input, async (run) => {
    const { phase } = run;
    const { desired } = input;
    if (desired.mirror) run.warn(await phase('mirror', ({ remote }) => remote.removeMirror({ ...clusterScope(input), desired })));
    await phase('tombstone', ({ records }) => records.markClusterReleased(cluster));
    run.warn(await phase('hosts left to their owner', ({ remote }) => remote.leaveHosts({ cluster, safeguards })));
    await phase('inventory', ({ remote }) => remote.forgetReleasedHosts({ cluster }));
    await phase('secrets', ({ records }) => records.deleteClusterSecrets(cluster));
  });
}

/** False during a recovery, because the Services in its backup name the balancers of the cluster that was backed up. */
function mayHaveCloudBalancers({ desired, machines, isRecovery, again }: StepInput<'DeleteCluster'>): boolean {
  const controlPlanes = joinedControlPlanes(machines);
  if (controlPlanes.length === 0 || isRecovery || again) return false;
  return usesCloudProvider(desired) || controlPlanes.some(({ ordered }) => ordered !== undefined);
}

/** Lets the cloud controller remove its balancers while it still runs. Only warns, because a broken cluster must be deletable too. */
async function deleteLoadBalancers(input: StepInput<'DeleteCluster'>, run: RunOf<'DeleteCluster'>): Promise<void> {
  const request = { ...clusterScope(input), timeoutMs: balancersTimeoutMs };
  try {
    const { left } = await run.phase('Services of type LoadBalancer', ({ wait }) => wait.deleteLoadBalancers(request), 'none');
    run.warn(left.map((service) => `the cloud has not removed the balancer of ${service}; remove it there`));
  } catch (error) {
    if (isCancellation(error)) throw error;
    run.warn(['the Services of type LoadBalancer could not be deleted, so their balancers may be left in the cloud; look for them there']);
  }
}
