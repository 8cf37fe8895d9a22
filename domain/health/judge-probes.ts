import { defined } from '../../api/defined.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { nameProbe, type Probe } from '../../api/probe.ts';
import { PROBE_FAILED } from '../../api/remediation.ts';
import { actionFor } from '../signals/rules.ts';
import { probeNotTrusted, wellAgain, type NodeSignal } from '../state/control-plane-health.ts';
import type { Machine } from '../state/machine.ts';
import type { Remediation } from '../state/remediation.ts';

/** Result of sending a probe once. 'unsent': a fault of the worker kept it from asking the machine. */
export type ProbeResult = { readonly outcome: 'passed' } | { readonly outcome: 'failed' | 'unsent'; readonly reason: string };

/** The newest result of a probe, and its run of equal outcomes. Times are when the worker sent a probe, in epoch milliseconds. */
export type ProbeStatus = ProbeResult & {
  readonly count: number;
  readonly firstAt: number;
  readonly lastAt: number;
  /** When `count` reached the probe's failureThreshold. Undefined: it has not. */
  readonly thresholdAt?: number;
};

/** One probe of one Machine. `status` is undefined until its first result, and 'suspended' while the probe must not be sent. */
export type MachineProbe = {
  readonly clusterUid: string;
  readonly machine: string;
  readonly pool: string;
  /** Position of the probe in its pool's list. */
  readonly index: number;
  readonly probe: Probe;
  readonly status: ProbeStatus | 'suspended' | undefined;
};

export type ProbeDecision = {
  /** 'keep': the results do not suffice yet, as after a restart of the worker, so the previous health report stays valid. */
  readonly action: 'none' | 'keep' | 'signal' | 'distrust';
  readonly reasons: readonly string[];
};

export type JudgedProbe = ProbeDecision & { readonly machine: string; /** The probe's name from `nameProbe`. */ readonly probe: string };

/**
 * Returns the time from which a Machine's initialDelaySeconds count, in epoch milliseconds. Undefined while Slipway patches or upgrades the
 * Machine, because its services are down then.
 */
export function probedSince(machine: Machine, remediations: readonly Remediation[]): number | undefined {
  if (machine.upgrading !== undefined || machine.cordonedForPatch === true) return undefined;
  const remediatedAt = remediations.findLast((each) => each.machine === machine.name && each.endedAt !== undefined)?.endedAt;
  return Math.max(
    machine.phaseSince,
    ...[machine.upgradedAt, machine.configuredAt, machine.patchEndedAt, remediatedAt].filter((at) => at !== undefined),
  );
}

export function addResult(before: ProbeStatus | undefined, result: ProbeResult, sent: { probe: Probe; at: number }): ProbeStatus {
  const run = before?.outcome === result.outcome ? before : undefined;
  const count = (run?.count ?? 0) + 1;
  const thresholdAt = count === sent.probe.failureThreshold ? sent.at : run?.thresholdAt;
  return { ...result, count, firstAt: run?.firstAt ?? sent.at, lastAt: sent.at, ...defined({ thresholdAt }) };
}

/** Decides about the probes of one cluster's Machines. `all` has every probe of this worker: a failure counts only if another passes. */
export function judgeProbes(all: readonly MachineProbe[], clusterUid: string): readonly JudgedProbe[] {
  if (!all.some((each) => each.clusterUid === clusterUid)) return [];
  const ofWorker = { passing: passingOf(all), noneSucceeds: 'no probe of this worker succeeds' };
  return [...Map.groupBy(all, ({ pool, index }) => `${pool} ${index}`).values()].flatMap((alike) => {
    // If other Machines have the same probe, it must pass on one of them, because a wrong port or a firewall fails it on all.
    const peers = alike.length === 1 ? ofWorker : { passing: passingOf(alike), noneSucceeds: 'it succeeds on no Machine of its pool' };
    return alike
      .filter((each) => each.clusterUid === clusterUid)
      .map((each) => ({ machine: each.machine, probe: nameProbe(each.probe), ...decideProbe(each, peers) }));
  });
}

function passingOf(probes: readonly MachineProbe[]): readonly ProbeStatus[] {
  return probes.flatMap(({ status }) => (typeof status === 'object' && status.outcome === 'passed' ? [status] : []));
}

/** The probes that can show that the worker is not at fault: those that pass, and what it means if there is none. */
type Peers = { readonly passing: readonly ProbeStatus[]; readonly noneSucceeds: string };

function decideProbe({ machine, probe, status }: MachineProbe, { passing, noneSucceeds }: Peers): ProbeDecision {
  if (status === 'suspended') return { action: 'none', reasons: ['Slipway has just started the Machine, or is changing it'] };
  if (status?.outcome === 'passed') return { action: 'none', reasons: ['the probe succeeds'] };
  if (status?.thresholdAt === undefined) return { action: 'keep', reasons: ['the probe has not reached its failureThreshold'] };
  const { outcome, reason, thresholdAt, lastAt } = status;
  const name = `liveness probe ${nameProbe(probe)}`;
  const distrust = (why: string): ProbeDecision => ({
    action: 'distrust',
    reasons: [`${name} is not trusted and starts no remediation: ${why}`],
  });
  if (outcome === 'unsent') return distrust(`the worker cannot send it (${reason})`);
  if (passing.length === 0) return distrust(`it fails (${reason}), but ${noneSucceeds}`);
  // A peer must have passed during this failure, because probes notice the start and the end of the worker's own outage at different times.
  return passing.some((peer) => peer.lastAt > thresholdAt && peer.firstAt < lastAt)
    ? { action: 'signal', reasons: [`${name} of Machine ${machine} fails: ${reason}`] }
    : { action: 'keep', reasons: ['no other probe has succeeded during the failure yet'] };
}

/**
 * Replaces the signals of probes in a health report's `nodes`. Drops the signal `wellAgain` of a Machine whose probe still
 * fails, so that its remediation goes on although its Node is Ready.
 */
export function withProbeSignals(
  { machines, desired }: { readonly machines: readonly Machine[]; readonly desired: DesiredCluster },
  { nodes, before }: { readonly nodes: readonly NodeSignal[]; readonly before: readonly NodeSignal[] },
  probes: readonly JudgedProbe[],
): readonly NodeSignal[] {
  const byMachine = Map.groupBy(probes, ({ machine }) => machine);
  const stillSick = new Set<string>();
  const ofProbes = machines.flatMap((machine) => {
    const signals = (byMachine.get(machine.name) ?? []).flatMap((each) => toSignal(each, before));
    const failed = signals.filter(({ signal }) => signal === PROBE_FAILED);
    if (failed.length > 0 && actionFor(desired, machine, PROBE_FAILED) !== undefined) stillSick.add(machine.name);
    // Reports at most one untrusted probe of a Machine, because an outage of the worker affects all probes of all Machines.
    return failed.length > 0 ? failed : signals.slice(0, 1);
  });
  const others = nodes.filter(({ machine, signal, probe }) => probe === undefined && !(signal === wellAgain && stillSick.has(machine)));
  return [...others, ...ofProbes];
}

function toSignal({ machine, probe, action, reasons }: JudgedProbe, before: readonly NodeSignal[]): readonly NodeSignal[] {
  if (action === 'none') return [];
  if (action === 'keep') return before.filter((each) => each.machine === machine && each.probe === probe).slice(0, 1);
  return [{ machine, probe, signal: action === 'signal' ? PROBE_FAILED : probeNotTrusted, message: reasons.join('; ') }];
}
