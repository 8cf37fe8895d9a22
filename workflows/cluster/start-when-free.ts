import {
  type ChildWorkflowHandle,
  type ExternalWorkflowHandle,
  getExternalWorkflowHandle,
  isCancellation,
  log,
  ParentClosePolicy,
  sleep,
  startChild,
  WorkflowIdReusePolicy,
} from '@temporalio/workflow';
import { WorkflowExecutionAlreadyStartedError } from '@temporalio/common';
import type { StepKind } from '../../domain/state/step.ts';
import { hostTaskQueue, type StepInput } from '../contracts/contracts.ts';
import type { StaticMetadata } from '../details/static-details.ts';
import { followSignal } from '../contracts/messages.ts';
import { clusterNameKey } from '../contracts/search-attributes.ts';
import { configureDetector } from '../steps/configure-detector.ts';
import { deleteCluster } from '../steps/delete-cluster.ts';
import { ensureInfrastructure } from '../steps/ensure-infrastructure.ts';
import { initControlPlane } from '../steps/init-control-plane.ts';
import { installAddons } from '../steps/install-addons.ts';
import { joinMachine } from '../steps/join-machine.ts';
import { patchMachine } from '../steps/patch-machine.ts';
import { prepareControlPlane } from '../steps/prepare-control-plane.ts';
import { provisionMachine } from '../steps/provision-machine.ts';
import { removeEtcdMember } from '../steps/remove-etcd-member.ts';
import { restoreControlPlane } from '../steps/restore-control-plane.ts';
import { stopControlPlane } from '../steps/stop-control-plane.ts';
import { removeMachine } from '../steps/remove-machine.ts';
import { restartMachine } from '../steps/restart-machine.ts';
import { takeBackup } from '../steps/take-backup.ts';
import { uncordonNode } from '../steps/uncordon-node.ts';
import { updateNodes } from '../steps/update-nodes.ts';
import { upgradeAddons } from '../steps/upgrade-addons.ts';
import { upgradeMachine } from '../steps/upgrade-machine.ts';
import { uploadConfig } from '../steps/upload-config.ts';
import { rotateSecretsKey } from '../steps/rotate-secrets-key.ts';

const workflowOf = {
  EnsureInfrastructure: ensureInfrastructure,
  ProvisionMachine: provisionMachine,
  InitControlPlane: initControlPlane,
  PrepareControlPlane: prepareControlPlane,
  JoinControlPlane: joinMachine,
  JoinWorker: joinMachine,
  InstallAddons: installAddons,
  TakeBackup: takeBackup,
  UploadConfig: uploadConfig,
  UpgradeMachine: upgradeMachine,
  UpgradeAddons: upgradeAddons,
  UpdateNodes: updateNodes,
  ConfigureDetector: configureDetector,
  RotateSecretsKey: rotateSecretsKey,
  RemoveMachine: removeMachine,
  UncordonNode: uncordonNode,
  RestartMachine: restartMachine,
  PatchMachine: patchMachine,
  RemoveEtcdMember: removeEtcdMember,
  StopControlPlane: stopControlPlane,
  RestoreControlPlane: restoreControlPlane,
  DeleteCluster: deleteCluster,
} satisfies Record<StepKind, unknown>;

export type StepHandle = ChildWorkflowHandle<(typeof workflowOf)[StepKind]>;

const startAttempts = 15;

/**
 * Starts a step's workflow. If an earlier run of the same step is still open, cancels it and waits for its end. That
 * run may be about to close, or its cluster workflow may be lost, in which case nothing would receive its report.
 * @returns undefined if the earlier run did not stop in time
 */
export async function startWhenFree(
  kind: StepKind,
  start: { readonly input: StepInput; readonly metadata: StaticMetadata },
): Promise<StepHandle | undefined> {
  const { input, metadata } = start;
  for (let attempt = 1; attempt <= startAttempts; attempt += 1) {
    try {
      return await startChild(workflowOf[kind], {
        workflowId: input.stepId,
        args: [input],
        // The step runs on the task queue of its activities, so that Temporal can dispatch them eagerly to the same worker.
        taskQueue: hostTaskQueue(input.host),
        parentClosePolicy: ParentClosePolicy.ABANDON,
        workflowIdReusePolicy: WorkflowIdReusePolicy.ALLOW_DUPLICATE,
        typedSearchAttributes: [{ key: clusterNameKey, value: input.identity.name }],
        ...metadata,
      });
    } catch (error) {
      if (!(error instanceof WorkflowExecutionAlreadyStartedError)) throw error;
      log.warn('an earlier run of the step is under way', { id: input.stepId, attempt });
    }
    await askToStop(input.stepId);
    await sleep('1 second');
  }
  return undefined;
}

/** Cancels a step. Returns false if it does not run. */
export async function askToStop(id: string): Promise<boolean> {
  return reaches(id, (step) => step.cancel());
}

/**
 * Asks a step to report its end by signal. Returns false if it has already ended; its result can then be read. A step
 * that has received the request does not end before it has reported.
 */
export async function askToTell(id: string): Promise<boolean> {
  return reaches(id, (step) => step.signal(followSignal));
}

async function reaches(id: string, ask: (step: ExternalWorkflowHandle) => Promise<void>): Promise<boolean> {
  try {
    await ask(getExternalWorkflowHandle(id));
    return true;
  } catch (error) {
    if (isCancellation(error)) throw error;
    log.info('the step was not reached', { id, error: String(error) });
    return false;
  }
}
