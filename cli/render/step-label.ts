import type { Step } from '../../domain/state/step.ts';

/** Returns the name of a step in trees, lines and timings, for example "demo-cp-x2f9k kubeadm init" or "add-ons". */
export function stepLabel(step: Pick<Step, 'kind' | 'machine'>): string {
  return step.machine === undefined ? stepVerb(step) : `${step.machine} ${stepVerb(step)}`;
}

/** Returns a step's display name without the name of its Machine. */
export function stepVerb({ kind }: Pick<Step, 'kind'>): string {
  switch (kind) {
    case 'EnsureInfrastructure':
      return 'infrastructure';
    case 'ProvisionMachine':
      return 'provision';
    case 'InitControlPlane':
      return 'init';
    case 'PrepareControlPlane':
      return 'prepare';
    case 'JoinControlPlane':
    case 'JoinWorker':
      return 'join';
    case 'RemoveMachine':
      return 'remove';
    case 'UncordonNode':
      return 'uncordon';
    case 'RestartMachine':
      return 'restart';
    case 'PatchMachine':
      return 'patch';
    case 'RemoveEtcdMember':
      return 'remove etcd member';
    case 'InstallAddons':
      return 'add-ons';
    case 'StopControlPlane':
      return 'stop the old control plane';
    case 'RestoreControlPlane':
      return 'restore';
    case 'TakeBackup':
      return 'backup';
    case 'UploadConfig':
      return 'upload configuration';
    case 'UpgradeMachine':
      return 'upgrade';
    case 'UpgradeAddons':
      return 'upgrade add-ons';
    case 'UpdateNodes':
      return 'update Nodes';
    case 'RotateSecretsKey':
      return 'key of Secrets';
    case 'ConfigureDetector':
      return 'node-problem-detector';
    case 'DeleteCluster':
      return 'delete';
  }
}
