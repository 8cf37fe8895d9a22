import type { PhaseRecord, Step, StepKind } from '../../domain/state/step.ts';
import { printableLine } from './printable.ts';

/** Display names for each kind of step: `progress` is shown while the step runs, and `history` in `slipway history`. */
const names: Readonly<Record<StepKind, { readonly progress: string; readonly history: string }>> = {
  EnsureInfrastructure: { progress: 'infrastructure', history: 'create' },
  ProvisionMachine: { progress: 'provision', history: 'provision' },
  InitControlPlane: { progress: 'init', history: 'init' },
  PrepareControlPlane: { progress: 'prepare', history: 'prepare' },
  JoinControlPlane: { progress: 'join', history: 'join' },
  JoinWorker: { progress: 'join', history: 'join' },
  RemoveMachine: { progress: 'remove', history: 'remove' },
  UncordonNode: { progress: 'uncordon', history: 'uncordon' },
  RestartMachine: { progress: 'restart', history: 'restart' },
  PatchMachine: { progress: 'patch', history: 'patch' },
  UpdateImage: { progress: 'update image', history: 'update image' },
  RenewCertificates: { progress: 'renew certificates', history: 'renew certificates' },
  DefragmentEtcd: { progress: 'defragment etcd', history: 'defragment etcd' },
  RemoveEtcdMember: { progress: 'remove etcd member', history: 'remove etcd member' },
  InstallAddons: { progress: 'add-ons', history: 'install' },
  AwaitResourceSets: { progress: 'ClusterResourceSets', history: 'wait' },
  InstallRelease: { progress: 'helm install', history: 'install' },
  UninstallRelease: { progress: 'helm uninstall', history: 'uninstall' },
  StopControlPlane: { progress: 'stop the old control plane', history: 'stop' },
  RestoreControlPlane: { progress: 'restore', history: 'restore' },
  TakeBackup: { progress: 'backup', history: 'back up' },
  UploadConfig: { progress: 'upload configuration', history: 'upload' },
  UpgradeMachine: { progress: 'upgrade', history: 'upgrade' },
  UpgradeAddons: { progress: 'upgrade add-ons', history: 'upgrade' },
  UpdateNodes: { progress: 'update Nodes', history: 'update' },
  RotateSecretsKey: { progress: 'rotate the key of Secrets', history: 'rotate' },
  ConfigureDetector: { progress: 'node-problem-detector', history: 'configure' },
  ConfigureEgress: { progress: 'proxy and registries', history: 'configure' },
  ConfigureLogin: { progress: 'login by OIDC', history: 'configure' },
  DeleteCluster: { progress: 'delete', history: 'delete' },
};

/** Returns the name of a step in trees, lines and timings, for example "demo-cp-x2f9k kubeadm init" or "add-ons". */
export function stepLabel(step: Pick<Step, 'kind' | 'machine' | 'release'>): string {
  const subject = step.machine ?? step.release;
  return subject === undefined ? stepVerb(step) : `${subject} ${stepVerb(step)}`;
}

/** Returns a step's display name without the name of its Machine. */
export function stepVerb({ kind }: Pick<Step, 'kind'>): string {
  // The step's kind may have no display name, because the worker can be newer than the CLI.
  return Object.hasOwn(names, kind) ? names[kind].progress : historyVerb(kind);
}

/**
 * Returns one or two words for a step in `slipway history`. An unknown kind of step, written by another version of Slipway, is shown as its
 * name split into words.
 */
export function historyVerb(kind: string): string {
  const known: Partial<Record<string, { readonly history: string }>> = names;
  return known[kind]?.history ?? kind.replaceAll(/(?<=[a-z])(?=[A-Z])/g, ' ').toLowerCase();
}

/** Returns a line for each phase of a step that gave up waiting, for example for Pods to be evicted, and continued. */
export function describeGaveUp(phases: readonly PhaseRecord<string>[]): readonly string[] {
  return phases.flatMap(({ name, gaveUp }) => (gaveUp === undefined ? [] : [`${name} gave up waiting for ${gaveUp.join('; ')}`]));
}

/** Returns the warnings of these phases, each once and safe to print. */
export function warningsOf(phases: readonly PhaseRecord<string>[]): readonly string[] {
  return [...new Set(phases.flatMap(({ warnings = [] }) => warnings))].map((warning) => printableLine(warning, Infinity));
}
