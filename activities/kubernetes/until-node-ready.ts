import { setTimeout as sleep } from 'node:timers/promises';
import type { MachineTask } from '../seams/cluster-scope.ts';
import type { NodeMetadata } from '../../domain/node/node-labels.ts';
import type { Provider } from '../seams/provider.ts';
import { activityStartedAt, cancellationSignal, reportProgress } from '../runtime/progress.ts';
import { apiAccess } from './api-access.ts';
import { sshTarget } from '../ssh/ssh-target.ts';
import { whileWatchingKubelet } from './watch-kubelet.ts';
import type { NodeMarks } from '../../domain/kubeadm/node-registration.ts';
import type { WantedNode } from '../../domain/node/node-update.ts';

const pollMs = 250;
/** How long a Node may be missing before its kubelet is restarted, and how often the wait for Ready checks that the Node still exists. */
const patienceMs = 45_000;

type Deps = Pick<Provider, 'workload' | 'bootstrapper'>;
/** `untilRegistered` applies `marks` only after restarting the kubelet, because postKubeadmCommands may have removed them on purpose. */
export type NodeTask = MachineTask & NodeMetadata & { readonly marks?: NodeMarks };

/** Sets the labels and annotations of a Machine's Node, and waits until it is Ready. Restarts the kubelet if the Node stays missing. */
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
    // A kubelet registers its Node only when it starts. `restartServices` runs once for each generation, and the activity's start time is
    // the generation here, so a slow kubelet is restarted only once. Errors are ignored, because remediation handles unreachable Machines.
    await bootstrapper.restartServices(sshTarget(task), activityStartedAt(), signal).catch(() => undefined);
    wanted = { ...marks, labels: { ...marks?.labels, ...labels }, annotations };
    since = performance.now();
  }
}

export function tellOfNode(waitingFor: string): void {
  reportProgress({ phase: 'Node ready', waitingFor });
}
