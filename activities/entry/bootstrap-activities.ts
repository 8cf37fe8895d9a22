import { defined } from '../../api/defined.ts';
import type { KubeadmOptions } from '../../domain/kubeadm/kubeadm-options.ts';
import { judgeLastWords } from '../../domain/kubeadm/last-words.ts';
import type { Restore } from '../../domain/kubeadm/restore-data.ts';
import { nothingUndone, stageNames, type KubeadmStage } from '../../domain/kubeadm/scripts.ts';
import { writeKubeletCredential } from '../kubeadm/kubelet-credential.ts';
import { createKnownSecretFilter } from '../store/known-secrets.ts';
import { createBootstrapDataWriter, type BootstrapData, type BootstrapDataSources } from '../kubeadm/bootstrap-data.ts';
import { KubeadmFailedError, SettingRefusedError } from '../kubeadm/errors.ts';
import type { MachineTask } from '../seams/cluster-scope.ts';
import { lastLines } from '../ssh/last-lines.ts';
import {
  cancellationSignal,
  currentAttempt,
  reportProgress,
  attemptGeneration,
  type CommandTask,
  reportOutput,
} from '../runtime/progress.ts';
import { sshTarget } from '../ssh/ssh-target.ts';
import { askKubelet, whileWatchingKubelet } from '../kubernetes/watch-kubelet.ts';
import { onHostQueue } from '../runtime/placement.ts';

/**
 * Matches lines of kubeadm's output such as "Waiting for the kubelet to perform the TLS Bootstrap" and "The kubelet is
 * not healthy".
 */
const waitsForKubelet = /kubelet/i;

type KubeadmRun = (MachineTask & CommandTask) & {
  readonly stage: KubeadmStage;
  readonly options: KubeadmOptions;
  /** Role and cluster specification for kubeadm's input files. A retry does not rewrite the files once kubeadm has started. */
  readonly data?: Pick<BootstrapData, 'role' | 'desired'>;
  readonly restore?: Restore;
};

/** The Machine was not reset, because only a command of the manifest failed. `failed` says whether it ran before or after kubeadm. */
type NothingUndone = { readonly undone: false; readonly failed: 'before' | 'after' };

/** Writes kubeadm's input files to a Machine, runs kubeadm there and reports its result. */
export function createBootstrapActivities(deps: BootstrapDataSources) {
  const { bootstrapper, secrets, credentials } = deps;
  const writeBootstrapData = createBootstrapDataWriter(deps);

  return onHostQueue({
    /**
     * Gives the Machine a new bootstrap credential for its kubelet, because the old one may have expired when a
     * bootstrap resumes. A kubelet that has its certificate ignores it.
     */
    async renewKubeletCredential(task: MachineTask & { readonly apiServerPort: number }): Promise<void> {
      await writeKubeletCredential({ bootstrapper, credentials }, task, `${task.machine.address}:${task.apiServerPort}`);
    },

    /**
     * Runs a stage of kubeadm on a Machine and reports its progress.
     * @throws KubeadmFailedError with the last lines of kubeadm's output, without secrets
     * @throws SettingRefusedError if a program rejects a setting of the manifest, so that a retry cannot help
     */
    async runKubeadm(task: KubeadmRun): Promise<void> {
      const { machine, stage, options, data, restore } = task;
      const generation = attemptGeneration(task);
      const command = stageNames[stage];
      const [target, signal] = [sshTarget(task), cancellationSignal()];
      const isFirst = task.retries === 0 && currentAttempt() === 1;
      if (data !== undefined && (isFirst || !(await bootstrapper.hasBegun(target, { stage, generation }, signal)))) {
        reportProgress({ phase: command, waitingFor: 'its files to be written' });
        await writeBootstrapData({ ...task, ...data });
      }
      reportProgress({ phase: command });
      // Filters secrets from the output, because the manifest's own commands run together with kubeadm and may print them.
      const withoutSecrets = createKnownSecretFilter(await secrets.listInterned(task.cluster.uid));
      let said = '';
      const onOutput = (line: string): void => reportOutput(command)(withoutSecrets((said = line)));
      const kubelet = { bootstrapper, target, signal };
      const onProblem = (problem: string): void => {
        if (waitsForKubelet.test(said)) reportProgress({ phase: command, waitingFor: withoutSecrets(problem).slice(0, 300) });
      };
      const result = await whileWatchingKubelet({ ...kubelet, onProblem }, () =>
        bootstrapper.run(target, { stage, machine, options, generation, ...defined({ restore }) }, { signal, onOutput }),
      );
      if (result.exitCode !== 0) {
        const words = judgeLastWords(withoutSecrets(result.stderr));
        if (words.action === 'stop') throw new SettingRefusedError({ machine: machine.name, command, reasons: words.reasons });
        const problem = waitsForKubelet.test(lastLines(result.stderr, 20)) ? await askKubelet(kubelet) : undefined;
        const [stdout, stderr] = [withoutSecrets(result.stdout), withoutSecrets(`${result.stderr}\n${problem ?? ''}`)];
        throw new KubeadmFailedError({ machine: machine.name, command, result: { ...result, stdout, stderr } });
      }
    },

    /**
     * Resets the Machine to its state before kubeadm, so that the next bootstrap attempt starts clean. Resets nothing if only a command
     * that the manifest runs before or after kubeadm has failed.
     */
    async resetMachine(task: MachineTask & CommandTask): Promise<NothingUndone | undefined> {
      const result = await bootstrapper.reset(
        sshTarget(task),
        { step: task.generation, generation: attemptGeneration(task) },
        { signal: cancellationSignal(), onOutput: reportOutput('kubeadm reset') },
      );
      if (result.exitCode !== 0) throw new KubeadmFailedError({ machine: task.machine.name, command: 'kubeadm reset', result });
      const failed = (['before', 'after'] as const).find((when) => result.stdout.includes(nothingUndone[when]));
      return failed === undefined ? undefined : { undone: false, failed };
    },
  });
}
