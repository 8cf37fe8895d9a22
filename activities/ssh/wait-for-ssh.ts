import { setTimeout as delay } from 'node:timers/promises';
import type { CommandRunner, SshTarget } from '../seams/command-runner.ts';
import { SshError, SshTimeoutError } from './errors.ts';

/** Milliseconds between two checks of a Machine that is starting. */
const POLL_MS = 200;

/** Seconds that one check may wait on the Machine for systemd to finish booting. */
const LOOK_SECONDS = 10;

/** `--wait` returns when systemd has finished booting, which includes containerd's start. */
const LOOK = `echo "systemd=$(timeout ${LOOK_SECONDS} systemctl is-system-running --wait)"
echo "containerd=$(systemctl is-active containerd)"`;

type WaitForSshRequest = {
  readonly runner: CommandRunner;
  readonly target: SshTarget;
  readonly signal: AbortSignal;
  readonly timeoutMs: number;
  /** Called each time the reason for waiting changes, for example from SSH to systemd. */
  readonly onProgress: (waitingFor: string) => void;
};

/**
 * Waits until a Machine answers over SSH, its systemd has finished booting (running or degraded) and containerd is
 * active. Rejects immediately if waiting cannot help (a changed host key, a refused key). After the timeout rejects
 * with an SshTimeoutError that names what is missing.
 */
export async function waitForSsh({ runner, target, signal, timeoutMs, onProgress }: WaitForSshRequest): Promise<void> {
  const deadline = performance.now() + timeoutMs;
  let waitingFor = '';
  let lastError: unknown;
  const report = (what: string): void => {
    if (what !== waitingFor) {
      waitingFor = what;
      onProgress(what);
    }
  };

  report(`sshd at ${target.host}:${target.port}`);
  for (;;) {
    const left = deadline - performance.now();
    if (left <= 0) {
      throw new SshTimeoutError({ target, waitedFor: waitingFor, timeoutMs, outcome: 'unchanged', cause: lastError });
    }
    try {
      const lookMs = Math.min(left, (LOOK_SECONDS + 5) * 1000);
      const { stdout } = await runner.run(target, LOOK, { signal, timeoutMs: lookMs });
      const missing = whatIsMissing(stdout);
      if (missing === undefined) {
        return;
      }
      report(missing);
    } catch (error) {
      if (!(error instanceof SshError) || error.isFinal) {
        throw error;
      }
      lastError = error;
    }
    await delay(POLL_MS, undefined, { signal }).catch(() => signal.throwIfAborted());
  }
}

/** Returns what a booting Machine is still waiting for, systemd or containerd, as text for the user. Undefined if the Machine is ready. */
function whatIsMissing(stdout: string): string | undefined {
  const stateOf = (unit: string): string => new RegExp(`^${unit}=(.+)$`, 'm').exec(stdout)?.[1] ?? 'unknown';
  const [systemd, containerd] = [stateOf('systemd'), stateOf('containerd')];
  if (systemd !== 'running' && systemd !== 'degraded') {
    return `systemd to finish starting (now ${systemd})`;
  }
  return containerd === 'active' ? undefined : `containerd to be active (now ${containerd})`;
}
