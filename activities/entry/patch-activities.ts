import type { SystemUpdates } from '../../domain/hosts/system-updates.ts';
import type { MachineTask } from '../seams/cluster-scope.ts';
import { cancellationSignal, attemptGeneration, type CommandTask, reportOutput } from '../runtime/progress.ts';
import type { Services } from '../services/services.ts';
import { sshTarget } from '../ssh/ssh-target.ts';
import { onHostQueue } from '../runtime/placement.ts';

/** Activities that find and install operating system updates on a Machine's host. */
export function createPatchActivities({ bootstrapper }: Services) {
  return onHostQueue({
    async findUpdates(task: MachineTask): Promise<SystemUpdates> {
      return bootstrapper.findUpdates(sshTarget(task), cancellationSignal());
    },

    async installUpdates(task: MachineTask & CommandTask): Promise<SystemUpdates> {
      return bootstrapper.installUpdates(
        sshTarget(task),
        { step: task.generation, generation: attemptGeneration(task) },
        { signal: cancellationSignal(), onOutput: reportOutput('updates') },
      );
    },
  });
}
