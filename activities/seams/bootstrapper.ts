import type { OidcLogin } from '../../api/oidc-login.ts';
import type { ProblemDetector } from '../../api/problem-monitors.ts';
import type { SystemUpdates } from '../../domain/hosts/system-updates.ts';
import type { CertificateOwner, Renewal } from '../../domain/kubeadm/certificate-scripts.ts';
import type { HostSize } from '../../domain/kubeadm/kubelet-drop-in.ts';
import type { Reuse } from '../../domain/kubeadm/reuse-machine.ts';
import type { BootstrapRole, KubeadmStage, StageRequest } from '../../domain/kubeadm/scripts.ts';
import type { UpgradeRequest } from '../../domain/kubeadm/upgrade-scripts.ts';
import type { CommandResult, RemoteFile, SshTarget } from './command-runner.ts';
import type { SettingsChange } from '../../domain/kubeadm/settings-script.ts';
import type { KeyChange } from '../../domain/kubeadm/key-scripts.ts';

/** The files to write before a change's script runs, and the workflow step and attempt that the script belongs to. */
export type StagedFiles = { readonly staged: readonly RemoteFile[]; readonly step: number; readonly generation: number };

export type BootstrapOptions = {
  readonly signal: AbortSignal;
  /** Receives each complete line of kubeadm's output, or the name of the phase that it runs. */
  readonly onOutput: (line: string) => void;
};

/** The files of a ClusterEgress, and a hash of it. `hasRuntime` is false before containerd is installed. */
export type EgressSetup = { readonly files: readonly RemoteFile[]; readonly mark: string; readonly hasRuntime: boolean };

/** A ClusterLogin for the API server at the URL `server`, which has this Kubernetes version. `oidc` is undefined if there is none. */
export type LoginSetup = { readonly oidc: OidcLogin | undefined; readonly version: string; readonly server: string };

export type DetectorOptions = {
  readonly signal: AbortSignal;
  /** Removes conditions of these types from the Machine's Node. */
  readonly forget: (types: readonly string[]) => Promise<void>;
};

/**
 * Runs kubeadm on Machines. Commands survive lost connections and worker restarts: a retry attaches to the running command or gets its
 * stored result. `generation` is a fencing token, so an outdated attempt fails with FencedAttemptError.
 */
