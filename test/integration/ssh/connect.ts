import { onTestFinished } from 'vitest';
import type { CommandRunner } from '../../../activities/seams/command-runner.ts';
import { createSshCommandRunner, type SshCommandRunnerOptions } from '../../../activities/ssh/command-runner.ts';
import { startInProcessServer, type InProcessServer } from './in-process-server.ts';

/** Starts an SSH server that is closed after this test. Works in `beforeEach` too. */
export async function serverOfTest(options?: Parameters<typeof startInProcessServer>[0]): Promise<InProcessServer> {
  const server = await startInProcessServer(options);
  onTestFinished(() => server.close());
  return server;
}

/** Returns a runner that logs in with `clientKey` and expects `hostKey`. It is closed after this test. */
export function runnerFor(
  { clientKey, hostKey }: Pick<InProcessServer, 'clientKey' | 'hostKey'>,
  options: Omit<SshCommandRunnerOptions, 'keys'> = {},
): CommandRunner {
  const keys = { clientKey: async () => clientKey.privateKey, hostKey: async () => hostKey.publicKey };
  const runner = createSshCommandRunner({ keys, ...options });
  onTestFinished(() => runner.close());
  return runner;
}

/** SSH options with a short timeout. Use them only in tests of timeouts, because they would make other tests flaky on a busy machine. */
export const impatient = { limits: { silenceMs: 1500 } };
