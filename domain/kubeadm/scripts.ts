import type { Machine } from '../state/machine.ts';
import type { FixedPhase } from '../state/phase.ts';
import { initCommands } from './init-commands.ts';
import { skipAllBut, type JoinPhase } from './join-phases.ts';
import { tellLastWords } from './last-words.ts';
import { makePrivate } from './private-files.ts';
import { detachCloneScript } from './detach-clone.ts';
import { restoreDataScript, type Restore } from './restore-data.ts';
import { setWebhooksAsideScript } from './set-webhooks-aside.ts';
import { waitForStaticPods } from './static-pods.ts';
import { stopKubeVip } from './kube-vip.ts';
import type { KubeadmOptions } from './kubeadm-options.ts';
import { waitForApiServer } from './wait-for-api-server.ts';
import {
  beforeKubeadmPath,
  bootstrapCompletePath,
  bootstrapFolder,
  discoveryPath,
  kubeadmConfigPath,
  kubeadmDonePath,
  kubeletBootstrapPath,
  notBegunPath,
  postKubeadmPath,
  postKubeadmState,
  preKubeadmPath,
  usersPath,
  writtenFilesPath,
} from './paths.ts';
import { chooseSigner } from './key-scripts.ts';

export type BootstrapRole = 'init' | 'join-control-plane' | 'join-worker';

/**
 * A part of kubeadm's work that runs on a Machine as one command. `restore` is an init from a backup. A control plane joins in three
 * stages, so that joins can overlap: `prepare` runs at any time, `etcd` only adds the etcd member, and `serve` starts the API server.
 */
export type KubeadmStage = 'init' | 'restore' | 'join' | 'prepare' | 'etcd' | 'serve';

/** Display names of the bootstrap stages, for timings, the CLI's progress tree and errors. */
export const stageNames: Readonly<Record<KubeadmStage, FixedPhase>> = {
  init: 'kubeadm init',
  restore: 'kubeadm init from the backup',
  join: 'kubeadm join',
  prepare: 'kubeadm join: preparation',
  etcd: 'kubeadm join: etcd member',
  serve: 'kubeadm join: API server',
};

export type StageRequest = {
  readonly stage: KubeadmStage;
  readonly machine: Machine;
  readonly options: KubeadmOptions;
  /** For the stage `restore`. The backup's snapshot is on the Machine. */ readonly restore?: Restore;
};

/** Returns the script that runs on the Machine as a transient unit. It contains only file names, no secrets. */
export function kubeadmScript(request: StageRequest): string {
  return ['set -eu', ...tellLastWords, ...commands(request), ''].join('\n');
}

function commands({ stage, machine, options, restore }: StageRequest): readonly string[] {
  const verbosity = options.verbosity === undefined ? '' : ` -v=${options.verbosity}`;
  const join = `kubeadm join --config ${kubeadmConfigPath}${verbosity}`;
  // One `kubeadm join` can run several phases, because kubeadm stops at the first phase that fails and names it.
  const joinOnly = (...kept: readonly JoinPhase[]) =>
    `${join} --skip-phases=${skipAllBut(kept, { version: machine.version, alsoSkipped: options.skipPhases }).join(',')}`;
  const after = [...makePrivate(options.privatePaths), ...finish];
  switch (stage) {
    case 'init':
      return [...before, ...onceOnly(...initCommands(machine, options)), ...after];
    case 'restore':
      if (restore === undefined) throw new TypeError(`the restore on Machine ${machine.name} names no backup`);
      return [
        ...before,
        ...onceOnly(
          ...restoreDataScript(machine, restore),
          // A restore skips kubeadm's add-ons, because the etcd snapshot already contains them, including users' changes.
          ...initCommands(
            machine,
            { ...options, skipPhases: ['addon', ...options.skipPhases] },
            ' --ignore-preflight-errors=DirAvailable--var-lib-etcd',
            [
              setWebhooksAsideScript(machine, options),
              ...(restore.isClone ? [detachCloneScript(machine, options, restore.backup.id)] : []),
            ],
          ),
          // Uploads the configuration again, because kubeadm has recorded the skipped add-ons as disabled, and upgrades
          // would then ignore them.
          `kubeadm init phase upload-config kubeadm --config ${kubeadmConfigPath}${verbosity}`,
        ),
        ...after,
      ];
    case 'join':
      return [...before, ...onceOnly(join), ...after];
    case 'prepare':
      return [
        ...before,
        joinOnly(
          'preflight',
          'control-plane-prepare/download-certs',
          'control-plane-prepare/certs',
          'control-plane-prepare/kubeconfig',
          'kubelet-start',
        ),
      ];
    case 'etcd':
      // Skips check-etcd, because the cluster workflow has just checked that all voting members are healthy.
      return [useAdminConf, joinOnly('etcd-join', 'control-plane-join/etcd')];
    case 'serve':
      return [
        `if [ -f ${bootstrapCompletePath} ]; then rm -f ${kubeletBootstrapPath}; exit 0; fi`,
        useAdminConf,
        // Starts the API server only now that etcd runs. Without etcd it would exit, and the kubelet would restart it
        // only after ten seconds.
        joinOnly('control-plane-prepare/control-plane'),
        chooseSigner,
        waitForApiServer(machine, options, 'ready'),
        // Restarts the kubelet so that it connects at once. Its retries have backed off while the API server was not running.
        'systemctl restart kubelet',
        joinOnly('kubelet-wait-bootstrap', 'control-plane-join/mark-control-plane'),
        ...after,
        waitForStaticPods(machine),
      ];
  }
}

