import type { ControlPlanePlan, FreeStep, QuorumStep } from '../../../../../domain/scale/control-plane-plan.ts';
import { isStaying } from '../../../../../domain/state/machine.ts';
import { decideStrayRemoval } from '../../../../../domain/quorum/remove-member.ts';
import { nextFailureDomains } from '../../../../../domain/scale/failure-domains.ts';
import { planControlPlane } from '../../../../../domain/scale/plan-control-plane.ts';
import { planRemoval } from '../../../../../domain/scale/plan-removal.ts';
import { now } from '../../support/clusters.ts';
import {
  elect,
  hasMajority,
  isUp,
  observe,
  votersOf,
  changeRequestOf,
  type RunningStep,
  type World,
  type WorldMachine,
  type WorldMember,
} from './world.ts';

/** One tick of the simulation: the control plane before and after it, and the plan. */
export type Tick = { readonly before: World; readonly after: World; readonly plan?: ControlPlanePlan };

/** Advances the simulation by one tick: plans and begins a step, or continues the running one. New Machines start by themselves. */
export function tick(world: World, luck: number): Tick {
  const machines = world.machines.map((machine) => settle(machine));
  const ready = elect({ ...world, machines }, luck);
  if (!ready.initialized) return { before: world, after: elect(initialize(nameMissing(ready)), luck) };
  const plan = planControlPlane(observe(ready), changeRequestOf(ready));
  const freed = nameMissing(plan.free.reduce(freeStep, ready));
  const begun = ready.step === undefined ? begin(freed, plan.next) : advance(freed, { step: ready.step, luck });

  return { before: world, after: elect({ ...begun, blind: false }, luck), plan };
}

function settle(machine: WorldMachine): WorldMachine {
  if (machine.power !== 'on') return machine;
  if (machine.phase === 'Pending') return { ...machine, phase: 'Provisioned' };
  return machine.phase === 'Joined' ? { ...machine, phase: 'Running' } : machine;
}

function freeStep(world: World, step: FreeStep): World {
  if (step.action === 'discard') return deleteMachine(world, step.machine);
  return withMachine(world, step.machine, { prepared: true });
}

/** Adds missing Machines as the cluster's workflow does (name-machines.ts), whatever else is planned. */
function nameMissing(world: World): World {
  const { replicas, failureDomains } = changeRequestOf(world);
  const staying = world.machines.filter(isStaying);
  const named = nextFailureDomains(failureDomains, staying, Math.max(0, replicas - staying.length)).map(
    (failureDomain = 'a', index): WorldMachine => ({
      name: `cp-${world.made + index + 1}`,
      phase: 'Pending',
      power: 'on',
      createdAt: now + world.made + index + 1,
      failureDomain,
    }),
  );
  return { ...world, made: world.made + named.length, machines: [...world.machines, ...named] };
}

/** Initializes the cluster on the first Machine, which needs no check of etcd's quorum. */
function initialize(world: World): World {
  const first = world.machines.find(({ phase, power }) => phase === 'Provisioned' && power === 'on');
  if (first === undefined) return world;
  const member = { id: `id-${first.name}`, machine: first.name, started: true, learner: false };
  return withMachine({ ...world, initialized: true, members: [member] }, first.name, { phase: 'Joined' });
}

function begin(world: World, next: QuorumStep): World {
  switch (next.action) {
    case 'join':
      return { ...world, step: { change: 'add', machine: next.machine, stage: 'begin' } };
    case 'removeMachine':
      return { ...world, step: { change: 'remove', machine: next.machine, stage: 'begin' } };
    case 'removeMember':
      return removeLone(world, next.memberId);
    case 'wait':
    case 'stop':
    case 'done':
      return world;
  }
}

/** Removes an etcd member that has no Machine, unless the safety check that the real activity also runs refuses it. */
function removeLone(world: World, memberId: string): World {
  const { etcd, machines } = observe(world);
  const expected = world.members.map(({ id }) => id);
  const removal = decideStrayRemoval(etcd.known ? etcd.value : [], { memberId, machines, expected });
  return removal.action === 'remove' ? withoutMember(world, removal.memberId) : world;
}

function advance(world: World, { step, luck }: { readonly step: RunningStep; readonly luck: number }): World {
  const { machine: name, change, stage } = step;
  const machine = world.machines.find((candidate) => candidate.name === name);
  const ended: World = { ...world, step: undefined };
  if (machine === undefined) return ended;
  const go = (next: RunningStep['stage'], from: World = world): World => ({ ...from, step: { ...step, stage: next } });
  if (change === 'remove') {
    return stage === 'begin' ? go('remove', withMachine(world, name, { phase: 'Deleting' })) : removeOn(world, { machine, luck });
  }
  if (stage === 'finish') return withMachine(ended, name, { phase: 'Joined' });
  const mine = world.members.find((member) => member.machine === name);
  if (machine.power !== 'on' || !hasMajority(world)) return ended;
  switch (stage) {
    case 'begin':
      return go('add', withMachine(world, name, { phase: 'Bootstrapping' }));
    case 'add': {
      if (mine !== undefined) return go('start');
      // By default, etcd refuses a new learner while it has another learner or a voter is down.
      if (world.members.some(({ learner }) => learner) || !votersOf(world).every((member) => isUp(world, member))) return ended;
      const member = { id: `id-${name}`, machine: name, started: false, learner: true };
      return go('start', { ...world, members: [...world.members, member] });
    }
    case 'start':
      return mine === undefined ? ended : go('promote', withMember(world, mine.id, { started: true }));
    case 'promote':
      return mine === undefined ? ended : go('finish', withMember(world, mine.id, { learner: false }));
    case 'remove':
      return ended;
  }
}

/** Continues the removal of a control-plane Machine, or abandons the step if its next action would endanger etcd's quorum. */
function removeOn(world: World, { machine, luck }: { readonly machine: WorldMachine; readonly luck: number }): World {
  const seen = observe(world);
  const subject = seen.machines.find(({ name }) => name === machine.name);
  const stage = subject === undefined ? undefined : planRemoval(seen, subject);
  switch (stage?.stage) {
    case 'moveLeader': {
      const heirs = votersOf(world).filter((member) => member.id !== stage.memberId && isUp(world, member));
      return { ...world, leader: heirs[luck % heirs.length]?.id };
    }
    case 'removeMember':
      return withoutMember(world, stage.memberId);
    case 'deleteMachine':
      return { ...deleteMachine(world, machine.name), step: undefined };
    case 'wait':
    case undefined:
      return { ...world, step: undefined };
  }
}

function deleteMachine(world: World, name: string): World {
  return { ...world, machines: world.machines.filter((machine) => machine.name !== name) };
}

function withoutMember(world: World, id: string): World {
  return { ...world, members: world.members.filter((member) => member.id !== id), leader: world.leader === id ? undefined : world.leader };
}

function withMember(world: World, id: string, facts: Partial<WorldMember>): World {
  return { ...world, members: world.members.map((member) => (member.id === id ? { ...member, ...facts } : member)) };
}

function withMachine(world: World, name: string, facts: Partial<WorldMachine>): World {
  return { ...world, machines: world.machines.map((machine) => (machine.name === name ? { ...machine, ...facts } : machine)) };
}
