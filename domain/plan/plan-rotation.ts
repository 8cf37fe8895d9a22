import { ROTATED_KEYS } from '../../api/rotate-keys.ts';
import { nextRotation, namesIn, phaseId } from '../rollout/rotate-keys.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { KeyRotation } from '../state/key-rotation.ts';
import { hasRank } from '../state/operation-kinds.ts';
import type { Operation } from '../state/operation.ts';
import { type LanePlan, controlPlaneWait, runningSteps } from '../state/plan-parts.ts';
import { isStaying } from '../state/machine.ts';
import { outdatedControlPlanes } from '../rollout/rollout-turn.ts';
import { planInPlace, planLogin } from './plan-in-place.ts';
import { startAll } from './step-plan.ts';

/**
 * Plans the next phase of a rotation of keys. A phase visits all Machines, so it waits until nothing else changes them. A recovery leaves
 * the rotation to the operation that follows it, so that no phase can block the recovery.
 */
export function planRotation(state: ClusterState, operation: Operation): LanePlan {
  const rotation = nextRotation(state);
  if (rotation === undefined || hasRank(operation, 'recovery')) return { start: [], waiting: [] };
  const step = {
    kind: 'RotateKeys',
    purpose: 'keys',
    brings: phaseId(rotation),
    reasons: [describePhase(rotation), ...warnOfProvided(state, rotation)],
  } as const;
  const running = runningSteps(state);
  if (running.some(({ kind }) => kind === step.kind)) return startAll([step]);
  const unsettled = state.machines.find((machine) => machine.phase !== 'Running' || !isStaying(machine));
  const isRolling = state.keys?.rotation === undefined && outdatedControlPlanes(state).size > 0;
  const others = [...planInPlace(state, operation).start, ...planLogin(state, operation).start, ...running];
  if (unsettled === undefined && !isRolling && others.length === 0 && state.addonsReady) return startAll([step]);
  const first = unsettled === undefined ? 'the other changes have ended' : `Machine ${unsettled.name} runs or is gone`;
  return { start: [], waiting: [controlPlaneWait(state, { reasons: [`keys are rotated once ${first}`] })] };
}

function describePhase({ to, phase, isBack }: KeyRotation): string {
  const [wanted, unwanted] = isBack ? ['old', 'new'] : ['new', 'old'];
  return {
    trust: `replace ${namesIn(to)
      .map((name) => ROTATED_KEYS[name])
      .join(', ')}: first trust the new keys`,
    use: `control planes use the ${wanted} keys`,
    renew: 'kubelets renew their certificates and tokens',
    review: 'restart Pods, take a backup, and list what still needs the old keys',
    distrust: `distrust the ${unwanted} keys`,
    clean: `remove the ${unwanted} authorities from ConfigMaps`,
  }[phase];
}

function warnOfProvided({ desired: { pki = {} } }: ClusterState, { to, phase }: KeyRotation): readonly string[] {
  const provided = { ca: pki.ca, etcdCa: pki.etcd, frontProxyCa: pki.proxy, serviceAccount: pki.sa, ssh: undefined };
  const replaced = phase === 'trust' ? namesIn(to).filter((name) => provided[name] !== undefined) : [];
  return replaced.map((name) => `${ROTATED_KEYS[name]} comes from the manifest, and Slipway replaces it by one of its own`);
}
