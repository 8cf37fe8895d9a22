import type { CommandRunner } from '../../../activities/seams/command-runner.ts';

const unused = (): Promise<never> => Promise.reject(new Error('the test does not expect this call'));

/** Returns a fake SSH command runner with the given methods. `forget` does nothing by default, and the other methods fail. */
export function fakeRunner(methods: Partial<CommandRunner>): CommandRunner {
  const others = { run: unused, runDurable: unused, stream: unused, send: unused, writeFiles: unused, close: unused };
  return { ...others, forget: () => undefined, ...methods };
}
