import { existsSync } from 'node:fs';
import { GeneralError, SetupError } from '../../client/errors.ts';
import { toolPath } from '../../config/tool-paths.mjs';
import { runProgram } from '../../config/run-program.mjs';

export type Kubectl = (args: readonly string[], timeoutMs?: number) => Promise<string>;

/** Returns a function that runs Slipway's kubectl with one kubeconfig and returns its standard output. */
export function createKubectl(kubeconfig: string): Kubectl {
  const path = toolPath('kubectl');
  if (!existsSync(path)) throw new SetupError({ what: 'kubectl is not built yet', where: path, next: ['slipway setup'] });
  return async (args, timeoutMs = 60_000) => {
    const { stdout, stderr, problem } = await runProgram(path, ['--kubeconfig', kubeconfig, ...args], { timeoutMs });
    if (problem === undefined) return stdout.toString();
    throw new GeneralError({
      what: `kubectl ${args.slice(0, 3).join(' ')} failed`,
      where: `${path} --kubeconfig ${kubeconfig}`,
      evidence: stderr || `it ${problem}`,
    });
  };
}
