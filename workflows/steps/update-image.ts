import { ApplicationFailure, CancellationScope, isCancellation, sleep } from '@temporalio/workflow';
import type { HostImage } from '../../api/desired-cluster.ts';
import { writeSeconds } from '../../api/validation/durations.ts';
import { shortCommit } from '../../domain/hosts/host.ts';
import type { BootedImage } from '../../domain/hosts/system/ostree.ts';
import { failingChecks } from '../../domain/holds/check.ts';
import type { StepReport } from '../../domain/state/step.ts';
import type { StepInput } from '../../domain/steps/step-input.ts';
import { toEvidence } from '../details/evidence.ts';
import { moveEtcdLeader, runHostUpdate, uncordon } from './patch-machine.ts';
import type { PutOff, StepResult, StepRun, RunOf } from './perform-step.ts';
import { emptyNode } from './remove-machine.ts';
import { whyNotNow } from './restart-machine.ts';
import { machineTask, type MachineTask, type OnMachine } from './step-context.ts';

type ImageTask = MachineTask & { readonly image: HostImage };

const checkEveryMs = 10_000;

/**
 * Gives a Machine's host the image of its pool: download, drain, boot it once, and keep it only if the Node is Ready and the ClusterChecks
 * pass. Otherwise, and after a cancel, the host goes back to its former image (ADR 44).
 */
export async function updateImage(input: StepInput<'UpdateImage'>): Promise<StepReport> {
  return runHostUpdate(input, (run) => update(input, run));
}

async function update(input: StepInput<'UpdateImage'>, run: RunOf<'UpdateImage'>): Promise<StepResult<'UpdateImage'> | PutOff> {
  const { image } = input;
  const task = { ...machineTask(input), image };
  const found = await run.phase('download image', ({ delivery }) => delivery.changeImage({ ...task, part: 'download' }));
  const did = `runs image ${shortCommit(image.commit)}`;
  if (found.commit === image.commit && !found.isTrial) {
    // Repeats "keep", because an earlier run of this step may have stopped before it removed the host's trial timer.
    await run.phase('keep image', ({ delivery }) => delivery.changeImage({ ...task, part: 'keep' }));
    return { did };
  }
  await emptyNode(input, run);
  const unsafe = await whyNotNow(input, run);
  if (unsafe.length > 0) return { putOff: unsafe };
  await moveEtcdLeader(input, run);
  if (found.isTrial && (await goBack(task, run)).commit === image.commit) return { did };
  const interrupted = run.timesInterrupted();
  const failure = await tryImage(input, task, run).catch(async (error: unknown) => {
    if (!isCancellation(error)) return toEvidence(error, input.stepId).message.replace(/\.$/, '');
    await goBack(task, run);
    throw error;
  });
  if (failure === undefined) return { did };
  // The host ends its trial by its own clock, so an interrupted trial says nothing about the image.
  if (run.timesInterrupted() > interrupted) {
    await goBack(task, run);
    return { putOff: ['Slipway was interrupted during the trial of the image'] };
  }
  const what = `the host of Machine ${task.machine.name} has not kept image ${shortCommit(image.commit)}: ${failure}.`;
  const after = await goBack(task, run).then(
    ({ commit }) => `It runs image ${shortCommit(commit)} again.`,
    (error: unknown) => `It has not come back with its former image: ${toEvidence(error, input.stepId).message}`,
  );
  const next = `No other host gets the new image. Name another one, or go back: slipway rollout undo cluster/${input.identity.name}`;
  throw ApplicationFailure.nonRetryable(`${what} ${after} ${next}`, 'ImageFailedError');
}

/** Boots the image once, and keeps it if it works. Returns why it was not kept, or undefined if it was. */
async function tryImage(input: OnMachine, task: ImageTask, run: StepRun): Promise<string | undefined> {
  const { commit, timeoutMs } = task.image;
  const { bootId } = await run.phase('deploy image', ({ delivery }) => delivery.changeImage({ ...task, part: 'deploy' }));
  const until = Date.now() + timeoutMs;
  const booted = await run.phase('boot image once', ({ delivery }) => delivery.changeImage({ ...task, part: 'boot', bootId, until }));
  if (booted.commit !== commit) return 'the new system did not start';
  // Only a report of the kubelet after the boot counts, because the Node may still be Ready from before it.
  const since = Date.now();
  const { missing } = await run.phase('Node back', ({ probing }) =>
    probing.waitForKubelet({ ...task, since, patienceMs: Math.max(1, until - Date.now()) }),
  );
  const late = `${writeSeconds(timeoutMs / 1000)} after the boot`;
  if (missing !== undefined) return `${late}, Slipway still waited for ${missing}`;
  const failing = await waitForChecks(input, run, until);
  if (failing.length > 0) return `${late}, ${failing.join('; ')}`;
  const kept = await run.phase('keep image', ({ delivery }) => delivery.changeImage({ ...task, part: 'keep' }));
  return kept.commit === commit ? undefined : 'the host rebooted during the trial';
}

/** Uncordons the Node, because a check may need Pods on it, and returns the checks that still fail at `until`. */
async function waitForChecks(input: OnMachine, run: StepRun, until: number): Promise<readonly string[]> {
  const { checks } = input.desired;
  if (checks === undefined) return [];
  await uncordon(input, run);
  const { cluster, allocation } = machineTask(input);
  return run.phase('ClusterChecks', async ({ facts }) => {
    for (;;) {
      // Waits first, so that the checks see the Pods that start on the Node.
      await sleep(checkEveryMs);
      const failing = failingChecks(input.desired, await facts.observePlanFacts({ cluster, allocation, machines: [], checks }));
      if (failing.length === 0 || Date.now() >= until) {
        return failing.map(({ name, problems }) => `ClusterCheck ${name} did not pass: ${problems.join('; ')}`);
      }
    }
  });
}

function goBack(task: ImageTask, run: StepRun): Promise<BootedImage> {
  return CancellationScope.nonCancellable(() =>
    run.phase('former image', ({ delivery }) => delivery.changeImage({ ...task, part: 'go back' })),
  );
}
