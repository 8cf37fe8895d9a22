import { runTool } from '../run-tool.ts';
import { Refused } from '../serve-request.ts';

/** Options of a virsh command, without their dashes. `true` is an option without a value. */
type Options = Readonly<Record<string, string | number | true>>;

/** Runs a virsh command on the hypervisor, and returns its output. @throws Refused if the hypervisor lacks memory or disk space */
export type Virsh = (command: string, options?: Options) => Promise<string>;

export function connect(uri: string): Virsh {
  return async (command, options = {}) => {
    const args = Object.entries(options).map(([name, value]) => (value === true ? `--${name}` : `--${name}=${value}`));
    try {
      return (await runTool('virsh', ['--quiet', `--connect=${uri}`, command, ...args], `virsh ${command}`)).toString().trim();
    } catch (error) {
      const isFull = error instanceof Error && /Cannot allocate memory|No space left on device/.test(error.message);
      throw isFull && ['start', 'vol-create-as', 'vol-upload'].includes(command) ? new Refused('NoCapacity', error.message) : error;
    }
  };
}