/** Folders that `kubeadm reset` empties, including files that kubeadm did not write. */
const resetFolders = 'etc/kubernetes var/lib/kubelet';

const before = [
  `install -d -m 0700 ${bootstrapFolder}`,
  `rm -f ${bootstrapCompletePath}`,
  `touch ${notBegunPath}`,
  `if [ -f ${usersPath} ]; then sh -eu ${usersPath}; fi`,
  `if [ -f ${preKubeadmPath} ]; then sh -eu ${preKubeadmPath}; fi`,
  // Archives the folders that `kubeadm reset` empties, so that resetScript can restore them. tar's status 1 only means that a file changed
  // while it was read.
  `if [ ! -e ${beforeKubeadmPath} ] && { [ -f ${preKubeadmPath} ] || [ -f ${writtenFilesPath} ]; }; then`,
  // Creates the folders to archive, because a new Machine may not have them yet.
  '  mkdir -p -m 0700 /var/lib/kubelet',
  '  mkdir -p /etc/kubernetes',
  `  tar --create --file=${beforeKubeadmPath}.new --directory=/ ${resetFolders} || [ $? -eq 1 ]`,
  `  mv -f ${beforeKubeadmPath}.new ${beforeKubeadmPath}`,
  'fi',
  `rm -f ${notBegunPath}`,
];

/** Wraps kubeadm's commands so that a retry skips them if they have succeeded and only a later command failed. */
function onceOnly(...kubeadm: readonly string[]): readonly string[] {
  return [`if [ ! -e ${kubeadmDonePath} ]; then`, ...kubeadm, `touch ${kubeadmDonePath}`, 'fi'];
}

const finish = [
  `if [ -f ${postKubeadmPath} ]; then sh -eu ${postKubeadmPath}; fi`,
  `rm -f ${discoveryPath} ${beforeKubeadmPath}`,
  `touch ${bootstrapCompletePath}`,
];

/** Command that replaces the kubeconfig for joining with admin.conf, because its client certificate expires after minutes. */
const useAdminConf = `install -m 0600 /etc/kubernetes/admin.conf ${discoveryPath}`;

/** Unit that configures the Pod network once flannel has a lease, and removes the lease when it stops. */
export const podNetworkUnit = 'slipway-pod-network.service';

/** Messages for when `kubeadm reset` is skipped, because a command from the manifest failed and not kubeadm itself. */
export const nothingUndone = {
  before: 'nothing of kubeadm is to be undone: a command of the manifest failed before it',
  after: 'nothing of kubeadm is to be undone: a command of the manifest failed after it',
} as const;

/**
 * Kills the containers that `kubeadm reset` has left, and waits for their end. It gives each Pod two seconds and then only warns, so on a slow
 * Machine the API server would keep its port.
 */
export const killContainers = `running() { ctr --namespace k8s.io tasks list | awk '$3 == "RUNNING" { print $1 }'; }
while tasks=$(running); [ -n "$tasks" ]; do
  for task in $tasks; do ctr --namespace k8s.io tasks kill --all --signal SIGKILL "$task" 2>/dev/null || true; done
  sleep 0.2
done`;

/**
 * Returns a script that undoes kubeadm's work and restores the files that existed before it. `kubeadm reset` must not
 * change etcd's member list, because only the cluster workflow does that.
 */
export function resetScript(): string {
  return [
    'set -eu',
    `if [ -e ${notBegunPath} ]; then echo '${nothingUndone.before}'; exit 0; fi`,
    `if [ -e ${kubeadmDonePath} ] && [ ! -e ${bootstrapCompletePath} ]; then echo '${nothingUndone.after}'; exit 0; fi`,
    // The kubelet would start kube-vip again.
    'systemctl stop kubelet || true',
    stopKubeVip,
    'kubeadm reset --force --skip-phases=remove-etcd-member',
    killContainers,
    'rm -rf /etc/kubernetes/manifests /etc/kubernetes/pki /var/lib/etcd/member',
    'rm -f /etc/kubernetes/*.conf',
    // Stops the Pod network, because the next Node may have another podCIDR.
    `if systemctl is-active --quiet ${podNetworkUnit}; then systemctl stop ${podNetworkUnit}; fi`,
    `rm -f ${kubeadmDonePath} ${postKubeadmState}`,
    `if [ -e ${beforeKubeadmPath} ]; then tar --extract --file=${beforeKubeadmPath} --directory=/; fi`,
    '',
  ].join('\n');
}
