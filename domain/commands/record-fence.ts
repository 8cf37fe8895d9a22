import { withoutEmpty } from '../../api/generate/without-empty.ts';
import { recordRolloutControl } from './command.ts';
import { existingMachines } from '../state/breakfix.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { Fence, FenceReport } from '../state/fence.ts';
import { rememberClaims } from '../state/former-claims.ts';
import { automatic } from '../state/operation.ts';

/** Stores what the worker has found out about fencing. Each fence and its end also go into the journal, with the proof. */
export function recordFence(state: ClusterState, { uid, ...report }: FenceReport, now: number): ClusterState {
  if (uid !== state.identity.uid || state.phase === 'Deleting') return state;
  if (report.event === 'unguarded') {
    const [{ unguarded, ...rest }, { machines }] = [state, report];
    return machines.length === 0 ? rest : { ...rest, unguarded: { machines, since: unguarded?.since ?? now } };
  }
  const { machine } = report;
  const note = (ended: ClusterState, action: string, reason: string): ClusterState =>
    recordRolloutControl(ended, { saying: { actor: automatic, at: now, subject: machine, action, reason } });
  switch (report.event) {
    case 'waiting': {
      const { event: _event, ...wait } = report;
      const before = state.fences?.find((fence) => fence.machine === machine && fence.renewedAt === wait.renewedAt);
      const since = before !== undefined && before.person === wait.person ? before.since : now;
      return withFence(state, machine, { ...wait, since, ...withoutEmpty({ vouchedBy: before?.vouchedBy }) });
    }
    case 'fenced': {
      // The deleted Pods were all that told of these folders, so the Machine would pass for empty.
      const holding = rememberClaims(withFence(state, machine), [{ nodes: [machine], claims: report.folders }]);
      return note(holding, `fence: ${report.proof}`, report.proof);
    }
    case 'ended':
      return report.wasFenced ? note(withFence(state, machine), 'return to service', 'its kubelet is back') : withFence(state, machine);
  }
}

/** Replaces or drops a Machine's fence. Also drops those of Machines that no longer exist. */
export function withFence({ fences = [], ...state }: ClusterState, machine: string, fence?: Fence): ClusterState {
  const existing = new Set(existingMachines(state).map(({ name }) => name));
  const all = [...fences.filter((other) => other.machine !== machine), ...(fence === undefined ? [] : [fence])];
  return { ...state, ...withoutEmpty({ fences: all.filter((each) => existing.has(each.machine)) }) };
}
