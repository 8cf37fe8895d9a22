import { setTimeout as delay } from 'node:timers/promises';
import { ifDamaged } from '../store/errors.ts';
import type { Probe } from '../../api/probe.ts';
import {
  addResult,
  judgeProbes,
  probedSince,
  type JudgedProbe,
  type MachineProbe,
  type ProbeStatus,
} from '../../domain/health/judge-probes.ts';
import type { Host } from '../../domain/hosts/host.ts';
import type { Inventory } from './inventory.ts';
import type { Jump } from '../ssh/connection.ts';
import type { ClusterRecords } from '../store/cluster-records.ts';
import { sendProbe } from './send-probe.ts';

/** Longest pause before the first probe and after one that has raised a signal, so that a long period does not keep a signal alive. */
const soonMs = 10_000;

export type Prober = {
  /** Starts and stops probes according to the store. If no pool has probes, it only lists their folder. */
  refresh(): Promise<void>;
  /** Decides about the probes of a cluster's Machines, from the results in memory. */
  judge(clusterUid: string): readonly JudgedProbe[];
  close(): void;
};

/** A probe for the prober to send from `startAt` (epoch milliseconds). `startAt` is undefined while the Machine is patched or upgraded. */
type Wanted = Omit<MachineProbe, 'status'> & { readonly host: Host; readonly jump: Jump | undefined; readonly startAt: number | undefined };
type Running = Wanted & { readonly stop: AbortController; status?: ProbeStatus };

/** Sends the pools' liveness probes to the hosts of Running Machines, each at its own period. Persists nothing. */
export function createProber(deps: {
  readonly inventory: Pick<Inventory, 'list' | 'probes' | 'findJump'>;
  readonly records: Pick<ClusterRecords, 'load'>;
  readonly now: () => number;
}): Prober {
  const { inventory, records, now } = deps;
  /** Probes by all that defines them, so that a change starts a new count of failures. */
  const running = new Map<string, Running>();

  const listWanted = async (): Promise<readonly Wanted[]> => {
    const pools = new Map((await inventory.probes.list()).map(({ pool, probes }) => [pool, probes]));
    if (pools.size === 0) return [];
    const claimed = (await inventory.list()).flatMap(({ host, claim }) => (claim && pools.has(host.pool) ? [{ host, claim }] : []));
    const ofClusters = [...Map.groupBy(claimed, ({ claim }) => claim.cluster.uid)].map(async ([clusterUid, entries]) => {
      const record = await records.load(clusterUid);
      const jumps = await Promise.all(entries.map(({ host }) => inventory.findJump(host)));
      return entries.flatMap(({ host, claim }, place) => {
        const machine = record?.machines.find(({ name }) => name === claim.machine);
        if (machine?.phase !== 'Running') return [];
        const since = probedSince(machine, record?.standing?.remediations ?? []);
        return (pools.get(host.pool) ?? []).map((probe, index): Wanted => {
          const startAt = since === undefined ? undefined : since + probe.initialDelaySeconds * 1000;
          return { clusterUid, machine: machine.name, pool: host.pool, index, probe, host, jump: jumps[place], startAt };
        });
      });
    });
    return (await Promise.all(ofClusters.map((wanted) => wanted.catch(ifDamaged([]))))).flat();
  };

  const keepProbing = async (each: Running): Promise<void> => {
    const { probe, startAt, stop } = each;
    if (startAt === undefined) return;
    // A random offset spreads the probes of many Machines over time.
    let nextAt = Math.max(startAt, now()) + Math.random() * shortPeriodMs(probe);
    for (;;) {
      await delay(Math.max(0, nextAt - now()), undefined, { signal: stop.signal, ref: false }).catch(() => undefined);
      if (stop.signal.aborted) return;
      const at = now();
      each.status = addResult(each.status, await sendProbe({ ...each.host, jump: each.jump }, probe, stop.signal), { probe, at });
      const hasFailed = each.status.outcome !== 'passed' && each.status.thresholdAt !== undefined;
      nextAt = at + (hasFailed ? shortPeriodMs(probe) : probe.periodSeconds * 1000);
    }
  };

  const replace = (all: readonly Wanted[]): void => {
    const wanted = new Map(all.map((each) => [JSON.stringify({ ...each, host: each.host.address, jump: each.host.jumpHost }), each]));
    for (const [key, { stop }] of running) {
      if (wanted.has(key)) continue;
      stop.abort();
      running.delete(key);
    }
    for (const [key, each] of wanted) {
      if (running.has(key)) continue;
      const started = { ...each, stop: new AbortController() };
      running.set(key, started);
      void keepProbing(started);
    }
  };

  return {
    refresh: async () => replace(await listWanted()),
    judge(clusterUid) {
      const all = [...running.values()].map((each): MachineProbe =>
        each.startAt === undefined || each.startAt > now() ? { ...each, status: 'suspended' } : { ...each, status: each.status },
      );
      return judgeProbes(all, clusterUid);
    },
    close: () => replace([]),
  };
}

function shortPeriodMs({ periodSeconds }: Probe): number {
  return Math.min(periodSeconds * 1000, soonMs);
}