export interface Bootstrapper {
  /** Writes everything that kubeadm needs on a Machine of this role, and replaces earlier bootstrap data. */
  writeBootstrapData(
    target: SshTarget,
    data: { readonly role: BootstrapRole; readonly files: readonly RemoteFile[] },
    signal: AbortSignal,
  ): Promise<void>;
  /** Writes a single file to the Machine, and leaves its other bootstrap files unchanged. */
  writeFile(target: SshTarget, file: RemoteFile, signal: AbortSignal): Promise<void>;
  /** Returns the cores and the memory that the Machine's kernel reports; undefined if the Machine is simulated. */
  readSize(target: SshTarget, signal: AbortSignal): Promise<HostSize | undefined>;
  /** Returns the EncryptionConfiguration at this path of the Machine, with its keys; undefined if the Machine is simulated. */
  readEncryption(target: SshTarget, path: string, signal: AbortSignal): Promise<string | undefined>;
  /**
   * Replaces the EncryptionConfiguration on the Machine, and resolves when its API server, at the URL `server`, has loaded the new file.
   */
  loadEncryption(target: SshTarget, request: { readonly config: string; readonly server: string }, signal: AbortSignal): Promise<void>;
  /** Shuts the Machine's API server down gracefully and keeps the kubelet from starting it again. */
  stopApiServer(target: SshTarget, signal: AbortSignal): Promise<CommandResult>;
  /** Stops all control-plane components of the Machine, also across a reboot. Their data stays. */
  stopControlPlane(target: SshTarget, signal: AbortSignal): Promise<CommandResult>;
  /** Lets kubeadm bootstrap a Machine again that has a Node, and sets etcd's data aside. Runs once for each `step`. */
  resetForReuse(target: SshTarget, command: Reuse & { readonly generation: number }, options: BootstrapOptions): Promise<CommandResult>;
  /** Removes what `resetForReuse` has set aside. */
  removeFormerData(target: SshTarget, signal: AbortSignal): Promise<CommandResult>;
  /** Restarts containerd and the kubelet; a retry of the activity does not restart them again. Running containers continue. */
  restartServices(target: SshTarget, generation: number, signal: AbortSignal): Promise<CommandResult>;
  /**
   * Runs node-problem-detector on the Machine with these monitors, or stops it if `detector` is undefined.
   * @returns messages about monitors that do not run, or about the detector itself if the Machine's image lacks it
   * @throws DetectorFailedError
   */
  configureDetector(target: SshTarget, detector: ProblemDetector | undefined, options: DetectorOptions): Promise<readonly string[]>;
  /**
   * Writes a ClusterEgress's files to the Machine, or removes them if `setup` is undefined. Does nothing if `setup.mark` is in effect.
   * @throws ContainerdConfigError
   */
  configureEgress(target: SshTarget, setup: EgressSetup | undefined, signal: AbortSignal): Promise<void>;
  /**
   * Writes the AuthenticationConfiguration, and resolves when the API server has loaded it. Restarts an API server that lacks the flag.
   * @returns why the ClusterLogin does not apply to this API server; undefined if it does
   * @throws LoginRefusedError
   */
  configureLogin(target: SshTarget, setup: LoginSetup, signal: AbortSignal): Promise<string | undefined>;
  /** Returns the updates that the host's package sources have, and downloads them. Installs nothing. */
  findUpdates(target: SshTarget, signal: AbortSignal): Promise<SystemUpdates>;
  /**
   * Installs the host's updates and returns them. `step` identifies the workflow step: each step installs once.
   * @throws UpdatesFailedError
   */
  installUpdates(
    target: SshTarget,
    command: { readonly step: number; readonly generation: number },
    options: BootstrapOptions,
  ): Promise<SystemUpdates>;
  /** Returns the last warnings in the Machine's system journal, oldest first. */
  journal(target: SshTarget, signal: AbortSignal): Promise<readonly string[]>;
  /**
   * True if this kubeadm stage has already started on the Machine. Callers must then not rewrite the stage's input files, because kubeadm
   * may have changed them.
   */
  hasBegun(
    target: SshTarget,
    command: { readonly stage: KubeadmStage; readonly generation: number },
    signal: AbortSignal,
  ): Promise<boolean>;
  /** Runs a stage of kubeadm and resolves with any exit code. Rejects only if kubeadm did not start or its outcome is unknown. */
  run(target: SshTarget, command: StageRequest & { readonly generation: number }, options: BootstrapOptions): Promise<CommandResult>;
  /**
   * Runs one kubeadm upgrade command, whose files and software must already be on the Machine. The command runs only once per workflow step
   * (`step`).
   */
  runUpgrade(
    target: SshTarget,
    command: UpgradeRequest & { readonly step: number; readonly generation: number; readonly waitSeconds?: number },
    options: BootstrapOptions,
  ): Promise<CommandResult>;
  /** True if the Machine was bootstrapped by `kubeadm init`, and not by `kubeadm join`. */
  hasRunInit(target: SshTarget, signal: AbortSignal): Promise<boolean>;
  /** Returns the lines of the metric apiserver_requested_deprecated_apis of this Machine's API server. */
  readDeprecatedUse(target: SshTarget, signal: AbortSignal): Promise<string>;
  /** Writes the `staged` files and changes the Machine's settings, once for each workflow step (`step`). Resolves with any exit code. */
  changeSettings(target: SshTarget, command: SettingsChange & StagedFiles, options: BootstrapOptions): Promise<CommandResult>;
  /** Returns the `mark` of the last change of keys that the Machine has finished. */
  readKeyMark(target: SshTarget, signal: AbortSignal): Promise<string>;
  /** Like `changeSettings`, for a phase of a rotation of keys. */
  changeKeys(target: SshTarget, command: KeyChange & StagedFiles, options: BootstrapOptions): Promise<CommandResult>;
  /** Returns the kubelet's own message about why it cannot register its Node, or undefined if it logs none. */
  kubeletProblem(target: SshTarget, signal: AbortSignal): Promise<string | undefined>;
  /**
   * Returns when the first certificate of the Machine's control plane expires, or the client certificate of its kubelet (epoch milliseconds).
   * @throws CertificateUnreadableError
   */
  certificatesExpireAt(target: SshTarget, owner: CertificateOwner, signal: AbortSignal): Promise<number>;
  /** Renews certificates of the Machine's control plane, once for each workflow step (`step`). Resolves with any exit code. */
  renewCertificates(
    target: SshTarget,
    command: Renewal & { readonly step: number; readonly generation: number },
    options: BootstrapOptions,
  ): Promise<CommandResult>;
  /**
   * Resets the Machine to its state before kubeadm, without changing etcd's member list. Afterwards all stages of kubeadm can run again.
   * The reset runs once for each value of `step`, which identifies the workflow step.
   */
  reset(
    target: SshTarget,
    command: { readonly step: number; readonly generation: number },
    options: BootstrapOptions,
  ): Promise<CommandResult>;
}
