import { Readable } from 'node:stream';
import { vi } from 'vitest';
import { runCommand } from '../../../../cli/run-command.ts';
import { setVerbosity } from '../../../../cli/terminal.ts';
import { capture } from './capture.ts';

export type Ended = { readonly code: number; readonly stdout: string; readonly stderr: string };
export type RunFacts = { readonly stdin?: string; readonly env?: Readonly<Record<string, string>> };

/**
 * Returns a function that runs the slipway CLI inside the test process, with `home` as SLIPWAY_HOME and by default no Temporal server. Run
 * one command at a time, because they share the process's output, environment and exit code.
 */
export function slipwayIn(home: string): (args: readonly string[], facts?: RunFacts) => Promise<Ended> {
  return async (args, { stdin = '', env = {} } = {}) => {
    const variables = {
      TEMPORAL_ADDRESS: undefined,
      SSH_ASKPASS: undefined,
      FORCE_COLOR: undefined,
      NO_COLOR: '1',
      SLIPWAY_HOME: home,
      ...env,
    };
    for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value);
    const [stdout, stderr] = [capture(process.stdout), capture(process.stderr)];
    const ownStdin = Object.getOwnPropertyDescriptor(process, 'stdin') ?? {};
    Object.defineProperty(process, 'stdin', { configurable: true, value: Readable.from([Buffer.from(stdin)]) });
    const before = process.exitCode;
    try {
      process.exitCode = undefined;
      await runCommand(args);
      return { code: exitCode(), stdout: stdout.text(), stderr: stderr.text() };
    } finally {
      process.exitCode = before;
      for (const { restore } of [stdout, stderr]) restore();
      Object.defineProperty(process, 'stdin', ownStdin);
      vi.unstubAllEnvs();
      setVerbosity('normal');
    }
  };
}

function exitCode(): number {
  return Number(process.exitCode ?? 0);
}
