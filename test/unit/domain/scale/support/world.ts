import { condition } from '../../../../../domain/state/conditions.ts';
import { componentConditions, type ControlPlaneMachine, type ControlPlaneView } from '../../../../../domain/quorum/control-plane-view.ts';
import type { EtcdMember } from '../../../../../domain/quorum/etcd-member.ts';
import type { MachineDeletion, MachinePhase } from '../../../../../domain/state/machine.ts';
import type { ControlPlaneGoal } from '../../../../../domain/scale/control-plane-plan.ts';
import { now } from '../../support/clusters.ts';

/**
 * A simulated etcd cluster with its Machines, including learners, elections and quorum. Unlike real etcd, it allows unsafe member removals,
 * so that tests show whether Slipway's planner protects the quorum by itself.
 */
export type World = {
  readonly machines: readonly WorldMachine[];
  readonly members: readonly WorldMember[];
  /** ID of etcd's leader, or undefined if there is none. */
  readonly leader: string | undefined;
  /** The step that is running in the simulation, with its next action; undefined if none is running. */
  readonly step: RunningStep | undefined;
  readonly replicas: number;
  readonly initialized: boolean;
  /** Number of Machines and members ever created, so that no name is used twice. */
  readonly made: number;
  /** If true, Slipway's next observation of the simulated etcd gets no answer. */
  readonly blind: boolean;
  /** If true, the simulated etcd answers member list requests even without a quorum, as with serializable reads. */
  readonly listsAlone: boolean;
};

export type WorldMachine = {
  readonly name: string;
  readonly phase: MachinePhase;
  readonly power: 'on' | 'off' | 'gone';
  readonly createdAt: number;
  readonly failureDomain: string;
  readonly deletion?: MachineDeletion;
  readonly prepared?: boolean;
};

/** `started` is true once the etcd member has reported its name. */
export type WorldMember = { readonly id: string; readonly machine: string; readonly started: boolean; readonly learner: boolean };

export type RunningStep = {
  readonly change: 'add' | 'remove';
  readonly machine: string;
  readonly stage: 'begin' | 'add' | 'start' | 'promote' | 'finish' | 'remove';
};

export const failureDomains = ['a', 'b', 'c'];

export const emptyWorld: World = {
  machines: [],
  members: [],
  leader: undefined,
  step: undefined,
  replicas: 1,
  initialized: false,
  made: 0,
  blind: false,
  listsAlone: false,
};

export function votersOf({ members }: Pick<World, 'members'>): readonly WorldMember[] {
  return members.filter(({ learner }) => !learner);
}

export function isUp(world: Pick<World, 'machines'>, member: WorldMember): boolean {
  return world.machines.some(({ name, power }) => name === member.machine && power === 'on');
}

/** True if a majority of etcd's voters is up. It uses no function of the planner, so that it does not share its bugs. */
export function hasMajority(world: World): boolean {
  const voting = votersOf(world);
  return voting.filter((member) => isUp(world, member)).length * 2 > voting.length;
}

/** Elects a leader if there is none and a majority answers; `luck` picks it. */
export function elect(world: World, luck: number): World {
  const candidates = votersOf(world).filter((member) => isUp(world, member));
  if (!hasMajority(world)) return { ...world, leader: undefined };
  if (candidates.some(({ id }) => id === world.leader)) return world;
  return { ...world, leader: candidates[luck % candidates.length]?.id };
}

/** Returns the simulated control plane as Slipway would observe it, without etcd's data if etcd does not answer. */
export function observe(world: World): ControlPlaneView {
  const isSeen = !world.blind && (world.listsAlone || hasMajority(world));
  const { step } = world;
  return {
    machines: world.machines.map((machine) => observeMachine(world, machine)),
    etcd: isSeen
      ? { known: true, value: world.members.map((member) => observeMember(world, member)), at: now }
      : { known: false, reason: 'etcd does not answer', at: now },
    certificates: 'True',
    inFlight: step === undefined ? [] : [{ machine: step.machine, change: step.change }],
  };
}

function observeMachine(world: World, { power, ...machine }: WorldMachine): ControlPlaneMachine {
  const member = world.members.find((candidate) => candidate.machine === machine.name);
  const serves = power === 'on' && member?.learner === false && hasMajority(world);
  const status = serves && machine.phase === 'Running' ? 'True' : 'False';
  return {
    ...machine,
    address: addressOf(machine.name),
    conditions: componentConditions.map((type) =>
      condition(type, status, { reason: 'Observed', message: serves ? 'it starts' : 'it is down' }),
    ),
    ...(power === 'gone' ? { gone: true } : {}),
  };
}

function observeMember(world: World, { id, machine, started, learner }: WorldMember): EtcdMember {
  // A member is healthy if it answers a read that needs a majority.
  const healthy = started && !learner && hasMajority(world) && isUp(world, { id, machine, started, learner });
  return {
    id,
    name: started ? machine : '',
    peerUrls: [`https://${addressOf(machine)}:2380`],
    learner,
    healthy,
    leader: world.leader === id,
  };
}

function addressOf(name: string): string {
  return `172.30.4.${name.split('-')[1]}`;
}

export function changeRequestOf({ replicas }: World): ControlPlaneGoal {
  return { replicas, failureDomains };
}
