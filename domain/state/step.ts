import type { Evidence } from './evidence.ts';
import type { PhaseName } from './phase.ts';
import type { DatedWait } from './wait.ts';

/**
 * Kind of a step. A step is one Machine-sized piece of work: a child workflow of the cluster workflow, or one activity of it. Each kind has
 * its definition in `domain/steps/`.
 */
export type StepKind =
  | 'EnsureInfrastructure'
  | 'ProvisionMachine'
  | 'InitControlPlane'
  | 'PrepareControlPlane'
  | 'JoinControlPlane'
  | 'JoinWorker'
  | 'InstallAddons'
  | 'AwaitResourceSets'
  | 'AwaitPrecautions'
  | 'PutWebhooksBack'
  | 'InstallRelease'
  | 'UninstallRelease'
  | 'TakeBackup'
  | 'UploadConfig'
  | 'UpgradeMachine'
  | 'ConfigureMachine'
  | 'OpenEndpoint'
  | 'MoveClients'
  | 'CloseEndpoints'
  | 'UpgradeAddons'
  | 'UpdateNodes'
  | 'ConfigureDetector'
  | 'ConfigureEgress'
  | 'ConfigureFirewall'
  | 'ConfigureLogin'
  | 'RotateKeys'
  | 'RotateSecretsKey'
  | 'RemoveMachine'
  | 'UncordonNode'
  | 'RestartMachine'
  | 'PatchMachine'
  | 'UpdateImage'
  | 'UpdateRuntime'
  | 'RenewCertificates'
  | 'DefragmentEtcd'
  | 'RemoveEtcdMember'
  | 'StopControlPlane'
  | 'ResetMachine'
  | 'RestoreControlPlane'
  | 'RemoveFormerData'
  | 'ReleaseCluster'
  | 'PrepareUndo'
  | 'DeleteCluster';

/** Timing and result of one phase of a step, for example "kubeadm init" or "Node ready". */
export type PhaseRecord<Name extends string = PhaseName> = {
  readonly name: Name;
  /** When the phase began (epoch milliseconds, workflow time). */
  readonly startedAt: number;
  readonly endedAt?: number;
  /** True if the phase ended with an error. The step may have continued anyway. */
  readonly failed?: true;
  /** First line of the last error while the phase waits for its retry. */
  readonly trouble?: string;
  /**
   * What the phase was still waiting for at its timeout, for example "Pod shop/web-1: PodDisruptionBudget web …". The
   * step continued without it.
   */
  readonly gaveUp?: readonly string[];
  /** What users should know although the phase succeeded, one line each. */
  readonly warnings?: readonly string[];
};

const [mostWarnings, longestWarning] = [20, 1000];

/** Drops repeated warnings and bounds the rest, because the cluster's state and journal keep them. */
export function limitWarnings(lines: readonly string[]): readonly string[] {
  const unique = [...new Set(lines.map((line) => line.slice(0, longestWarning)))];
  if (unique.length <= mostWarnings) return unique;
  return [...unique.slice(0, mostWarnings - 1), `${unique.length - mostWarnings + 1} more warnings are not shown`];
}

/** What a removal does with the claims whose data is on its Machine. Each claim is "namespace/name". */
export type RemovalData = {
  /** Claims that a person has agreed to lose. The removal deletes them, so that their Pods start elsewhere with new volumes. */
  readonly givenUp?: readonly string[];
  /** Claims for which the machine is kept in breakfix instead of being deleted. */
  readonly kept?: readonly string[];
  /** Claims whose data was lost with a machine that no longer exists. */
  readonly lost?: readonly string[];
};

/** A phase that a person chose to skip. */
export type SkippedPhase = { /** Workflow ID of the step. */ readonly step: string; readonly phase: string };

/**
 * Result of a step, or a milestone after which it continues. `joined`: the new etcd member votes, so the next control plane may join while
 * this step waits for its Node. `provisioning`, `provisioned`: a join begins and finishes recreating its Machine. `waiting`: a removal has
 * waited long for Pods or volumes, or that wait has ended.
 */
export type StepOutcome<Result = object> = { readonly kind: 'joined' } | Milestone | DoneOutcome | (DoneOutcome & Result) | StoppedOutcome;

