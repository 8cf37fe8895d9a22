import { createHash, randomUUID } from 'node:crypto';
import { noSourcesExitCode, readUpdates } from '../../domain/hosts/system-updates.ts';
import { findUpdatesScript, installUpdatesScript } from '../../domain/hosts/system/linux.ts';
import { printCertificatesScripts, renewalScript } from '../../domain/kubeadm/certificate-scripts.ts';
import { removeFormerDataScript, reuseScript } from '../../domain/kubeadm/reuse-machine.ts';
import { loadedWithinSeconds, waitForReloadScript } from '../../domain/kubeadm/wait-for-api-server.ts';
import {
  bootstrapFolder,
  encryptionConfigPath,
  uploadKubeconfigPath,
  writtenFilesPath,
  kubeadmConfigPath,
} from '../../domain/kubeadm/paths.ts';
import { quote } from '../../domain/kubeadm/quote.ts';
import { kubeadmScript, resetScript, type KubeadmStage } from '../../domain/kubeadm/scripts.ts';
import { stopApiServerScript, stopControlPlaneScript } from '../../domain/kubeadm/stop-control-plane.ts';
import { kubeadmLimits, longestWaitSeconds } from '../../domain/kubeadm/time-limits.ts';
import { upgradeScript, deprecatedUseScript } from '../../domain/kubeadm/upgrade-scripts.ts';
import { certificateExpiry } from '../pki/certificate-authority.ts';
import { type Bootstrapper, type BootstrapOptions, type StagedFiles } from '../seams/bootstrapper.ts';
import { type CommandRunner, type RemoteFile, type SshTarget, type CommandResult } from '../seams/command-runner.ts';
import { CommandFailedError } from '../ssh/command-errors.ts';
import { lastStartScript } from '../ssh/durable-script.ts';
import { configureDetector } from './configure-detector.ts';
import { configureEgress } from './configure-egress.ts';
import { configureLogin } from './configure-login.ts';
import { CertificateUnreadableError, NoPackageSourcesError, UpdatesFailedError } from './errors.ts';
import { kubeletProblemScript, readKubeletProblem } from './kubelet-problem.ts';
import { settingsPaths, settingsScript, type SettingsChange } from '../../domain/kubeadm/settings-script.ts';
import { keyScript, readKeyMarkScript } from '../../domain/kubeadm/key-scripts.ts';

const filesTimeoutMs = 30_000;
const readTimeoutMs = 10_000;
const stopTimeoutMs = 30_000;
/** Longest wait in the upgrade of a Node. It is generous, because a kubeadm that is stopped cannot roll its static Pods back. */
const nodeUpgradeWaitSeconds = 15 * 60;
const restartTimeoutSeconds = 45;
const updatesTimeoutSeconds = 2 * 60 * 60;
const journalScript = 'journalctl --no-pager --output=short-iso --priority=warning --lines=30';
/** Restarts containerd and the kubelet. Runs reset-failed first, because systemd refuses to start a unit that has failed too often. */
const restartServicesScript =
  'systemctl reset-failed containerd.service kubelet.service || true\nsystemctl restart containerd.service kubelet.service';
/** Prints the number of cores and the memory in KiB. */
const sizeScript = "getconf _NPROCESSORS_ONLN && awk '/^MemTotal:/ { print $2 }' /proc/meminfo";

/** Command name for each kubeadm stage. It is part of the name of the systemd unit that runs the stage on the Machine. */
const operations: Readonly<Record<KubeadmStage, string>> = {
  init: 'kubeadm-init',
  restore: 'kubeadm-restore',
  join: 'kubeadm-join',
  prepare: 'kubeadm-join-prepare',
  etcd: 'kubeadm-join-etcd',
  serve: 'kubeadm-join-serve',
};

