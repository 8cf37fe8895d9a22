import type { StepKind } from './step.ts';

/**
 * A step of an agreed plan. `change` says what the step changes, for example "v1.33.13/4f0c… → none, voters 4 → 3", or
 * is empty if the kind says enough.
 */
export type AgreedStep = { readonly kind: StepKind; readonly change: string };

/** The plan that a user saw and confirmed: the order of steps for each control plane or MachineDeployment, and the hash of the whole. */
export type PlanOrder = {
  readonly hash: string;
  /** Steps by owner, for example "machinedeployment/demo-md-0". */
  readonly lanes: Readonly<Record<string, readonly AgreedStep[]>>;
};
