import { lossesOf } from '../helm/release-data.ts';
import type { ReleasePreview } from '../helm/release-preview.ts';
import { destroys, stepKinds } from '../steps/step-kinds.ts';
import type { Drift } from './find-drift.ts';
import type { ProjectedStep } from './project-step.ts';
import type { PlanOrder } from '../state/operation.ts';
import type { Prediction } from '../holds/hold.ts';

/**
 * create     the cluster does not exist yet
 * change     Machines are created or removed, or the cluster's record changes
 * resume     the newest operation has stopped and would continue
 * attach     an operation that does the same is already running
 * unchanged  nothing to do
 * refuse     not possible; `reasons` say why
 */
export type PlanAction = 'create' | 'change' | 'resume' | 'attach' | 'unchanged' | 'refuse';

/** What `apply` would do, in order. The functions that decide the real steps also make this plan. */
export type ClusterPlan = Prediction & {
  readonly cluster: string;
  readonly action: PlanAction;
  readonly reasons: readonly string[];
  /** Changed fields, one line each, for example "MachineDeployment/demo-md-0.spec.replicas: 1 → 3". */
  readonly changes: readonly string[];
  readonly steps: readonly ProjectedStep[];
  /** Control planes and MachineDeployments whose steps could only be partly predicted, with the reasons. */
  readonly waiting: readonly { readonly subject: string; readonly reasons: readonly string[] }[];
  /** Temporary conditions, such as a Pod that is still starting, that the planned steps will wait for. They are not part of `order`. */
  readonly waits?: readonly { readonly subject: string; readonly reasons: readonly string[] }[];
  /** The Helm releases whose change concerns definitions or data, or has warnings. */
  readonly releases?: readonly ReleasePreview[];
  /** Order of steps that `apply` must follow once the user has confirmed this plan. */
  readonly order?: PlanOrder;
  /** Problems of the cluster that do not prevent this change. Undefined: none. */
  readonly warnings?: readonly string[];
  /** Machines that were stopped or removed outside of Slipway. Reported if the manifest asks for no change. */
  readonly drift?: readonly Drift[];
  /** Revision of the cluster's specification that the plan is based on. Undefined for a new cluster. */
  readonly revision?: number;
  /** The servers that are paid for once the plan is done. */
  readonly paidFor?: string;
  /** Whether a new cluster on hosts encrypts its Pod traffic, and why. */
  readonly podTraffic?: string;
  readonly refusal?: 'Conflict' | 'ChangeNotSupported' | 'NotFound' | 'Invalid';
};

/** Reasons of steps that a printed plan shows first, as warnings. */
export const stepWarnings = {
  noReturn: 'point of no return: once kubeadm upgrade starts on this Machine, the upgrade cannot be undone',
  apiRestarted: 'the API is interrupted while the only control plane restarts',
  apiInterrupted: 'a reboot of the only control plane interrupts the API',
} as const;

/** True if `apply` would do something. */
export function hasChanges({ action }: ClusterPlan): boolean {
  return action === 'create' || action === 'change' || action === 'resume';
}

/** Returns how many more Machines these steps destroy than they make. */
export function countLostMachines(steps: readonly ProjectedStep[]): number {
  const made = steps.filter(({ kind }) => stepKinds[kind].onMachine === 'provision');
  return steps.filter((step) => destroys(step, 'Machine')).length - made.length;
}

/** True if the plan found Machines that were stopped or removed outside of Slipway. It looks for them only if the manifest is unchanged. */
export function hasDrifted({ drift = [] }: ClusterPlan): boolean {
  return drift.length > 0;
}

export function uninstallsReleases({ steps }: Pick<ClusterPlan, 'steps'>): boolean {
  return steps.some((step) => destroys(step, 'Helm release'));
}

/** Returns what --allow-data-loss gives up in this plan, as entries of `mayLose`. */
export function listLosses({ data = [], releases = [] }: Pick<ClusterPlan, 'data' | 'releases'>): readonly string[] {
  return [...new Set([...data.flatMap(({ claims }) => claims), ...releases.flatMap((release) => release.data ?? []).flatMap(lossesOf)])];
}
