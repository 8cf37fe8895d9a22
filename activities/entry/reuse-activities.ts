import { type Reuse, hasSoftwareMark } from '../../domain/kubeadm/reuse-machine.ts';
import { KubeadmFailedError } from '../kubeadm/errors.ts';
import { apiAccess } from '../kubernetes/api-access.ts';
import type { MachineTask } from '../seams/cluster-scope.ts';
import { type CommandTask, attemptGeneration, cancellationSignal, reportOutput } from '../runtime/progress.ts';
import type { Services } from '../services/services.ts';
import { CommandFailedError } from '../ssh/command-errors.ts';
import { sshTarget } from '../ssh/ssh-target.ts';
import { onHostQueue } from '../runtime/placement.ts';
import type { Machine } from '../../domain/state/machine.ts';
import { pauseControlPlaneScript, resumeControlPlaneScript } from '../../domain/kubeadm/stop-control-plane.ts';
import { SshUnreachableError } from '../ssh/errors.ts';
import { untilAllEnded } from '../runtime/until-all-ended.ts';

/** Activities with which a recovery uses a Machine again. */
export function createReuseActivities({ bootstrapper, maintenance, runner }: Services) {
  return onHostQueue({
    async resetForReuse(task: MachineTask & CommandTask & Pick<Reuse, 'isNewNode'>): Promise<{ readonly hasSoftware: boolean }> {
      const { machine, generation: step, isNewNode } = task;
      const result = await bootstrapper.resetForReuse(
        sshTarget(task),
        { step, generation: attemptGeneration(task), version: machine.version, isNewNode },
        { signal: cancellationSignal(), onOutput: reportOutput('reset') },
      );
      if (result.exitCode !== 0) throw new KubeadmFailedError({ machine: machine.name, command: 'the reset for the recovery', result });
      return { hasSoftware: result.stdout.includes(hasSoftwareMark) };
    },

    /** Lets a Machine join under its Node's name. kubeadm refuses the name of a Ready Node, and takes mirror Pods for members of etcd. */
    async markNodeNotReady(task: MachineTask): Promise<void> {
      const [access, signal] = [apiAccess(task), cancellationSignal()];
      await maintenance.markNotReady(access, task.machine.name, signal);
      const pods = await maintenance.listPods(access, task.machine.name, signal);
      for (const pod of pods.filter(({ mirror }) => mirror)) await maintenance.deletePod(access, pod, 0, signal);
    },

    /** Pauses or resumes the control planes on those hosts that answer. */
    async pauseControlPlanes(
      task: Pick<MachineTask, 'cluster'> & { readonly machines: readonly Machine[]; readonly isPaused: boolean },
    ): Promise<void> {
      const { cluster, machines, isPaused } = task;
      const [script, what] = isPaused
        ? [pauseControlPlaneScript, 'stopping its control plane']
        : [resumeControlPlaneScript, 'starting its kubelet'];
      const change = async (machine: Machine): Promise<void> => {
        const target = sshTarget({ cluster, machine });
        const result = await runner
          .run(target, script, { signal: cancellationSignal(), timeoutMs: 30_000 })
          .catch((error: unknown) => (error instanceof SshUnreachableError ? undefined : Promise.reject(error)));
        if (result !== undefined && result.exitCode !== 0) throw new CommandFailedError({ target, what, result, next: '' });
      };
      await untilAllEnded(machines.map(change));
    },

    async removeFormerData(task: MachineTask): Promise<void> {
      const target = sshTarget(task);
      const result = await bootstrapper.removeFormerData(target, cancellationSignal());
      if (result.exitCode !== 0) throw new CommandFailedError({ target, what: "removing etcd's former data", result, next: '' });
    },
  });
}