export type DoneOutcome = {
  readonly kind: 'done';
  /** What the step has changed, for the history, for example "updated runc; rebooted". */
  readonly did?: string;
};

export type StoppedOutcome =
  | { readonly kind: 'blocked'; readonly evidence: Evidence }
  | {
      readonly kind: 'cancelled';
      /** Why the step stopped itself before it changed anything. */ readonly reasons?: readonly string[];
      /** True if a removal stopped itself because the Machine's Node is Ready again. */ readonly recovered?: true;
      /** True if a removal stopped itself after the drain, and the Node stays cordoned. */ readonly drained?: true;
    };

export type Milestone =
  | { readonly kind: 'provisioning' | 'provisioned' }
  | { readonly kind: 'waiting'; /** The step's current long wait. Undefined: the wait has ended. */ readonly wait?: DatedWait };

export type Step = {
  /** Workflow ID, for example "cluster/demo/machine/demo-cp-x2f9k/init". */
  readonly id: string;
  readonly kind: StepKind;
  readonly machine?: string;
  /** ID of the etcd member that a RemoveEtcdMember step removes. Undefined for other steps. */
  readonly member?: string;
  /** The Helm release that the step installs or uninstalls, as "namespace/name". */
  readonly release?: string;
  /** Hash of the configuration, add-ons or Node settings that the step writes into the cluster, or the commit of a host's image. */
  readonly brings?: string;
  /**
   * `cluster`: the step runs inside the cluster workflow. Undefined: it is a workflow of its own, with `id` as its ID.
   */
  readonly runsIn?: 'cluster';
  /** Data on the Machine that a RemoveMachine step removes. Undefined: none. */
  readonly data?: RemovalData;
  /** True if a RemoveMachine step ends after the drain, because a pre-terminate hook holds the rest. */
  readonly endsAfterDrain?: true;
  /** True if an InstallAddons step leaves out the ClusterResourceSets that follow the Helm releases. */
  readonly beforeCharts?: true;
  /** ID of the operation that the step belongs to. */
  readonly operation: string;
  /**
   * Increases each time the step is restarted, so that reports and commands of an earlier run can be rejected. It is never lower than the
   * operation's number.
   */
  readonly generation: number;
  readonly reasons: readonly string[];
  readonly state: 'Running' | 'Done' | 'Blocked' | 'Cancelled';
  readonly startedAt: number;
  /** True while a join step recreates its Machine's infrastructure, or waits for a jump host. */
  readonly provisioning?: boolean;
  /** When a join step finished recreating its Machine's infrastructure (epoch milliseconds). Undefined: it did not have to. */
  readonly provisionedAt?: number;
  /** A drain's wait for Pods or volumes, once it has lasted for a minute. */
  readonly longWait?: DatedWait;
  readonly endedAt?: number;
  readonly phases: readonly PhaseRecord[];
  /** Highest number of attempts that any activity of this step, or kubeadm, has needed. */
  readonly attempts?: number;
  /** Why the step was blocked or postponed, for example "KubeadmFailedError: …". At most 1000 characters. */
  readonly evidence?: string;
};

/** Returns the report that a blocked step's workflow fails with. Undefined: it has ended without one, as when it was terminated. */
export function reportIn(error: unknown): StepReport | undefined {
  const cause = error instanceof Error ? error.cause : undefined;
  return cause instanceof Error && 'details' in cause && Array.isArray(cause.details) ? cause.details.find(isReport) : undefined;
}

const isReport = (value: unknown): value is StepReport => typeof value === 'object' && value !== null && 'stepId' in value;

export type StepReport<Result = object> = {
  readonly stepId: string;
  readonly generation: number;
  readonly outcome: StepOutcome<Result>;
  readonly phases: readonly PhaseRecord[];
  /** True if the Machine had joined the cluster at the time of this report, even if the step failed afterwards. */
  readonly joined?: true;
  /**
   * Highest number of attempts of any activity in the step, or of kubeadm if that is more. Undefined in reports that do
   * not count them.
   */
  readonly attempts?: number;
};

/** A running step's progress, as its workflow returns it to a query. */
export type StepView = {
  readonly stepId: string;
  readonly phases: readonly PhaseRecord[];
  /** Highest number of attempts that any activity of this step, or kubeadm, has needed so far. */
  readonly attempts?: number;
};
