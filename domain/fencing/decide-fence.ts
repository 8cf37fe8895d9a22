import { orderSeconds, type WitnessAnswer } from './witnesses.ts';

/** What a silent Machine's host shows to the worker. */
export type HostSigns = {
  /** `held`: it answers, and has stopped its Pods by itself. `unknown`: the worker cannot ask it, as behind a failed jump host. */
  readonly ssh: 'answers' | 'held' | 'silent' | 'unknown';
  /** Undefined: it has neither a status command nor a provisioner that knows power. */
  readonly power?: 'on' | 'off' | 'gone' | 'unknown';
  /** Why its power is unknown. */
  readonly problem?: string;
  /** Why Slipway cannot cut its power. */
  readonly keepsPower?: string;
};

export type FenceFacts = {
  /** The Pods on its Node that must not run twice, as "Pod namespace/name". */
  readonly pods: readonly string[];
  readonly host: HostSigns;
  readonly isPaused: boolean;
  readonly vouchedBy?: string;
  /** One answer for each of its witnesses, or why they have got no order. */
  readonly witnesses: readonly WitnessAnswer[] | { readonly whyNot: string };
  /** Milliseconds until Slipway may cut its power, or why it must not. */
  readonly cut: { readonly inMs: number } | { readonly whyNot: string };
};

/** `free`: its one reason is the proof. `stand by`: the host runs, so this is a matter for a remediation. */
export type FenceDecision = {
  readonly action: 'none' | 'stand by' | 'wait' | 'ask a person' | 'cut power' | 'free';
  readonly reasons: readonly string[];
};

/** Decides what to do about a Machine whose Lease is not renewed. Silence alone never frees a Pod. */
export function decideFence(facts: FenceFacts): FenceDecision {
  const { pods, host, vouchedBy } = facts;
  if (pods.length === 0) return { action: 'none', reasons: ['its Node has no Pod that must not run twice'] };
  if (host.ssh === 'answers') return { action: 'stand by', reasons: ['its host answers'] };
  if (vouchedBy !== undefined) return { action: 'free', reasons: [`${vouchedBy} has vouched that its host is off`] };
  const waiting = `its kubelet is silent, and ${describePods(pods)} must not run twice`;
  if (facts.isPaused) return { action: 'ask a person', reasons: [waiting, 'the cluster is paused'] };
  const ways = [byPower(facts), byWitnesses(facts)];
  const now = ways.find(({ action }) => action === 'free') ?? ways.find(({ action }) => action === 'cut power');
  if (now !== undefined) return now;
  const open = ways.filter(({ action }) => action === 'wait');
  return {
    action: open.length > 0 ? 'wait' : 'ask a person',
    reasons: [waiting, ...(open.length > 0 ? open : ways).flatMap(({ reasons }) => reasons)],
  };
}

const because = (action: FenceDecision['action'], reason: string): FenceDecision => ({ action, reasons: [reason] });

function byPower({ host: { ssh, power, problem, keepsPower }, cut }: FenceFacts): FenceDecision {
  if (ssh === 'held') return because('ask a person', 'its host answers, but is cut off from the cluster');
  if (power === 'off') return because('free', 'its host is off');
  if (power === 'gone') return because('free', 'its server is deleted');
  if (power === undefined) return because('ask a person', 'its host has no command that tells its power');
  if (power === 'unknown') return because('ask a person', problem ?? 'its power is neither on nor off');
  const refuse = (why: string) => because('ask a person', `its host is on, and Slipway does not cut its power: ${why}`);
  if (ssh === 'unknown') return refuse('SSH does not tell whether it runs');
  if (keepsPower !== undefined) return refuse(keepsPower);
  if ('whyNot' in cut) return refuse(cut.whyNot);
  return cut.inMs > 0
    ? because('wait', 'its host is on and does not answer; Slipway cuts its power unless it returns')
    : because('cut power', 'its host is on, and answers neither the API server nor SSH');
}

function byWitnesses({ witnesses }: FenceFacts): FenceDecision {
  if ('whyNot' in witnesses) return because('ask a person', witnesses.whyNot);
  if (witnesses.some((answer) => 'isFrozen' in answer)) {
    return because('ask a person', 'its host is frozen or paused, so it cannot stop its Pods, and may go on later');
  }
  const held = witnesses.flatMap((answer) => ('heldSeconds' in answer ? answer.heldSeconds : []));
  const [{ length: all }, old] = [witnesses, held.filter((seconds) => seconds >= orderSeconds).length];
  if (old > all / 2) return because('free', `${old} of ${all} witnesses have told its host for ${orderSeconds} s to stop its Pods`);
  if (held.length > all / 2) return because('wait', `its host has ${orderSeconds} s to stop these Pods by itself`);
  const problems = witnesses.flatMap((answer) => ('problem' in answer ? answer.problem : []));
  return because('ask a person', `only ${held.length} of its ${all} witnesses can tell it to stop: ${problems.join('; ')}`);
}

function describePods(pods: readonly string[]): string {
  const more = pods.length > 3 ? ` and ${pods.length - 3} more` : '';
  return `${pods.slice(0, 3).join(', ')}${more}`;
}
