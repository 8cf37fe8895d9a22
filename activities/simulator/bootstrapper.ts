import { z } from 'zod';
import { defined } from '../../api/defined.ts';
import type { RequestOf } from '../../simulator/protocol.ts';
import { encryptionConfigPath } from '../../domain/kubeadm/paths.ts';
import { renderProblemDetector } from '../../domain/node/problem-detector.ts';
import type { BootstrapOptions, Bootstrapper } from '../seams/bootstrapper.ts';
import type { CommandResult, SshTarget } from '../seams/command-runner.ts';
import type { SimulatorClient } from './client.ts';
import { SimulatedRefusalError } from './errors.ts';

const ended = z.object({ exitCode: z.number(), output: z.string() });
const updates = z.object({ packages: z.array(z.string()), needsReboot: z.boolean() });

/** Runs kubeadm in the simulator. Sends only the paths of files, so that no secret leaves the worker. */
export function createSimulatedBootstrapper(client: SimulatorClient): Bootstrapper {
  const run = async (
    target: SshTarget,
    command: Pick<RequestOf<'runCommand'>, 'operation' | 'stage' | 'generation' | 'version' | 'backup'>,
    { signal, onOutput }: BootstrapOptions,
  ): Promise<CommandResult> => {
    const request = (waitMs: number) => ({ ...at(target), ...command, waitMs });
    const { exitCode, output } = await client.waitFor('runCommand', request, { signal, done: ended, onProgress: onOutput });
    return { exitCode, stdout: exitCode === 0 ? output : '', stderr: exitCode === 0 ? '' : output };
  };
  return {
    async writeBootstrapData(target, { role, files }, signal) {
      await client.call('writeFiles', { ...at(target), role, paths: files.map(({ path }) => path) }, { signal, answer: z.null() });
    },
    async writeFile(target, { path }, signal) {
      await client.call('writeFiles', { ...at(target), paths: [path] }, { signal, answer: z.null() });
    },
    readSize: async () => undefined,
    async loadEncryption(target, _request, signal) {
      await client.call('writeFiles', { ...at(target), paths: [encryptionConfigPath] }, { signal, answer: z.null() });
    },
    async stopApiServer(target, signal) {
      await client.call('stopApiServer', at(target), { signal, answer: z.null() });
      return { exitCode: 0, stdout: '', stderr: '' };
    },
    async stopControlPlane(target, signal) {
      await client.call('stopControlPlane', at(target), { signal, answer: z.null() });
      return { exitCode: 0, stdout: '', stderr: '' };
    },
    async restartServices(target, _generation, signal) {
      try {
        await client.call('restartServices', at(target), { signal, answer: z.null() });
        return { exitCode: 0, stdout: '', stderr: '' };
      } catch (error) {
        // A service that does not start is reported by the exit code, as systemctl does.
        if (!(error instanceof SimulatedRefusalError) || error.name !== 'InjectedFaultError') throw error;
        return { exitCode: 1, stdout: '', stderr: error.message };
      }
    },
    async configureDetector(target, detector, { signal }) {
      const setup = detector === undefined ? undefined : renderProblemDetector(detector, { name: target.machine, hasOwnKernel: false });
      await client.call('writeFiles', { ...at(target), paths: (setup?.files ?? []).map(({ path }) => path) }, { signal, answer: z.null() });
      return [];
    },
    findUpdates: (target, signal) => client.call('findUpdates', at(target), { signal, answer: updates }),
    installUpdates: (target, _command, { signal }) => client.call('installUpdates', at(target), { signal, answer: updates }),
    journal: async () => [],
    hasBegun: async (target, { stage, generation }, signal) =>
      client.call('hasBegun', { ...at(target), operation: `kubeadm-${stage}`, generation }, { signal, answer: z.boolean() }),
    run: async (target, { stage, generation, backup }, options) =>
      run(target, { operation: `kubeadm-${stage}`, stage, generation, ...defined({ backup }) }, options),
    runUpgrade: async (target, { part, version, step, generation }, options) =>
      run(target, { operation: `kubeadm-${part}-${step}`, stage: part, generation, version }, options),
    // Simulated kubelets have no problems.
    kubeletProblem: async () => undefined,
    async certificatesExpireAt(target, signal) {
      const { validForMs } = await client.call('readCertificates', at(target), { signal, answer: z.object({ validForMs: z.number() }) });
      // The lifetime of certificates is not scaled with simulated time, because users configure it in days.
      return Date.now() + validForMs;
    },
    reset: async (target, { step, generation }, options) =>
      run(target, { operation: `kubeadm-reset-${step}`, stage: 'reset', generation }, options),
  };
}

function at(target: SshTarget) {
  return { cluster: target.clusterUid, machine: target.machine };
}
