import { execFile } from 'node:child_process';
import { Refused } from '../serve-request.ts';

/** Options of a virsh command, without their dashes. `true` is an option without a value. */
type Options = Readonly<Record<string, string | number | true>>;

/** Runs a virsh command on the hypervisor, and returns its output. @throws Refused if the hypervisor lacks memory or disk space */
export type Virsh = (command: string, options?: Options) => Promise<string>;

export function connect(uri: string): Virsh {
  return async (command, options = {}) => {
    const args = Object.entries(options).map(([name, value]) => (value === true ? `--${name}` : `--${name}=${value}`));
    try {
      return (await runProgram('virsh', ['--quiet', `--connect=${uri}`, command, ...args], `virsh ${command}`)).toString().trim();
    } catch (error) {
      const isFull = error instanceof Error && /Cannot allocate memory|No space left on device/.test(error.message);
      throw isFull && ['start', 'vol-create-as', 'vol-upload'].includes(command) ? new Refused('NoCapacity', error.message) : error;
    }
  };
}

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
