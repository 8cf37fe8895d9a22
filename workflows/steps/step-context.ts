import { ApplicationFailure } from '@temporalio/workflow';
import type { ClusterAllocation } from '../../domain/network/cluster-network.ts';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import type { Machine } from '../../domain/state/machine.ts';
import type { DrainInput, MachineInput, NewMachineInput } from '../../domain/steps/machine-inputs.ts';
import type { StepContext } from '../../domain/steps/step-input.ts';

export type ClusterScopeInput = { readonly cluster: ClusterIdentity; readonly allocation: ClusterAllocation };

/** Input that all activities on a Machine need. */
export type MachineTask = ClusterScopeInput & { readonly machine: Machine };

export type OnMachine = StepContext & MachineInput;
export type OnNewMachine = StepContext & NewMachineInput;
export type OnDrainedMachine = StepContext & DrainInput;

export function clusterScope(input: StepContext): ClusterScopeInput {
  if (input.allocation === undefined) throw malformed(input, 'has no allocation');
  return { cluster: input.identity, allocation: input.allocation };
}

export function machineTask(input: OnMachine): MachineTask {
  const machine = input.machines.find((candidate) => candidate.name === input.machine);
  if (machine === undefined) throw malformed(input, `names no known Machine: ${input.machine}`);
  return { ...clusterScope(input), machine };
}

/** Returns the error for an invalid input of a step. Nothing was changed, and a retry would fail in the same way. */
export function malformed(input: StepContext, what: string): ApplicationFailure {
  return ApplicationFailure.create({ type: 'MalformedStep', message: `step ${input.stepId} ${what}`, nonRetryable: true });
}
