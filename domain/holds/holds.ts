import type { ClusterState } from '../state/cluster-state.ts';
import type { ExplainedWait } from './explained-wait.ts';
import type { Hold, Prediction, Preview, Work } from './hold.ts';
import type { Wait } from '../state/wait.ts';
import type { WantedStep } from '../state/plan-parts.ts';
import { cancel, gate, clusterPause, rolloutPause } from './by-person.ts';
import { maintenanceWindow } from './window.ts';
import { withoutEmpty } from '../../api/generate/without-empty.ts';
import { workOf, destroys, disturbsCluster } from '../steps/step-kinds.ts';
import { check } from './check.ts';
import { data, unread } from './data.ts';
import { hook } from './hook.ts';
import { otherOperation, otherStep, lostQuorum, maintenance, missingHost } from './by-operation.ts';
import { blocked } from './blocked.ts';

const changes = ['creation', 'rollout', 'settings', 'image', 'scale', 'replacement'] as const;
const remedies = ['restart', 'power-on'] as const;
const allButPowerOn = [...changes, 'restart', 'maintenance', 'deletion'] as const;

const isNewMachine = ({ kind }: WantedStep): boolean => workOf(kind).adds !== undefined;
const isHarmlessSetting = (step: WantedStep): boolean =>
  step.purpose === 'settings' && !disturbsCluster(step) && step.release === undefined;
const keepsMachine = (step: WantedStep): boolean => !destroys(step, 'Machine');

/** Every reason to hold work back (ADR 53). Work starts if no row holds it; otherwise it shows the wait of the first row that does. */
const holds: Readonly<Record<string, Hold>> = {
  'cluster paused': { ...clusterPause, holds: [...changes, ...remedies, 'maintenance'] },
  gate: { ...gate, holds: ['rollout'], lets: isNewMachine },
  'rollout paused': { ...rolloutPause, holds: ['rollout', 'image'], lets: isNewMachine },
  cancel: {
    ...cancel,
    holds: ['rollout', 'settings', 'scale'],
    lets: (step) => isNewMachine(step) || isHarmlessSetting(step) || step.purpose === 'scale',
  },
  window: {
    ...maintenanceWindow,
    holds: ['rollout', 'settings', 'image', 'maintenance'],
    lets: (step) => isNewMachine(step) || (step.purpose === 'settings' && !disturbsCluster(step)),
  },
  'Blocked operation': { ...blocked, holds: changes },
  'lost quorum': { ...lostQuorum, holds: changes },
  'missing host': { ...missingHost, holds: [...changes, 'restart'] },
  maintenance: { ...maintenance, holds: allButPowerOn },
  step: { ...otherStep, holds: allButPowerOn },
  unread: { ...unread, holds: [...changes, 'maintenance'] },
  data: { ...data, holds: changes, lets: keepsMachine },
  hook: { ...hook, holds: changes, lets: keepsMachine },
  check: { ...check, holds: [...changes, 'maintenance'] },
  operation: { ...otherOperation, holds: [...allButPowerOn, 'power-on'] },
};

const rows = Object.values(holds);

/** Returns the wait of the first row that holds the work. Undefined: it may start. */
export function findHold(state: ClusterState, work: Work): Wait | undefined {
  for (const row of rows) {
    const wait = waitAt(row, state, work);
    if (wait !== undefined) return wait;
  }
  return undefined;
}

export function findAllHolds(state: ClusterState, work: Work): readonly Wait[] {
  return rows.flatMap((row) => waitAt(row, state, work) ?? []);
}

function waitAt({ holds: held, lets, wait }: Hold, state: ClusterState, work: Work): Wait | undefined {
  return !held.includes(work.purpose) || (work.step !== undefined && lets?.(work.step) === true) ? undefined : wait(state, work);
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
