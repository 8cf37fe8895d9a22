import type { ProblemDetector } from '../../api/problem-monitors.ts';
import { makeDetectorFolder, removeDetector } from '../../domain/kubeadm/detector-folder.ts';
import {
  lookAtDetector,
  lookForContainer,
  renderProblemDetector,
  stopDetector,
  withoutMissing,
} from '../../domain/node/problem-detector.ts';
import type { DetectorOptions } from '../seams/bootstrapper.ts';
import type { CommandResult, CommandRunner, SshTarget } from '../seams/command-runner.ts';
import { DetectorFailedError } from './errors.ts';

const timeoutMs = 60_000;
const isLacking = 3;

/** Runs node-problem-detector on a Machine with the given monitors, or stops it; see Bootstrapper.configureDetector. */
export async function configureDetector(
  runner: Pick<CommandRunner, 'run' | 'writeFiles'>,
  target: SshTarget,
  wanted: ProblemDetector | undefined,
  { signal, forget }: DetectorOptions,
): Promise<readonly string[]> {
  const options = { signal, timeoutMs };
  const run = async (script: string): Promise<CommandResult> => {
    const result = await runner.run(target, script, options);
    if (result.exitCode !== 0 && result.exitCode !== isLacking) throw new DetectorFailedError(target.machine, result.stderr);
    return result;
  };
  const { exitCode, stdout } = await run(lookAtDetector);
  if (exitCode === isLacking) return wanted === undefined ? [] : [lacksDetector(target.machine)];
  const { setup, leftOut } = wanted === undefined ? { setup: undefined, leftOut: [] } : await fit(wanted, target.machine, run);
  if (setup !== undefined && stdout === setup.mark) return leftOut;
  const told = (await run(stopDetector)).stdout.split('\n').filter((type) => type !== '');
  // Removes the detector's conditions from the Node, because nothing updates them any more.
  if (told.length > 0) await forget(told);
  await run(removeDetector);
  if (setup === undefined) return [];
  await run(makeDetectorFolder);
  await runner.writeFiles(target, setup.files, options);
  await run(setup.start);
  return leftOut;
}

function lacksDetector(machine: string): string {
  return `the Machine's image has no node-problem-detector; "slipway remediate ${machine} --action reprovision" replaces the Machine`;
}

/**
 * Leaves out monitors whose program is missing on the Machine. A single one would keep node-problem-detector from
 * starting.
 */
async function fit(wanted: ProblemDetector, name: string, run: (script: string) => Promise<CommandResult>) {
  const node = { name, hasOwnKernel: (await run(lookForContainer)).stdout.trim() === 'none' };
  const setup = renderProblemDetector(wanted, node);
  const missing = setup.findMissing === '' ? [] : (await run(setup.findMissing)).stdout.split('\n').filter((path) => path !== '');
  if (missing.length === 0) return { setup, leftOut: [] };
  const { detector, leftOut } = withoutMissing(wanted, missing);
  return { setup: renderProblemDetector(detector, node), leftOut };
}