/** Runs the Machine's own kubeadm over SSH. */
export function createKubeadmBootstrapper(runner: CommandRunner): Bootstrapper {
  const read = (target: SshTarget, script: string, signal: AbortSignal) => runner.run(target, script, { signal, timeoutMs: readTimeoutMs });
  const changeFiles = async (
    target: SshTarget,
    { desired, machine, staged, step, generation }: Pick<SettingsChange, 'desired' | 'machine'> & StagedFiles,
    { name, script }: { readonly name: string; readonly script: string },
    options: BootstrapOptions,
  ): Promise<CommandResult> => {
    await runner.writeFiles(target, staged, { signal: options.signal, timeoutMs: filesTimeoutMs });
    const limits = kubeadmLimits(longestWaitSeconds(desired, machine));
    const result = await runner.runDurable(target, { operation: `${name}-${step}`, generation, script, ...limits }, options);
    await read(target, `rm -rf ${settingsPaths.staged}`, options.signal);
    return result;
  };
  return {
    async writeBootstrapData(target, { files }, signal) {
      const options = { signal, timeoutMs: filesTimeoutMs };
      const script = `install -d -m 0700 ${bootstrapFolder}; cat ${writtenFilesPath} 2>/dev/null || true`;
      const { stdout } = await runner.run(target, script, options);
      await runner.writeFiles(target, stillToWrite(files, stdout.trim()), options);
    },
    async writeFile(target, file, signal) {
      await runner.writeFiles(target, [file], { signal, timeoutMs: filesTimeoutMs });
    },
    async readSize(target, signal) {
      const result = await read(target, sizeScript, signal);
      const [cores = 0, kibibytes = 0] = result.stdout.split('\n').map(Number);
      if (cores > 0 && kibibytes > 0) return { cpu: cores * 1000, memory: kibibytes * 1024 };
      throw new CommandFailedError({ target, what: 'reading its cores and memory', result, next: 'kubeadm was not started.' });
    },
    async readEncryption(target, path, signal) {
      const result = await read(target, `cat ${quote(path)}`, signal);
      if (result.exitCode === 0) return result.stdout;
      // Leaves the output out of the error, because it may contain keys.
      const next = 'The file was not changed. Restore it from another control plane, then retry.';
      throw new CommandFailedError({ target, what: `reading ${path}`, result: { ...result, stdout: '' }, next });
    },
    async loadEncryption(target, { config, server }, signal) {
      // Appends a random YAML comment, because the API server reports a reload of its EncryptionConfiguration only if the file changed.
      const file = { path: encryptionConfigPath, content: `${config}# ${randomUUID()}\n`, mode: '0600' };
      await runner.writeFiles(target, [file], { signal, timeoutMs: filesTimeoutMs });
      const script = waitForReloadScript({ server, path: encryptionConfigPath, controller: 'encryption' });
      const result = await runner.run(target, script, { signal, timeoutMs: (loadedWithinSeconds + 30) * 1000 });
      if (result.exitCode === 0) return;
      const next = "All Secrets stay readable. Look at the API server's log, then retry.";
      throw new CommandFailedError({ target, what: 'waiting for the API server to load its keys', result, next });
    },
    stopApiServer: (target, signal) => runner.run(target, stopApiServerScript, { signal, timeoutMs: stopTimeoutMs }),
    stopControlPlane: (target, signal) => runner.run(target, stopControlPlaneScript, { signal, timeoutMs: stopTimeoutMs }),
    async resetForReuse(target, { generation, ...reuse }, options) {
      const command = { operation: `reuse-${reuse.step}`, generation, script: reuseScript(reuse), ...kubeadmLimits() };
      return runner.runDurable(target, { ...command, undoes: Object.values(operations) }, options);
    },
    removeFormerData: (target, signal) => runner.run(target, removeFormerDataScript, { signal, timeoutMs: stopTimeoutMs }),
    async restartServices(target, generation, signal) {
      // Each requested restart gets a unique command name, because a Machine skips a command whose name has already succeeded there.
      const operation = `restart-services-${Math.floor(generation / 1000)}`;
      const command = { operation, generation, script: restartServicesScript, timeoutSeconds: restartTimeoutSeconds };
      return runner.runDurable(target, command, { signal, onOutput: () => undefined });
    },
    async findUpdates(target, signal) {
      const result = await runner.run(target, findUpdatesScript, { signal, timeoutMs: updatesTimeoutSeconds * 1000 });
      if (result.exitCode === 0) return readUpdates(result.stdout);
      if (result.exitCode === noSourcesExitCode) throw new NoPackageSourcesError(target.machine);
      throw new CommandFailedError({ target, what: 'looking for updates', result, next: 'No package was installed.' });
    },
    async installUpdates(target, { step, generation }, options) {
      const command = { operation: `updates-${step}`, generation, script: installUpdatesScript, timeoutSeconds: updatesTimeoutSeconds };
      const result = await runner.runDurable(target, command, options);
      if (result.exitCode === 0) return readUpdates(result.stdout);
      throw new UpdatesFailedError(target.machine, result);
    },
    configureDetector: (target, setup, options) => configureDetector(runner, target, setup, options),
    configureEgress: (target, setup, signal) => configureEgress(runner, target, setup, signal),
    configureLogin: (target, setup, signal) => configureLogin(runner, target, setup, signal),
    async journal(target, signal) {
      const { stdout } = await read(target, journalScript, signal);
      return stdout.split('\n').filter((line) => line !== '');
    },
    async hasBegun(target, { stage, generation }, signal) {
      const { exitCode, stdout, stderr } = await read(target, lastStartScript(operations[stage]), signal);
      if (exitCode !== 0) {
        throw new Error(`cannot check whether kubeadm has already started on Machine ${target.machine}: ${stderr.trim()}`);
      }
      const [started, verdict] = stdout.trim().split(' ');
      return started !== undefined && started !== '' && (verdict !== 'failed' || isSameTry(Number(started), generation));
    },
    async run(target, { generation, ...command }, options) {
      const [operation, script] = [operations[command.stage], kubeadmScript(command)];
      return runner.runDurable(target, { operation, generation, script, ...kubeadmLimits(command.options.waitSeconds) }, options);
    },
    async runUpgrade(target, { step, generation, waitSeconds, ...command }, options) {
      const [operation, script] = [`kubeadm-${command.part}-${step}`, upgradeScript(command)];
      const limits = kubeadmLimits(command.part === 'node' ? Math.max(nodeUpgradeWaitSeconds, waitSeconds ?? 0) : waitSeconds);
      const result = await runner.runDurable(target, { operation, generation, script, ...limits }, options);
      // The script deletes the admin kubeconfig, but a retry writes it again, and the Machine then only repeats the script's result.
      if (command.part === 'upload-config') await read(target, `rm -f ${uploadKubeconfigPath}`, options.signal);
      return result;
    },
    readDeprecatedUse: async (target, signal) => (await read(target, deprecatedUseScript, signal)).stdout,
    hasRunInit: async (target, signal) =>
      (await read(target, `grep -qsx 'kind: InitConfiguration' ${kubeadmConfigPath}`, signal)).exitCode === 0,
    changeSettings: (target, change, options) => changeFiles(target, change, { name: 'settings', script: settingsScript(change) }, options),
    readKeyMark: async (target, signal) => (await read(target, readKeyMarkScript, signal)).stdout.trim(),
    changeKeys: (target, change, options) => changeFiles(target, change, { name: 'keys', script: keyScript(change) }, options),
    async kubeletProblem(target, signal) {
      return readKubeletProblem((await read(target, kubeletProblemScript, signal)).stdout);
    },
    async certificatesExpireAt(target, owner, signal) {
      const { stdout, stderr } = await read(target, printCertificatesScripts[owner], signal);
      const certificates = stdout.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g);
      if (certificates === null) throw new CertificateUnreadableError(target.machine, stderr.trim());
      return Math.min(...certificates.map(certificateExpiry));
    },
    async renewCertificates(target, { step, generation, ...renewal }, options) {
      const [operation, script] = [`renew-${renewal.part}-${step}`, renewalScript(renewal)];
      const limits = kubeadmLimits(longestWaitSeconds(renewal.desired, renewal.machine));
      return runner.runDurable(target, { operation, generation, script, ...limits }, options);
    },
    async reset(target, { step, generation }, options) {
      const command = { operation: `kubeadm-reset-${step}`, generation, script: resetScript(), ...kubeadmLimits() };
      return runner.runDurable(target, { ...command, undoes: Object.values(operations) }, options);
    },
  };
}

/**
 * Returns the bootstrap files that a Machine still needs. Omits write-once files if `written`, the hash that an earlier attempt left on the
 * Machine, shows that they are there already.
 */
function stillToWrite(files: readonly RemoteFile[], written: string): readonly RemoteFile[] {
  const once = files.filter((file) => file.once === true);
  if (once.length === 0) return files;
  const hash = createHash('sha256');
  for (const { path, mode, owner = '', append = false, content } of once) {
    hash.update(JSON.stringify([path, mode, owner, append, content.length])).update(content);
  }
  const note = hash.digest('hex');
  return note === written
    ? files.filter((file) => file.once !== true)
    : [...files, { path: writtenFilesPath, content: note, mode: '0600' }];
}

/** True if two fencing tokens come from the same run of a workflow step. Attempts within one run share a command's result. */
function isSameTry(a: number, b: number): boolean {
  return Math.floor(a / 1000) === Math.floor(b / 1000);
}
