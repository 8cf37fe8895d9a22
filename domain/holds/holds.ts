import type { ClusterState } from '../state/cluster-state.ts';
import type { ExplainedWait } from './explained-wait.ts';
import type { Hold, Prediction, Preview, Work } from './hold.ts';
import type { Wait } from '../state/wait.ts';
import type { WantedStep } from '../state/plan-parts.ts';
import { cancel, approvalGate, clusterPause, rolloutPause } from './by-person.ts';
import { maintenanceWindow } from './window.ts';
import { withoutEmpty } from '../../api/generate/without-empty.ts';
import { workOf, destroys, disturbsCluster } from '../steps/step-kinds.ts';
import { clusterCheck } from './check.ts';
import { dataOnMachine, unread } from './data.ts';
import { hook } from './hook.ts';
import { otherOperation, otherStep, lostQuorum, maintenance, missingHost, failedRestart } from './by-operation.ts';
import { blocked } from './blocked.ts';

/** What changes Machines or the cluster: a person's change, or the replacement of a Machine. */
const changes = ['creation', 'rollout', 'settings', 'keys', 'image', 'scale', 'replacement'] as const;
const allButPowerOn = [...changes, 'restart', 'maintenance', 'deletion'] as const;

/** A Machine that has got its name is made to the end. */
const newMachine = ({ kind }: WantedStep): boolean => workOf(kind).adds !== undefined;
const harmless = (step: WantedStep): boolean => newMachine(step) || (step.purpose === 'settings' && !disturbsCluster(step));
/** A pool asks before it chooses surplus Machines. A surplus control plane goes, so that etcd keeps an odd number of members. */
const harmlessOrScale = (step: WantedStep): boolean => harmless(step) || step.purpose === 'scale';
const noRemoval = (step: WantedStep): boolean => !destroys(step, 'Machine');

/**
 * Every reason to hold work back (ADR 53). Work starts unless a row is in force and holds its purpose. The first such row shows its wait.
 * So a Machine that is off is switched on during a closed window: the window does not hold `power-on`.
 */
const holds: Readonly<Record<string, Hold>> = {
  'cluster paused': { ...clusterPause, holds: [...changes, 'restart', 'power-on', 'maintenance'] },
  gate: { ...approvalGate, holds: ['rollout', 'keys'], lets: newMachine },
  'rollout paused': { ...rolloutPause, holds: ['rollout', 'keys', 'image'], lets: newMachine },
  cancel: { ...cancel, holds: ['rollout', 'settings', 'keys', 'scale'], lets: harmlessOrScale },
  window: { ...maintenanceWindow, holds: ['rollout', 'settings', 'keys', 'image', 'maintenance'], lets: harmless },
  'Blocked operation': { ...blocked, holds: changes },
  'lost quorum': { ...lostQuorum, holds: changes },
  'missing host': { ...missingHost, holds: [...changes, 'restart'] },
  'failed restart': { ...failedRestart, holds: ['restart', 'power-on'] },
  'maintenance step': { ...maintenance, holds: allButPowerOn },
  'step on the same Node': { ...otherStep, holds: allButPowerOn },
  'cluster not read yet': { ...unread, holds: [...changes, 'maintenance'] },
  data: { ...dataOnMachine, holds: changes, lets: noRemoval },
  hook: { ...hook, holds: changes, lets: noRemoval },
  check: { ...clusterCheck, holds: [...changes, 'maintenance'] },
  'another operation': { ...otherOperation, holds: [...allButPowerOn, 'power-on'] },
};

const rows = Object.values(holds);

/** Yields the wait of each row that holds the work. */
export function* findHolds(state: ClusterState, work: Work): Generator<Wait, undefined> {
  for (const { holds: purposes, lets, wait } of rows) {
    const found = purposes.includes(work.purpose) && !(work.step && lets?.(work.step)) ? wait(state, work) : undefined;
    if (found !== undefined) yield found;
  }
}

/** Returns the wait of the first row that holds the work. Undefined: it may start. */
export function findHold(state: ClusterState, work: Work): Wait | undefined {
  return findHolds(state, work).next().value;
}

export function explainHolds(...seen: Parameters<NonNullable<Hold['explain']>>): readonly ExplainedWait[] {
  return rows.flatMap(({ explain }) => explain?.(...seen) ?? []);
}

export function predictHolds(state: ClusterState, preview: Preview): Prediction {
  const all = rows.flatMap(({ predict }) => predict?.(state, preview) ?? []);
  return withoutEmpty({
    gates: all.flatMap(({ gates = [] }) => gates),
    data: all.flatMap(({ data = [] }) => data),
    holds: all.flatMap((each) => each.holds ?? []),
  });
}
