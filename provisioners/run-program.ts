import { execFile } from 'node:child_process';

/** Runs a program in the C locale, because callers parse its output. `what` names the call in errors. */
export function runProgram(program: string, args: readonly string[], what = program): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    const options = { env: { ...process.env, LC_ALL: 'C' }, encoding: 'buffer', maxBuffer: 16 * 1024 * 1024 } as const;
    const child = execFile(program, args, options, (error, stdout, stderr) => {
      if (error === null) resolve(stdout);
      else if (error.code === 'ENOENT') reject(new Error(`the program "${program}" is not on the worker's PATH: install it`));
      else reject(new Error(`${what}: ${stderr.toString().trim() || `ended with ${error.signal ?? error.code}`}`));
    });
    // Closes standard input, because virsh would otherwise wait for a password.
    child.stdin?.end();
  });
}
