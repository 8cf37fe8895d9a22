import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { AdmissionRefusedError } from '../activities/runtime/request-errors.ts';
import { toolPath } from '../config/tool-paths.mjs';
import { runProgram } from '../config/run-program.mjs';

const program = fileURLToPath(new URL('../setup/main.mjs', import.meta.url));

/** Runs set-up, and returns the end of what it printed if it failed. Parallel calls wait for each other at set-up's lock. */
export async function setUp(flags: readonly string[]): Promise<string | undefined> {
  const { stderr, problem } = await runProgram(process.execPath, [program, ...flags]);
  return problem && (stderr.trim().slice(-1500) || problem);
}

/** Returns the path of helm. The first time, set-up installs it. */
export async function findHelm(): Promise<string> {
  const path = toolPath('helm');
  const said = existsSync(path) ? undefined : await setUp(['--only', 'helm']);
  if (said !== undefined) throw new AdmissionRefusedError(`the worker cannot install helm on its host. Set-up said:\n${said}`);
  return path;
}
