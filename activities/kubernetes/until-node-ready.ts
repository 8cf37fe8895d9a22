import { setTimeout as sleep } from 'node:timers/promises';
import type { MachineTask } from '../providers/infrastructure-activities.ts';
import type { NodeMetadata } from '../../domain/node/node-labels.ts';
import type { Services } from '../runtime/services.ts';
import { activityStartedAt, cancellationSignal, reportProgress } from '../runtime/progress.ts';
import { apiAccess } from './api-access.ts';
import { sshTarget } from '../ssh/ssh-target.ts';
import { whileWatchingKubelet } from '../watch/watch-kubelet.ts';
import type { NodeMarks } from '../../domain/kubeadm/node-registration.ts';
import type { WantedNode } from '../../domain/node/node-update.ts';

const pollMs = 250;
/** How long a Node may be missing before its kubelet is restarted, and how often the wait for Ready checks that the Node still exists. */
const patienceMs = 45_000;

type Deps = Pick<Services, 'workload' | 'bootstrapper'>;
/** `marks` are set only on a Node that has registered again, because the manifest's commands may have changed those of the first. */
export type NodeTask = MachineTask & NodeMetadata & { readonly marks?: NodeMarks };

/** Waits until a new Machine's Node has its labels and annotations, and is Ready, also if somebody deletes the Node meanwhile. */
export async function untilNodeReady(deps: Deps, task: NodeTask): Promise<void> {
  const [{ workload, bootstrapper }, signal] = [deps, cancellationSignal()];
  const onProblem = (problem: string): void => tellOfNode(problem.slice(0, 300));
  tellOfNode(`Node ${task.machine.name} to register`);
  for (;;) {
    await whileWatchingKubelet({ bootstrapper, target: sshTarget(task), signal, onProblem }, () => untilRegistered(deps, task));
    const timeout = AbortSignal.timeout(patienceMs);
    try {
      const options = { signal: AbortSignal.any([signal, timeout]), onProgress: tellOfNode };
      await workload.waitForNodeReady(apiAccess(task), task.machine.name, options);
      return;
    } catch (error) {
      if (signal.aborted || !timeout.aborted) throw error;
    }
  }
}

async function untilRegistered({ workload, bootstrapper }: Deps, task: NodeTask): Promise<void> {
  const [{ machine, labels, annotations, marks }, access, signal] = [task, apiAccess(task), cancellationSignal()];
  let wanted: WantedNode = { labels, annotations };
  for (let since = performance.now(); ; await sleep(pollMs, undefined, { signal })) {
    // The API may not answer for a moment while a control plane joins.
    if (!(await workload.isReady(access, signal))) since = performance.now();
    else if (await workload.updateNode(access, machine.name, wanted, signal)) return;
    if (performance.now() - since < patienceMs) continue;
    // A kubelet registers its Node only when it starts. The Machine restarts it once for this activity, so a slow one is not interrupted
    // again. A Machine that does not answer is left to its remediation.
    await bootstrapper.restartServices(sshTarget(task), activityStartedAt(), signal).catch(() => undefined);
    wanted = { ...marks, labels: { ...marks?.labels, ...labels }, annotations };
    since = performance.now();
  }
}

export function tellOfNode(waitingFor: string): void {
  reportProgress({ phase: 'Node ready', waitingFor });
}
