import { Readable } from 'node:stream';
import { vi } from 'vitest';
import { runCommand } from '../../../../cli/run-command.ts';
import { setVerbosity } from '../../../../cli/terminal.ts';
import { capture } from './capture.ts';

export type Ended = { readonly code: number; readonly stdout: string; readonly stderr: string };
export type RunFacts = { readonly stdin?: string; readonly env?: Readonly<Record<string, string>> };

/**
 * Runs the command line with this SLIPWAY_HOME in the test's own process. Only one command can run at a time, because
 * output, environment and exit code belong to the process. Without `env`, no Temporal server is configured.
 * own-process.test.ts tests what needs a separate process.
 */
export function slipwayIn(home: string): (args: readonly string[], facts?: RunFacts) => Promise<Ended> {
  return async (args, { stdin = '', env = {} } = {}) => {
    const variables = { TEMPORAL_ADDRESS: undefined, FORCE_COLOR: undefined, NO_COLOR: '1', SLIPWAY_HOME: home, ...env };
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
