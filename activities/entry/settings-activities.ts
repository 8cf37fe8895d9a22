import { defined } from '../../api/defined.ts';
import type { DesiredCluster, NodeRegistration } from '../../api/desired-cluster.ts';
import { scratchPki } from '../../domain/kubeadm/issue-certificates.ts';
import { dropInPath } from '../../domain/kubeadm/kubelet-drop-in.ts';
import { joinRegistrationOf } from '../../domain/kubeadm/node-registration.ts';
import { encryptionConfigPath } from '../../domain/kubeadm/paths.ts';
import { renderPhaseConfig } from '../../domain/kubeadm/render-config.ts';
import { restoredExitCode, settingsPaths } from '../../domain/kubeadm/settings-script.ts';
import { startupProbePatches } from '../../domain/kubeadm/static-pods.ts';
import { longestWaitSeconds } from '../../domain/kubeadm/time-limits.ts';
import { nodeOptions } from '../../domain/kubeadm/upgrade-scripts.ts';
import { type InPlacePart, goesWithManifest } from '../../domain/rollout/template-parts.ts';
import { findOwner } from '../../domain/state/owner.ts';
import type { RemoteFile } from '../seams/command-runner.ts';
import { safeguardFiles, type BootstrapDataSources } from '../kubeadm/bootstrap-data.ts';
import { revealPasswords, userFiles } from '../kubeadm/bootstrap-files.ts';
import { KubeadmFailedError, SettingsRestoredError } from '../kubeadm/errors.ts';
import { type CommandTask, attemptGeneration, cancellationSignal, reportOutput } from '../runtime/progress.ts';
import type { MachineTask } from '../seams/cluster-scope.ts';
import { createKnownSecretFilter } from '../store/known-secrets.ts';
import { sshTarget } from '../ssh/ssh-target.ts';
import { onHostQueue } from '../runtime/placement.ts';
import { requireHostOf } from '../hosts/host-of-machine.ts';
import type { HostDeps } from '../hosts/inventory.ts';
import { setUsers } from '../hosts/set-users.ts';

type SettingsTask = MachineTask & CommandTask & { readonly desired: DesiredCluster; readonly changed: readonly string[] };

export function createSettingsActivities(
  { bootstrapper, secrets }: Pick<BootstrapDataSources, 'bootstrapper' | 'secrets'>,
  hosts: HostDeps,
) {
  /** Returns only the files of the parts that change, because commands or a rotation of keys may have changed the others. */
  const changedFiles = async (task: SettingsTask & { readonly registration: NodeRegistration }): Promise<readonly RemoteFile[]> => {
    const { changed, registration } = task;
    const partOf: Readonly<Record<string, InPlacePart>> = {
      [dropInPath(registration)]: 'kubelet',
      [encryptionConfigPath]: 'secretsEncryption',
    };
    const ofUser = await userFiles({ ...task, resolve: (ref) => secrets.resolveSecret(ref) });
    const own = await safeguardFiles(task, { bootstrapper, secrets });
    return [
      ...ofUser.filter(({ path }) => changed.includes(path)),
      ...own.filter(({ path }) => changed.includes(partOf[path] ?? 'kube-apiserver')),
    ];
  };

  return onHostQueue({
    /**
     * Gives a running Machine the manifest's settings for the `changed` parts of its template.
     * @throws SettingsRestoredError; KubeadmFailedError if the Machine does not come back with its former settings either
     */
    async changeSettings(task: SettingsTask): Promise<void> {
      const { desired, machine, changed } = task;
      const [target, signal] = [sshTarget(task), cancellationSignal()];
      if (changed.includes('users')) {
        const users = findOwner(desired, machine)?.bootstrap.users ?? [];
        const { host } = await requireHostOf(hosts.inventory, task.cluster, machine.name);
        await setUsers(hosts, host, { users, passwords: await revealPasswords(users, (ref) => secrets.resolveSecret(ref)) }, signal);
      }
      const request = { ...task, ...commandOf(task, await bootstrapper.hasRunInit(target, signal)) };
      const files = await changedFiles(request);
      const written = files.map(({ path }) => path);
      const removed = [
        ...changed.filter(goesWithManifest),
        ...(changed.includes('kubelet') ? [dropInPath(request.registration)] : []),
      ].filter((path) => !written.includes(path));
      const forKubeadm = [
        { path: settingsPaths.config, content: renderPhaseConfig(request) },
        { path: settingsPaths.scratchConfig, content: renderPhaseConfig({ ...request, certificatesDir: scratchPki }) },
        ...(machine.role === 'worker' ? [] : startupProbePatches({}, longestWaitSeconds(desired, machine))),
      ];
      const staged = [
        ...forKubeadm.map((file) => ({ ...file, mode: '0600' })),
        ...files.map((file) => ({ ...file, path: `${settingsPaths.staged}${file.path}` })),
      ];
      const withoutSecrets = createKnownSecretFilter(await secrets.listInterned(task.cluster.uid));
      const { exitCode, stdout, stderr } = await bootstrapper.changeSettings(
        target,
        { desired, machine, changed, written, removed, staged, step: task.generation, generation: attemptGeneration(task) },
        { signal, onOutput: (line) => reportOutput('settings')(withoutSecrets(line)) },
      );
      if (exitCode === restoredExitCode) throw new SettingsRestoredError(machine.name, withoutSecrets(stderr));
      if (exitCode === 0) return;
      const result = { exitCode, stdout: withoutSecrets(stdout), stderr: withoutSecrets(stderr) };
      throw new KubeadmFailedError({ machine: machine.name, command: 'the change of settings', result });
    },
  });
}

/** Returns the settings of joinConfiguration. The Machine that ran `kubeadm init` also keeps those of initConfiguration. */
function commandOf({ desired, machine }: SettingsTask, hasRunInit: boolean) {
  const { initNodeRegistration } = desired.controlPlane;
  const join = joinRegistrationOf(findOwner(desired, machine) ?? desired.controlPlane);
  const kubeletExtraArgs = { ...(hasRunInit && initNodeRegistration.kubeletExtraArgs), ...join.kubeletExtraArgs };
  const patches = nodeOptions(desired, machine).patches[hasRunInit ? 'init' : 'join'];
  return { registration: { ...join, kubeletExtraArgs }, ...defined({ patches }) };
}
