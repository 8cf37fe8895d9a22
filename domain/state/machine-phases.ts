import type { Machine, MachinePhase } from './machine.ts';
import type { StepKind } from './step.ts';

/** Phase of the Machine when a step of each kind starts, and when it is done. */
const phasesOf: Readonly<Record<StepKind, { readonly start?: MachinePhase; readonly done?: MachinePhase }>> = {
  ProvisionMachine: { start: 'Provisioning', done: 'Provisioned' },
  InitControlPlane: { start: 'Bootstrapping', done: 'Running' },
  RestoreControlPlane: { start: 'Bootstrapping', done: 'Running' },
  JoinControlPlane: { start: 'Bootstrapping', done: 'Running' },
  JoinWorker: { start: 'Bootstrapping', done: 'Running' },
  RemoveMachine: { start: 'Deleting' },
  UncordonNode: {},
  RestartMachine: {},
  PatchMachine: {},
  PrepareControlPlane: {},
  RemoveEtcdMember: {},
  StopControlPlane: {},
  EnsureInfrastructure: {},
  InstallAddons: {},
  TakeBackup: {},
  UploadConfig: {},
  UpgradeMachine: {},
  UpgradeAddons: {},
  UpdateNodes: {},
  ConfigureDetector: {},
  RotateSecretsKey: {},
  DeleteCluster: {},
};

export function phaseAtStart(kind: StepKind): MachinePhase | undefined {
  return phasesOf[kind].start;
}

export function phaseWhenDone(kind: StepKind): MachinePhase | undefined {
  return phasesOf[kind].done;
}

const order: readonly MachinePhase[] = ['Pending', 'Provisioning', 'Provisioned', 'Bootstrapping', 'Joined', 'Running', 'Deleting'];

/** Moves a Machine to a later phase, never back. A repeated step on a Joined Machine leaves it Joined. */
export function advanceMachine(
  machines: readonly Machine[],
  change: { readonly name: string | undefined; readonly phase: MachinePhase | undefined; readonly now: number },
): readonly Machine[] {
  const { name, phase, now } = change;
  if (name === undefined || phase === undefined) return machines;
  const index = machines.findIndex((machine) => machine.name === name);
  const machine = machines[index];
  if (machine === undefined || order.indexOf(phase) <= order.indexOf(machine.phase)) return machines;
  return machines.with(index, { ...machine, phase, phaseSince: now });
}
