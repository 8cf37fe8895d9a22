import { runProgram } from '../config/run-program.mjs';

/** Runs a program in the C locale, because callers parse its output. `what` names the call in errors. */
export async function runTool(program: string, args: readonly string[], what = program): Promise<Buffer> {
  const { stdout, stderr, problem, isMissing } = await runProgram(program, args, { env: { ...process.env, LC_ALL: 'C' } });
  if (isMissing) throw new Error(`the program "${program}" is not on the worker's PATH: install it`);
  if (problem !== undefined) throw new Error(`${what}: ${stderr.trim() || problem}`);
  return stdout;
}
