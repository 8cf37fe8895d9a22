import { isoTime, isoTimeOrNull } from '../status/cluster-view.ts';
import { decideFleet } from './decide-fleet.ts';
import { hasFailed } from './fleet-commands.ts';
import { awaitsApproval, currentWave, membersOf, type FleetState } from './fleet-state.ts';

export type FleetPhase = 'Running' | 'WaitingForApproval' | 'Paused' | 'Stopped' | 'Cancelled' | 'Succeeded';

/** A fleet as `-o json` prints it. The keys are a stable interface. Times are ISO 8601. */
export type FleetView = ReturnType<typeof viewFleet>;

/** @param after number of the last event that the reader has already */
export function viewFleet(state: FleetState, after = 0) {
  const step = decideFleet(state);
  const { name, hold, waves, history } = state;
  return {
    kind: 'Fleet',
    name,
    phase: phaseOf(state),
    /** True if all waves are done. A fleet can be paused even then. */
    isComplete: step.action === 'finish',
    reasons: step.reasons,
    hold: hold === undefined ? null : { actor: hold.actor, reason: hold.reason ?? null, since: isoTime(hold.at) },
    wave: currentWave(state)?.name ?? null,
    soakEnd: isoTimeOrNull(step.action === 'watch' ? step.soakEnd : undefined),
    clusters: waves.flatMap((wave) =>
      wave.members.map(({ identity, phase, since, operation = null, reasons }) => ({
        name: identity.name,
        wave: wave.name,
        phase,
        since: isoTime(since),
        operation,
        reasons,
      })),
    ),
    next: nextForFleet(state),
    history: history
      .filter(({ number }) => number > after)
      .map(({ number, at, message, actor = null, reason = null }) => ({ number, at: isoTime(at), message, actor, reason })),
  } as const;
}

function phaseOf(state: FleetState): FleetPhase {
  const wave = currentWave(state);
  if (state.hold !== undefined) return state.hold.phase;
  if (wave === undefined) return 'Succeeded';
  if (hasFailed(state)) return 'Stopped';
  return awaitsApproval(wave) ? 'WaitingForApproval' : 'Running';
}

/** Returns the commands with which a person makes the fleet go on. */
export function nextForFleet(state: FleetState): readonly string[] {
  const resume = `slipway resume fleet ${state.name}`;
  switch (phaseOf(state)) {
    case 'Stopped': {
      const failed = membersOf(state).find(({ phase }) => phase === 'Failed');
      const apply =
        failed?.needsApply === true && failed.isDropped !== true
          ? ['slipway apply -f FOLDER   (with the manifests that all clusters should get)']
          : [];
      return [`slipway describe cluster ${failed?.identity.name}`, ...apply, `${resume}   (after the repair)`];
    }
    case 'Paused':
    case 'Cancelled':
      return [resume];
    case 'WaitingForApproval':
      return [`slipway approve fleet ${state.name} --wave ${currentWave(state)?.name} --reason TEXT`];
    case 'Running':
    case 'Succeeded':
      return [];
  }
}
