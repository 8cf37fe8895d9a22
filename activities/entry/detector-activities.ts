import type { ProblemDetector } from '../../api/problem-monitors.ts';
import type { Machine } from '../../domain/state/machine.ts';
import { apiAccess } from '../kubernetes/api-access.ts';
import { cancellationSignal, reportProgress } from '../runtime/progress.ts';
import type { ClusterScope } from '../seams/cluster-scope.ts';
import type { Services } from '../services/services.ts';
import { sshTarget } from '../ssh/ssh-target.ts';
import { untilAllEnded } from '../runtime/until-all-ended.ts';
import { onHostQueue } from '../runtime/placement.ts';
import { machineOf } from './infrastructure-activities.ts';

const atOnce = 10;

const tellInstalling = (waitingFor: string): void => reportProgress({ phase: 'node-problem-detector', waitingFor });

export function createDetectorActivities({ bootstrapper, provider, workload }: Services) {
  return onHostQueue({
    /**
     * Runs node-problem-detector on each Machine, or stops it if `detector` is undefined. Skips Machines whose settings are unchanged,
     * because a restart makes the detector forget the problems it has seen.
     * @returns messages about monitors or detectors that do not run, "Machine w-1: monitor gpu-monitor does not run: …"
     */
    async configureDetector(
      request: ClusterScope & { readonly machines: readonly Machine[]; readonly detector?: ProblemDetector },
    ): Promise<{ readonly left: readonly string[] }> {
      const { cluster, machines, detector } = request;
      const signal = cancellationSignal();
      const left: string[] = [];
      for (let index = 0; index < machines.length; index += atOnce) {
        const turn = machines.slice(index, index + atOnce);
        reportProgress({ phase: 'node-problem-detector', waitingFor: turn.map(({ name }) => name).join(', ') });
        await untilAllEnded(
          turn.map(async (machine) => {
            const forget = (types: readonly string[]): Promise<void> =>
              workload.forgetConditions(apiAccess(request), machine.name, types, signal);
            const onMachine = { ...machineOf({ ...request, machine }), onProgress: tellInstalling };
            if (detector !== undefined) await provider.machines.installDetector?.(onMachine, signal);
            const notRunning = await bootstrapper.configureDetector(sshTarget({ cluster, machine }), detector, { signal, forget });
            left.push(...notRunning.map((what) => `Machine ${machine.name}: ${what}`));
          }),
        );
      }
      return { left: left.toSorted() };
    },
  });
}
