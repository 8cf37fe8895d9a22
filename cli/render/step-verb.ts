const verbs: Readonly<Record<string, string>> = {
  EnsureInfrastructure: 'create',
  ProvisionMachine: 'provision',
  InitControlPlane: 'init',
  PrepareControlPlane: 'prepare',
  JoinControlPlane: 'join',
  JoinWorker: 'join',
  InstallAddons: 'install',
  StopControlPlane: 'stop',
  RestoreControlPlane: 'restore',
  TakeBackup: 'back up',
  UploadConfig: 'upload',
  UpgradeMachine: 'upgrade',
  UpgradeAddons: 'upgrade',
  UpdateNodes: 'update',
  ConfigureDetector: 'configure',
  RotateSecretsKey: 'rotate',
  RemoveMachine: 'remove',
  UncordonNode: 'uncordon',
  RestartMachine: 'restart',
  PatchMachine: 'patch',
  DeleteCluster: 'delete',
};

/**
 * Returns what a step did, in one or two words. For a kind that this version does not know, splits its name into words,
 * because journals contain steps of other versions.
 */
export function stepVerb(kind: string): string {
  return verbs[kind] ?? kind.replaceAll(/(?<=[a-z])(?=[A-Z])/g, ' ').toLowerCase();
}
