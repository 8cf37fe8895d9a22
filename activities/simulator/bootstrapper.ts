import { defined } from '../../api/defined.ts';
import type { RequestOf } from '../../simulator/protocol.ts';
import { authenticationConfigPath, encryptionConfigPath } from '../../domain/kubeadm/paths.ts';
import { renderProblemDetector } from '../../domain/node/problem-detector.ts';
import type { BootstrapOptions, Bootstrapper } from '../seams/bootstrapper.ts';
import type { CommandResult, SshTarget } from '../seams/command-runner.ts';
import { at, longPoll, type SimulatorClient } from './client.ts';
import { SimulatedRefusalError } from './errors.ts';
import { keysIn } from './trusted-keys.ts';
import { restartedFor } from '../../domain/rollout/template-parts.ts';
import { restoredExitCode } from '../../domain/kubeadm/settings-script.ts';
import { restartedForKeys } from '../../domain/kubeadm/key-scripts.ts';

const succeeded: CommandResult = { exitCode: 0, stdout: '', stderr: '' };

/** Runs kubeadm in the simulator. Sends only the paths of files and the fingerprints of keys, so that no secret leaves the worker. */
export function createSimulatedBootstrapper({ send }: SimulatorClient): Bootstrapper {
  const run = async (
    target: SshTarget,
    command: Pick<RequestOf<'runCommand'>, 'operation' | 'stage' | 'generation' | 'version' | 'backup' | 'isClone'>,
    { signal, onOutput }: BootstrapOptions,
  ): Promise<CommandResult> => {
    const { exitCode, output } = await longPoll((waitMs) => send('runCommand', { ...at(target), ...command, waitMs }, signal), onOutput);
    return { exitCode, stdout: exitCode === 0 ? output : '', stderr: exitCode === 0 ? '' : output };
  };
  /** Turns an injected fault into the exit code with which the real script reports a service that does not start. */
  const restartServices = async (target: SshTarget, exitCode: number, signal: AbortSignal): Promise<CommandResult> => {
    try {
      await send('restartServices', at(target), signal);
      return succeeded;
    } catch (error) {
      if (!(error instanceof SimulatedRefusalError) || error.name !== 'InjectedFaultError') throw error;
      return { exitCode, stdout: '', stderr: error.message };
    }
  };
  return {
    async writeBootstrapData(target, { role, files }, signal) {
      await send('writeFiles', { ...at(target), role, paths: files.map(({ path }) => path), ...keysIn(files) }, signal);
    },
    async writeFile(target, { path }, signal) {
      await send('writeFiles', { ...at(target), paths: [path] }, signal);
    },
    readSize: async () => undefined,
    readEncryption: async () => undefined,
    async loadEncryption(target, { config }, signal) {
      const keys = keysIn([{ path: encryptionConfigPath, content: config }]);
      await send('writeFiles', { ...at(target), paths: [encryptionConfigPath], ...keys }, signal);
    },
    async stopApiServer(target, signal) {
      await send('stopApiServer', at(target), signal);
      return succeeded;
    },
    async stopControlPlane(target, signal) {
      await send('stopControlPlane', at(target), signal);
      return succeeded;
    },
    resetForReuse: (target, { step, generation, version }, options) =>
      run(target, { operation: `reuse-${step}`, stage: 'reset', generation, version }, options),
    // A simulated reset sets nothing aside.
    removeFormerData: async () => succeeded,
    restartServices: (target, _generation, signal) => restartServices(target, 1, signal),
    // A simulated Machine keeps no settings of initConfiguration.
    readDeprecatedUse: async () => '',
    hasRunInit: async () => false,
    async changeSettings(target, { written, changed }, { signal }) {
      await send('writeFiles', { ...at(target), paths: [...written] }, signal);
      return restartedFor(changed).length === 0 ? succeeded : restartServices(target, restoredExitCode, signal);
    },
    readKeyMark: async () => '',
    async changeKeys(target, change, { signal }) {
      // A Machine whose services do not start keeps its former keys.
      const result = restartedForKeys(change).length === 0 ? succeeded : await restartServices(target, restoredExitCode, signal);
      if (result.exitCode === 0) await send('writeFiles', { ...at(target), paths: [...change.written], ...keysIn(change.staged) }, signal);
      return result;
    },
    async configureDetector(target, detector, { signal }) {
      const setup = detector === undefined ? undefined : renderProblemDetector(detector, { name: target.machine, hasOwnKernel: false });
      await send('writeFiles', { ...at(target), paths: (setup?.files ?? []).map(({ path }) => path) }, signal);
      return [];
    },
    async configureEgress(target, setup, signal) {
      await send('writeFiles', { ...at(target), paths: (setup?.files ?? []).map(({ path }) => path) }, signal);
    },
    async configureLogin(target, _setup, signal) {
      await send('writeFiles', { ...at(target), paths: [authenticationConfigPath] }, signal);
      return undefined;
    },
    findUpdates: (target, signal) => send('findUpdates', at(target), signal),
    installUpdates: (target, _command, { signal }) => send('installUpdates', at(target), signal),
    journal: async () => [],
    hasBegun: async (target, { stage, generation }, signal) =>
      send('hasBegun', { ...at(target), operation: `kubeadm-${stage}`, generation }, signal),
    run: async (target, { stage, generation, restore }, options) =>
      run(
        target,
        { operation: `kubeadm-${stage}`, stage, generation, ...defined({ backup: restore?.backup.id, isClone: restore?.isClone }) },
        options,
      ),
    runUpgrade: async (target, { part, version, step, generation }, options) =>
      run(target, { operation: `kubeadm-${part}-${step}`, stage: part, generation, version }, options),
    // Simulated kubelets have no problems.
    kubeletProblem: async () => undefined,
    async renewCertificates(target, { part }, { signal }) {
      await send(part === 'etcd' ? 'readCertificates' : 'renewCertificates', at(target), signal);
      return succeeded;
    },
    async certificatesExpireAt(target, owner, signal) {
      // Simulated kubelets have no certificates that could expire.
      if (owner === 'kubelet') return Number.POSITIVE_INFINITY;
      const { validForMs } = await send('readCertificates', at(target), signal);
      // The lifetime of certificates is not scaled with simulated time, because users configure it in days.
      return Date.now() + validForMs;
    },
    reset: async (target, { step, generation }, options) =>
      run(target, { operation: `kubeadm-reset-${step}`, stage: 'reset', generation }, options),
  };
}
