/** Address of a Machine's sshd, and the cluster whose SSH keys to use. Contains no secret. */
export type SshTarget = {
  readonly clusterUid: string;
  readonly machine: string;
  readonly machineUid: string;
  readonly host: string;
  readonly port: number;
  /** Login name. Every user except root needs sudo without a password. */
  readonly user: string;
  /**
   * Public SSH host key to expect from a host of the inventory. If undefined, Slipway expects the key that it generated for the Machine.
   */
  readonly hostKey?: string;
};

export type CommandResult = {
  readonly exitCode: number;
  /** The end of the command's standard output, at most 64 KiB. */
  readonly stdout: string;
  readonly stderr: string;
};

/** A long command that continues when the connection is lost or the worker restarts. */
export type DurableCommand = {
  /** Name of the systemd unit on the Machine: lowercase letters, digits and dashes. All attempts use the same name. */
  readonly operation: string;
  /**
   * Fencing token that grows with each attempt. A Machine refuses a token below the highest it has seen, so that a timed-out attempt can no
   * longer act.
   */
  readonly generation: number;
  /** POSIX shell script, run as root. Must not contain secrets; pass those with writeFiles. */
  readonly script: string;
  /**
   * Names of the commands that this command undoes, as a reset undoes a join. The Machine discards their stored results when this command
   * starts, so that they can run again.
   */
  readonly undoes?: readonly string[];
  readonly timeoutSeconds: number;
  /** Seconds without output after which the Machine stops the command before its timeout; undefined: it may stay silent. */
  readonly silenceSeconds?: number;
};

export type RemoteFile = {
  readonly path: string;
  readonly content: string | Uint8Array;
  /** File mode in octal, "0600". */
  readonly mode: string;
  /** Owner and group of the file. Defaults to "root:root". */
  readonly owner?: string;
  readonly append?: boolean;
  /** True for a bootstrap file that a retry must not write again, because commands on the Machine may have changed it since. */
  readonly once?: true;
};

export type RunOptions = {
  readonly signal: AbortSignal;
  readonly timeoutMs: number;
  /** Standard input of the command. Secrets go here, because other processes can read a command's arguments. */
  readonly input?: string | Uint8Array;
};

/** Runs commands on Machines over SSH. Host keys are pinned: a connection with another key is refused. */
export interface CommandRunner {
  /** Runs a command on a Machine and resolves with any exit code. Rejects only if the command's outcome is unknown. */
  run(target: SshTarget, script: string, options: RunOptions): Promise<CommandResult>;
  /**
   * Runs a command that survives lost connections. A retry attaches to the running command or returns its stored result. A failed command
   * runs again only after its workflow step is restarted (`generation` reaches the next multiple of 1000). `onOutput` receives complete
   * lines while the command runs.
   */
  runDurable(
    target: SshTarget,
    command: DurableCommand,
    options: { readonly signal: AbortSignal; readonly onOutput: (line: string) => void },
  ): Promise<CommandResult>;
  /**
   * Runs a command and streams its standard output to `onChunk`, with backpressure and without a size limit. Resolves with any exit code.
   * `input` is streamed to its standard input meanwhile.
   */
  stream(
    target: SshTarget,
    script: string,
    options: {
      readonly signal: AbortSignal;
      readonly onChunk: (chunk: Uint8Array) => Promise<void>;
      readonly input?: AsyncIterable<Uint8Array>;
    },
  ): Promise<Omit<CommandResult, 'stdout'>>;
  /**
   * Runs a command and streams `input` to its standard input, without a size limit. Resolves as `run` does; rejects
   * with the error of `input` if that fails. The command then sees end of file too, so it must check that the input is
   * complete.
   */
  send(
    target: SshTarget,
    script: string,
    options: { readonly signal: AbortSignal; readonly input: AsyncIterable<Uint8Array> },
  ): Promise<CommandResult>;
  /**
   * Writes each file atomically: to a temporary name in the same folder, then renamed. Creates missing parent folders
   * with mode 0755.
   */
  writeFiles(target: SshTarget, files: readonly RemoteFile[], options: RunOptions): Promise<void>;
  /** Closes the cached connections to all Machines of this cluster. */
  forget(clusterUid: string): void;
  close(): Promise<void>;
}

/** Resolves when the Machine answers with its pinned host key, systemd has finished booting and containerd runs. */
export type WaitForSsh = (
  target: SshTarget,
  options: { readonly signal: AbortSignal; readonly timeoutMs: number; readonly onProgress: (waitingFor: string) => void },
) => Promise<void>;
