import type { WatchAnswer } from '../../domain/backup/changes/tape.ts';
import { scrub } from '../../domain/secrets/scrub.ts';
import type { CommandRunner, SshTarget } from '../seams/command-runner.ts';
import { lastLines } from '../ssh/last-lines.ts';
import { etcdctl } from './etcdctl.ts';

/** Seconds after which the Machine ends a watch. etcdctl buffers without limit if the worker is cut off. */
const watchSeconds = 600;
/** kubeadm's etcd reports progress every five seconds, and Kubernetes renews Leases more often. */
const silenceMs = 7_000;
const headTimeoutMs = 4_000;
/** Exit code of `timeout`. */
const timedOut = 124;

type Printed = {
  readonly Header: { readonly revision?: number };
  readonly Events: readonly { readonly kv: PrintedKey }[] | null;
  readonly CompactRevision: number;
  readonly Canceled: boolean;
};
type PrintedKey = {
  readonly key: string;
  readonly value?: string;
  readonly mod_revision: number;
  readonly version?: number;
  readonly lease?: number;
};

export type EtcdWatch = ReturnType<typeof createEtcdctlWatch>;

/** Follows the writes of a Machine's etcd member. etcdctl requires a leader, so a member that is cut off fails instead of looking idle. */
export function createEtcdctlWatch(runner: Pick<CommandRunner, 'run' | 'stream'>) {
  return {
    /** Returns etcd's newest revision, as its majority confirms it. */
    async head(via: SshTarget, signal: AbortSignal): Promise<number> {
      const { stdout, stderr } = await runner.run(via, `${etcdctl} get health -w json`, { signal, timeoutMs: headTimeoutMs });
      const [, revision] = /"revision":(\d+)/.exec(stdout) ?? [];
      if (revision === undefined) throw failure(via, stderr);
      return Number(revision);
    },

    /** Passes on revision `after` and what follows it. Returns when it is time for a new watch, or if etcd has compacted that revision. */
    async follow(
      via: SshTarget,
      { after, onAnswer }: { readonly after: number; readonly onAnswer: (answer: WatchAnswer) => void },
      signal: AbortSignal,
    ): Promise<'ended' | 'silent' | 'compacted'> {
      const silent = new AbortController();
      const watchdog = setTimeout(() => silent.abort(), silenceMs);
      let [isCompacted, heardAt] = [false, Date.now()];
      const split = splitLines((line) => {
        if (!line.startsWith('{')) return;
        const printed: Printed = JSON.parse(line);
        isCompacted ||= printed.CompactRevision > 0;
        if (!printed.Canceled) onAnswer(toAnswer(printed));
      });
      // etcd reports no progress to a watch that begins after its newest revision.
      const script = `exec timeout ${watchSeconds} ${etcdctl} watch '' --prefix --rev ${Math.max(1, after)} --progress-notify -w json`;
      try {
        const { exitCode, stderr } = await runner.stream(via, script, {
          signal: AbortSignal.any([signal, silent.signal]),
          async onChunk(chunk) {
            // After the worker has stood still, what has piled up would pass for new.
            if (Date.now() - heardAt > silenceMs) return silent.abort();
            heardAt = Date.now();
            watchdog.refresh();
            split(chunk);
          },
        });
        if (isCompacted) return 'compacted';
        if (exitCode === timedOut) return 'ended';
        throw failure(via, stderr);
      } catch (error) {
        if (silent.signal.aborted) return 'silent';
        throw error;
      } finally {
        clearTimeout(watchdog);
      }
    },
  };
}

function failure({ machine }: SshTarget, stderr: string): Error {
  return new Error(`etcd on Machine ${machine} does not answer: ${lastLines(scrub(stderr), 1)}`);
}

/** etcdctl prints only ASCII. A line may have many megabytes, so only new text is searched. */
function splitLines(onLine: (line: string) => void): (chunk: Uint8Array) => void {
  let begun = '';
  return (chunk) => {
    const lines = Buffer.from(chunk.buffer, chunk.byteOffset, chunk.length).toString('latin1').split('\n');
    lines[0] = begun + lines[0];
    begun = lines.pop() ?? '';
    for (const line of lines) onLine(line);
  };
}

function toAnswer({ Header, Events }: Printed): WatchAnswer {
  return {
    head: Header.revision ?? 0,
    events: (Events ?? []).map(({ kv: { key, value = '', mod_revision: revision, version = 0, lease } }) => ({
      revision,
      key: atob(key),
      version,
      hasLease: lease !== undefined,
      ...(version > 0 && { value: Buffer.from(value, 'base64') }),
    })),
  };
}
