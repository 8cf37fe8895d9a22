import { abilitiesOf } from '../../api/provider-abilities.ts';
import { findOwnHold } from '../remediation/decide-remediation.ts';
import { findRemediationWait } from '../remediation/remediation-wait.ts';
import { rulesOf } from '../signals/rules.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { isHeldBack } from '../state/machine-annotations.ts';
import { isStaying, type Machine } from '../state/machine.ts';
import { ownerOf } from '../state/owner.ts';
import type { FenceFacts } from './decide-fence.ts';

/** How long a host must be silent to SSH too. The Lease is 15 s older, so its Node is Unknown by then. */
export const cutAfterMs = 30_000;

const signal = 'Ready=Unknown';

type Seen = {
  /** How long the worker has seen the API answer, and the host not. */
  readonly silentMs: number;
  /** The Machines whose Leases have not been renewed in that time. */
  readonly silent: readonly string[];
  /** True if the host has announced its shutdown. */
  readonly isRebooting: boolean;
};

/** Returns why Slipway must leave a Machine's host alone. It still frees the Pods of one that is off. */
export function whyHandsOff(state: ClusterState, machine: Machine): string | undefined {
  if (state.desired.remediation?.off === true) return 'the manifest turns remediation off';
  return isHeldBack(state, machine) ? 'the Machine has an annotation that skips remediation' : undefined;
}

/** Decides when Slipway may cut a silent host's power. Whatever would hold the Machine's restart holds this too. */
export function decideCut(state: ClusterState, machine: Machine, { silentMs, silent, isRebooting }: Seen, now: number): FenceFacts['cut'] {
  if (!state.machines.includes(machine)) return { whyNot: 'it is in breakfix, where a person may want to see it as it is' };
  const rule = rulesOf(state.desired, ownerOf(machine)).get(signal);
  if (isStaying(machine) && rule?.action !== 'restart' && rule?.action !== 'reprovision') {
    return { whyNot: `no rule restarts it at ${signal}` };
  }
  const bootMs = isRebooting ? (abilitiesOf(machine.infrastructure).bootMs ?? 0) : 0;
  const inMs = Math.max(cutAfterMs, bootMs, (rule?.afterSeconds ?? 0) * 1000) - silentMs;
  const handsOff = whyHandsOff(state, machine);
  if (handsOff !== undefined) return { whyNot: handsOff };
  if (inMs > 0 || !isStaying(machine)) return { inMs };
  // The health watch reports these Machines only half a minute later.
  const nodes = [...(state.health?.nodes ?? []), ...silent.map((name) => ({ machine: name, signal, message: '', since: now }))];
  const seen = { ...state, health: { lost: [], ...state.health, nodes } };
  const wait = findOwnHold(seen, machine) ?? findRemediationWait(seen, { machine, signal, action: 'restart', asked: false }, now);
  return wait === undefined ? { inMs } : { whyNot: wait.reasons.join('; ') };
}
