import { describeDateTime } from '../../api/validation/dates.ts';
import { EXIT_TIMED_OUT } from '../ssh/durable-status.ts';
import { lastLines } from '../ssh/last-lines.ts';
import { scrub } from '../../domain/secrets/scrub.ts';
import type { CommandResult } from '../seams/command-runner.ts';
import { FinalError } from '../runtime/final-error.ts';

/** A Machine has none of the certificates that were asked for. */
export class CertificateUnreadableError extends Error {
  override readonly name = 'CertificateUnreadableError';

  constructor(machine: string, reason: string) {
    super(`the certificates on Machine ${machine} cannot be read: ${reason}`);
  }
}

/** kubeadm has succeeded, but a certificate still expires soon. Another renewal would end the same way. */
export class NotRenewedError extends FinalError {
  override readonly name = 'NotRenewedError';

  constructor(machine: string, endsAt: number) {
    super(
      `kubeadm has renewed the certificates on Machine ${machine}, but one of them expires at ${describeDateTime(endsAt)}. Check the Machine's clock, and that /etc/kubernetes/pki has the keys of the authorities. To list the certificates: slipway ssh ${machine} -- kubeadm certs check-expiration`,
    );
  }
}

/** node-problem-detector does not start with the given monitors. */
export class DetectorFailedError extends FinalError {
  override readonly name = 'DetectorFailedError';

  constructor(machine: string, said: string) {
    super(`node-problem-detector does not run on Machine ${machine}. It said:\n${lastLines(scrub(said), 5)}`);
  }
}

/** A control-plane component or a kubelet rejects a setting of the manifest. A retry would fail the same way. */
export class SettingRefusedError extends FinalError {
  override readonly name = 'SettingRefusedError';

  constructor({ machine, command, reasons }: { readonly machine: string; readonly command: string; readonly reasons: readonly string[] }) {
    super(
      `${command} on Machine ${machine} cannot succeed, so Slipway does not retry it: a Kubernetes component refuses its settings.\n${reasons.map((reason) => scrub(reason)).join('\n')}\nCorrect the setting in the manifest, and apply that.`,
    );
  }
}

/** A running Machine did not work with new settings, and has its former ones again. */
export class SettingsRestoredError extends FinalError {
  override readonly name = 'SettingsRestoredError';

  constructor(machine: string, said: string) {
    // kubeadm's warnings would hide the cause.
    const words = lastLines(scrub(said).replaceAll(/^W\d{4} .*\n/gm, ''), 6);
    super(
      `Machine ${machine} has its former settings again. With the new ones: ${words}\nCorrect the setting in the manifest, and apply that. If it needs a newer Kubernetes, upgrade without it first.`,
    );
  }
}

/** kubeadm failed on a Machine. Running it again without a change would fail too. */
export class KubeadmFailedError extends FinalError {
  override readonly name = 'KubeadmFailedError';

  constructor({ machine, command, result }: { readonly machine: string; readonly command: string; readonly result: CommandResult }) {
    const output = lastLines(`${lastPhase(scrub(result.stdout))}\n${scrub(result.stderr)}`, 20);
    super(
      result.exitCode === EXIT_TIMED_OUT
        ? `${command} on Machine ${machine} timed out. If the Machine is only slow, raise the KubeadmControlPlane's initConfiguration.timeouts.controlPlaneComponentHealthCheckSeconds. Its last lines:\n${output}`
        : `${command} on Machine ${machine} exited with ${result.exitCode}. Its last lines:\n${output}`,
    );
  }
}

/** Matches kubeadm's closing text, which it prints after each run of some phases, so also before a later command fails. */
const textOfSuccess =
  /^Your Kubernetes control-plane has initialized[^]*?worker nodes.*\s+kubeadm join.*(\n\t.*)*|^This node has joined the cluster[^]*?^Run 'kubectl get nodes'.*/gm;

/** Returns standard output from the last line with a phase, such as "[preflight] …", because the earlier phases have succeeded. */
function lastPhase(stdout: string): string {
  const lines = stdout.replaceAll(textOfSuccess, '').split('\n');
  const start = lines.findLastIndex((line) => /^\[[\w/-]+\] /.test(line));
  return lines.slice(Math.max(start, 0)).join('\n');
}

/** A host has no package sources, or no package manager. Looking for updates again would fail too. */
export class NoPackageSourcesError extends FinalError {
  override readonly name = 'NoPackageSourcesError';

  constructor(machine: string) {
    super(
      `Machine ${machine} has no package sources for apt, dnf or zypper, or its /usr is read-only. No package was installed. Add sources there, or update it by other means.`,
    );
  }
}

/** The package manager could not install a host's updates. Running it again without a change would fail too. */
export class UpdatesFailedError extends FinalError {
  override readonly name = 'UpdatesFailedError';

  constructor(machine: string, { exitCode, stdout, stderr }: CommandResult) {
    const output = lastLines(scrub(stderr), 12) || lastLines(scrub(stdout), 12);
    super(
      `installing updates on Machine ${machine} failed with exit code ${exitCode}: ${lastLines(output, 1).trim()}\nIts last lines:\n${output}\nSome updates may be installed. The host was not rebooted.`,
    );
  }
}

/** containerd's own configuration cannot be combined with a ClusterEgress. A retry would fail the same way. */
export class ContainerdConfigError extends FinalError {
  override readonly name = 'ContainerdConfigError';

  constructor(machine: string) {
    super(
      `the ClusterEgress cannot be added to /etc/containerd/config.toml on Machine ${machine}: that file must have "version = 2" and no table "registry". Nothing was changed there. Take the table out, or replace the Machine.`,
    );
  }
}

/** An API server has not accepted a ClusterLogin. A retry fails in the same way until the manifest or the provider changes. */
export class LoginRefusedError extends FinalError {
  override readonly name = 'LoginRefusedError';

  constructor(machine: string, log: string) {
    super(
      `the API server of Machine ${machine} has not accepted the ClusterLogin, and keeps its earlier settings. Check issuerURL and certificateAuthority, and that the Machine reaches the provider. Its log:\n${lastLines(scrub(log), 2)}`,
    );
  }
}
