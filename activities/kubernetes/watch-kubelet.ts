import { setTimeout as sleep } from 'node:timers/promises';
import type { Bootstrapper } from '../seams/bootstrapper.ts';
import type { SshTarget } from '../seams/command-runner.ts';

type Asked = { readonly bootstrapper: Pick<Bootstrapper, 'kubeletProblem'>; readonly target: SshTarget; readonly signal: AbortSignal };

/** Milliseconds between two reads of the kubelet's errors. A healthy kubelet has registered its Node before the first read. */
const everyMs = 5000;

/**
 * Reports the kubelet's errors while `work` waits for a Node, because they best explain a delay. Ignores failures to read them, because
 * `work` itself reports an unreachable Machine.
 */
export async function whileWatchingKubelet<T>(
  request: Asked & { readonly onProblem: (problem: string) => void },
  work: () => Promise<T>,
): Promise<T> {
  const ended = new AbortController();
  const signal = AbortSignal.any([request.signal, ended.signal]);
  const watching = watch({ ...request, signal });
  try {
    return await work();
  } finally {
    ended.abort();
    await watching;
  }
}

async function watch({ onProblem, ...asked }: Parameters<typeof whileWatchingKubelet>[0]): Promise<void> {
  while (!asked.signal.aborted) {
    await sleep(everyMs, undefined, { signal: asked.signal }).catch(() => undefined);
    const problem = await askKubelet(asked);
    if (problem !== undefined && !asked.signal.aborted) onProblem(`its Node; ${problem}`);
  }
}

/** Returns the kubelet's problem, or undefined if it has none or cannot be asked. */
export async function askKubelet({ bootstrapper, target, signal }: Asked): Promise<string | undefined> {
  if (signal.aborted) return undefined;
  try {
    const problem = await bootstrapper.kubeletProblem(target, signal);
    return problem === undefined ? undefined : `the kubelet says: ${problem}`;
  } catch {
    return undefined;
  }
}
