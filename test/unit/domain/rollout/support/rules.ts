import { compareVersions, parseVersion } from '../../../../../api/validation/versions.ts';
import { findDesired } from '../../../../../domain/state/owner.ts';
import { hasJoined, isStaying, type Machine } from '../../../../../domain/state/machine.ts';
import { publishedBefore, wantedPublished } from '../../../../../domain/rollout/published.ts';
import { outdatedWorkers } from '../../../../../domain/rollout/rollout-turn.ts';
import { canNoLongerJoin, templateWhileHeld } from '../../../../../domain/plan/control-plane-rollout.ts';
import { wantedTemplates } from '../../../../../domain/rollout/wanted-templates.ts';
import { resolveAmounts } from '../../../../../domain/state/resolve-amount.ts';
import { includesScope, touchesOwner } from '../../../../../domain/state/scope.ts';
import type { StepKind } from '../../../../../domain/state/step.ts';
import type { Look } from './happenings.ts';
import { isAvailable, type World } from './world.ts';

/** Invariants of a rollout. They use as few of the planner's functions as possible, so that they do not share its bugs. */

const controlPlanes = ({ state }: World): readonly Machine[] => state.machines.filter(({ role }) => role === 'control-plane');
const stayingOf = ({ state }: World, owner: string): readonly Machine[] =>
  state.machines.filter((machine) => machine.owner === owner && isStaying(machine));
const started = ({ plan, before }: Look, kind: string): readonly Machine[] =>
  plan.start.filter((step) => step.kind === kind).flatMap(({ machine }) => before.state.machines.filter(({ name }) => name === machine));
/** True for a control-plane Machine that is an etcd member and whose API server can be used. */
const isServing =
  ({ nodes }: World) =>
  ({ name }: Machine): boolean =>
    nodes[name] !== undefined;
const isOlder = (version: string, other: string): boolean => {
  const [a, b] = [parseVersion(version), parseVersion(other)];
  return a !== undefined && b !== undefined && compareVersions(a, b) < 0;
};

const minorOf = (version: string): number => parseVersion(version)?.minor ?? 0;

/** Returns the control-plane Machines that are joining or leaving etcd. Removing a Machine that never began to join does not count. */
function changing(world: World): readonly string[] {
  const { steps } = world.state;
  const isTouched = ({ name }: Machine): boolean =>
    world.nodes[name] !== undefined || steps.some(({ kind, machine }) => kind === 'JoinControlPlane' && machine === name);
  const isRunning = (kind: StepKind, { name }: Machine): boolean =>
    steps.some((step) => step.kind === kind && step.machine === name && step.state === 'Running');
  return controlPlanes(world)
    .filter(
      (machine) =>
        (isRunning('JoinControlPlane', machine) && !isServing(world)(machine)) ||
        (isRunning('RemoveMachine', machine) && isTouched(machine)),
    )
    .map(({ name }) => name);
}

