import type { Host } from '../../domain/hosts/host.ts';
import { raceAbort } from '../runtime/race-abort.ts';
import { takeTurns } from '../runtime/take-turns.ts';
import { withinTime } from '../runtime/within-time.ts';
import type { Inventory } from './inventory.ts';
import { readPower } from './power.ts';

type Reading = ReturnType<typeof readPower>;
type Known = { asking?: Reading | undefined; last?: { readonly reading: Reading; readonly isOff: boolean; readonly at: number } };

/** Milliseconds for which a provisioner's answer is reused. Hetzner allows a project one request a second. */
const recentMs = 30_000;
const patienceMs = 10_000;
/** Number of provisioners that run at once. Each is a process, and all hosts are silent if the worker's own network fails. */
const sideBySide = 5;

/** Reads the power of silent hosts for health checks, which ask often and wait only seconds. An answer may be old, so it proves nothing. */
export function createRecentPower(inventory: Inventory, now: () => number) {
  const hosts = new Map<string, Known>();
  const queues = Array.from({ length: sideBySide }, takeTurns);
  let asked = 0;

  /** Outlives the check that has begun it, so that the next check has the answer of a slow cloud. */
  const ask = async (host: Host, known: Known): Reading => {
    const { signal } = new AbortController();
    const inTurn = queues[asked++ % sideBySide] ?? takeTurns();
    const reading = inTurn(signal, () => readPower(inventory, host, signal));
    const isOff = (await reading.catch(() => undefined)) === 'off';
    Object.assign(known, { asking: undefined, last: { reading, isOff, at: now() } });
    return reading;
  };

  return {
    /** Drops what is known of a host that answers, or is restarted. */
    forget: ({ name }: Host): void => void hosts.delete(name),
    /** @throws HostPowerError, a TimeoutError, or the signal's reason */
    async read(host: Host, signal: AbortSignal): Reading {
      if (host.ordered === undefined) return readPower(inventory, host, signal);
      for (const [name, { asking, last }] of hosts) if (!asking && now() - (last?.at ?? 0) >= recentMs) hosts.delete(name);
      const known = hosts.getOrInsert(host.name, {});
      const recent = known.last !== undefined && now() - known.last.at < recentMs ? known.last : undefined;
      // Asks again about a host that was off, because it must not count as stopped while it boots.
      if (recent?.isOff === false) return recent.reading;
      const asking = (known.asking ??= ask(host, known));
      return withinTime(signal, patienceMs, (limited) =>
        raceAbort(limited, asking).catch((error: unknown) => (limited.aborted && recent ? recent.reading : Promise.reject(error))),
      );
    },
  };
}