export const ofEachLook: Readonly<Record<string, (done: Look) => boolean>> = {
  'an available outdated worker is removed only within maxUnavailable': (done) =>
    done.before.state.desired.machineDeployments.every((deployment) => {
      const { name, replicas, rollout = {} } = deployment;
      const { maxUnavailable } = resolveAmounts(replicas, rollout);
      const outdated = outdatedWorkers(done.before.state, deployment);
      const going = started(done, 'RemoveMachine').filter(
        (machine) => outdated.has(machine.name) && machine.deletion === undefined && isAvailable(done.before, machine),
      );
      const left = stayingOf(done.before, name).filter((machine) => isAvailable(done.before, machine)).length - going.length;
      return going.length === 0 || left >= Math.min(replicas, stayingOf(done.before, name).length - going.length) - maxUnavailable;
    }),
  'no worker is created beyond replicas plus maxSurge, counting workers that are being removed': ({ before, after }) =>
    after.state.desired.machineDeployments.every(({ name, replicas, rollout = {} }) => {
      const count = ({ state }: World): number => state.machines.filter(({ owner }) => owner === name).length;
      return count(after) <= Math.max(count(before), replicas + resolveAmounts(replicas, rollout).maxSurge);
    }),
  'at most one control plane exists beyond the replicas, and none with maxSurge 0': ({ before, after }) => {
    const { replicas, rollout, name } = after.state.desired.controlPlane;
    const surge = rollout?.maxSurge === 0 ? 0 : 1;
    const count = (world: World): number => (surge === 0 ? controlPlanes(world).length : stayingOf(world, name).length);
    return count(after) <= Math.max(count(before), replicas + surge);
  },
  'at most one change of etcd membership is running': ({ after }) => changing(after).length <= 1,
  'the last voting control plane is never removed': (done) => {
    const isVoter = isServing(done.before);
    const voters = controlPlanes(done.before).filter(isVoter).length;
    return (
      started(done, 'RemoveMachine')
        .filter(({ role }) => role === 'control-plane')
        .filter(isVoter).length === 0 || voters >= 2
    );
  },
  'no control plane is prepared or joins before the wanted kubeadm configuration is uploaded': (done) => {
    const { state } = done.before;
    const joins = [
      ...started(done, 'JoinControlPlane').filter((machine) => !isServing(done.before)(machine)),
      ...started(done, 'PrepareControlPlane'),
    ];
    const template = templateWhileHeld(state) ?? wantedTemplates(state).controlPlane;
    const isUploaded = publishedBefore(state).config === wantedPublished(state.desired, template).config;
    return joins.every(({ version }) => isUploaded && version === template.version);
  },
  'add-ons are upgraded only when no control plane of another version is left': ({ before, plan }) =>
    plan.start.every(({ kind }) => kind !== 'UpgradeAddons') ||
    controlPlanes(before).every((machine) => machine.version === before.state.desired.controlPlane.version && isServing(before)(machine)),
  'no kubelet is newer than any control plane that may serve it': ({ after }) => {
    const serving = controlPlanes(after).filter(isServing(after));
    return after.state.machines.every(
      ({ role, version }) => role === 'control-plane' || serving.every((machine) => !isOlder(machine.version, version)),
    );
  },
  'a paused control plane or pool loses only Machines that are surplus, are marked for deletion, or can no longer join': (done) => {
    const paused = done.before.state.rollouts?.paused ?? [];
    return paused.every(({ owner, role }) => {
      const replicas = findDesired(done.before.state.desired, { role, name: owner })?.replicas ?? 0;
      const going = started(done, 'RemoveMachine').filter(
        (machine) =>
          machine.owner === owner &&
          machine.role === role &&
          isStaying(machine) &&
          (role === 'worker' || !canNoLongerJoin(done.before.state, machine)),
      ).length;
      return going === 0 || stayingOf(done.before, owner).length - going >= replicas;
    });
  },
  'a scale during a paused upgrade keeps the last control plane of the older minor version, which an undo needs': (done) => {
    const { desired, rollouts } = done.before.state;
    if (rollouts?.paused?.some(({ role }) => role === 'control-plane') !== true) return true;
    const isWayBack = (machine: Machine): boolean => hasJoined(machine) && minorOf(machine.version) < minorOf(desired.controlPlane.version);
    const [last, ...others] = stayingOf(done.before, desired.controlPlane.name).filter(isWayBack);
    return last === undefined || others.length > 0 || !started(done, 'RemoveMachine').includes(last);
  },
  'no removal of a Machine begins while another step runs on that Machine': (done) =>
    started(done, 'RemoveMachine').every(
      ({ name }) =>
        !done.after.state.steps.some((step) => step.machine === name && step.kind !== 'RemoveMachine' && step.state === 'Running'),
    ),
  'each step on a Machine belongs to an operation that covers its control plane or pool': ({ after }) =>
    after.state.steps.every(({ operation: id, machine }) => {
      const owner = after.state.machines.find(({ name }) => name === machine);
      const operation = after.state.operations.find((candidate) => candidate.id === id);
      return owner === undefined || operation === undefined || touchesOwner(operation.scope, { role: owner.role, name: owner.owner });
    }),
  'an operation supersedes only operations whose scope lies within its own': ({ after: { state } }) =>
    state.operations.every(({ scope, supersededBy }) => {
      const successor = state.operations.find(({ id }) => id === supersededBy);
      return successor === undefined || includesScope(successor.scope, scope);
    }),
  'a plan that starts no step gives a reason': ({ plan }) => plan.action === 'start' || plan.reasons.length > 0,
};
