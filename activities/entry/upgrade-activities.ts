import { setTimeout as sleep } from 'node:timers/promises';
import { defined } from '../../api/defined.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { guardApiServer } from '../../domain/kubeadm/api-server-safeguards.ts';
import { authenticationFile } from '../../domain/kubeadm/authentication-config.ts';
import { dnsPatch } from '../../domain/kubeadm/dns-patch.ts';
import { addonsConfigPath, uploadConfigPath, uploadKubeconfigPath } from '../../domain/kubeadm/paths.ts';
import { renderAddonsConfig, renderUploadConfig } from '../../domain/kubeadm/render-upgrade.ts';
import { longestWaitSeconds } from '../../domain/kubeadm/time-limits.ts';
import {
  addonsRolledOut,
  nodeOptions,
  upgradePartNames,
  type UpgradePart,
  type UpgradeRequest,
} from '../../domain/kubeadm/upgrade-scripts.ts';
import { clusterEndpoint } from '../../domain/network/reach.ts';
import type { ObservedComponent } from '../../domain/holds/facts.ts';
import type { ObservedNode } from '../../domain/state/observation.ts';
import type { MachineTask, ClusterScope } from '../seams/cluster-scope.ts';
import type { BootstrapDataSources } from '../kubeadm/bootstrap-data.ts';
import { KubeadmFailedError } from '../kubeadm/errors.ts';
import { removeStaticPodsOfLostNodes } from '../kubernetes/lost-static-pods.ts';
import { waitForAddons } from '../kubernetes/wait-for-addons.ts';
import { apiAccess } from '../kubernetes/api-access.ts';
import { cancellationSignal, reportProgress, attemptGeneration, type CommandTask, reportOutput } from '../runtime/progress.ts';
import type { Services } from '../services/services.ts';
import { sshTarget } from '../ssh/ssh-target.ts';
import { onHostQueue } from '../runtime/placement.ts';

type UpgradeTask = (MachineTask & CommandTask) & {
  readonly desired: DesiredCluster;
  /** Kubernetes version to upgrade to. */
  readonly version: string;
  /** Identifies the workflow step, so that retries within one step do not run the upgrade command again. */
  readonly step: number;
};

const credentialHours = 0.25;
/** Time for an upgraded Node to become Ready. Shorter than the activity's timeout, so that the user learns why the Node is not Ready. */
const readyWithinMs = 4 * 60_000;
const pollMs = 500;

type Seen = { readonly nodes: readonly ObservedNode[]; readonly components: readonly ObservedComponent[] };

/** Describes what an upgraded Machine still lacks: the new kubelet, a Ready Node or a healthy static Pod. Undefined if it has all three. */
function missingAfterUpgrade({ name, version }: { readonly name: string; readonly version: string }, seen: Seen): string | undefined {
  const node = seen.nodes.find((each) => each.name === name);
  if (node?.kubeletVersion !== version) return `a kubelet of ${version} to report`;
  if (node.ready !== 'True') return `its Node to be Ready (${node.reason}: ${node.message})`;
  const unhealthy = seen.components.find(({ machine, healthy }) => machine === name && !healthy);
  return unhealthy === undefined ? undefined : `${unhealthy.type} (${unhealthy.message})`;
}

/** Activities that run kubeadm on one Machine to change the version or configuration of the cluster or of that Machine. */
export function createUpgradeActivities(deps: BootstrapDataSources & Pick<Services, 'workload' | 'maintenance'>) {
  const { bootstrapper, credentials, workload, maintenance } = deps;

  const write = (task: MachineTask, path: string, content: string): Promise<void> =>
    bootstrapper.writeFile(sshTarget(task), { path, content, mode: '0600' }, cancellationSignal());

  const run = async (
    task: UpgradeTask,
    part: UpgradePart,
    options: Pick<UpgradeRequest, 'addon' | 'node' | 'controlPlane'> = {},
  ): Promise<void> => {
    const { machine, version, step, desired } = task;
    const phase = upgradePartNames[part];
    const { verbosity } = desired.controlPlane.bootstrap;
    const waitSeconds = longestWaitSeconds(desired, machine);
    reportProgress({ phase });
    const result = await bootstrapper.runUpgrade(
      sshTarget(task),
      { part, version, step, generation: attemptGeneration(task), ...defined({ verbosity, waitSeconds }), ...options },
      { signal: cancellationSignal(), onOutput: reportOutput(phase) },
    );
    if (result.exitCode === 0) return;
    throw new KubeadmFailedError({ machine: machine.name, command: phase, result });
  };

  return onHostQueue({
    /**
     * Uploads the configuration that Machines of this version read when they join. `node` names an existing Node.
     * @throws KubeadmFailedError
     */
    async uploadConfig(task: UpgradeTask & { readonly node: string }): Promise<void> {
      const { cluster, allocation, machine, desired, version, node } = task;
      const etcdImageTag = deps.etcdImageTag(version);
      const config = renderUploadConfig({ desired, allocation, machine, node, version, ...defined({ etcdImageTag }) });
      const server = `https://${clusterEndpoint(allocation, desired.network.apiServerPort)}`;
      const kubeconfig = await credentials.adminKubeconfig(cluster.uid, { server, clusterName: 'kubernetes', ttlHours: credentialHours });
      await write(task, uploadConfigPath, config);
      await write(task, uploadKubeconfigPath, kubeconfig);
      await run(task, 'upload-config');
    },

    /**
     * Upgrades CoreDNS and kube-proxy, and keeps users' changes to the Corefile. First deletes leftover static Pods of removed Machines,
     * because kubeadm skips add-ons while it sees control-plane Pods of another version. Like Cluster API, skips an add-on that the cluster
     * lacks, because the user may have replaced it.
     * @throws KubeadmFailedError
     */
    async upgradeAddons(task: UpgradeTask): Promise<void> {
      const { desired, version } = task;
      const signal = cancellationSignal();
      const rollouts = await workload.listAddonRollouts(apiAccess(task), signal);
      const [addon, ...others] = rollouts.map(({ name }) => name).filter((name) => name === 'coredns' || name === 'kube-proxy');
      if (addon === undefined) return;
      reportProgress({ phase: upgradePartNames.addons, waitingFor: 'static Pods of Machines that are gone to be removed' });
      await removeStaticPodsOfLostNodes({ workload, maintenance, access: apiAccess(task), signal });
      await write(task, dnsPatch.path, dnsPatch.content);
      await write(task, addonsConfigPath, renderAddonsConfig({ desired, version }));
      await run(task, 'addons', others.length === 0 ? { addon } : {});
    },

    /**
     * Runs a Machine's in-place upgrade or its preflight checks. The new software must already be on the Machine.
     * @throws KubeadmFailedError
     */
    async upgradeNode(task: UpgradeTask & { readonly part: 'node-preflight' | 'node' }): Promise<void> {
      // `kubeadm upgrade` gives the API server today's arguments, which may name a policy file that an older Slipway did not write.
      const { part, machine, desired } = task;
      const files = [...guardApiServer(desired.controlPlane).files, authenticationFile(desired.oidc, machine.version)];
      for (const { path, content } of part === 'node' && machine.role !== 'worker' ? files : []) await write(task, path, content);
      await run(task, part, {
        node: nodeOptions(desired, machine),
        ...(machine.role !== 'worker' && { controlPlane: { desired, machine } }),
      });
    },

    /**
     * Waits until the Machine's Node is Ready with a kubelet of this version, and its static Pods are healthy. `missing`
     * says what did not happen in time. Errors of the API server are ignored, because the Machine may run it.
     */
    async waitForUpgrade(task: MachineTask & { readonly version: string }): Promise<{ readonly missing?: string }> {
      const signal = cancellationSignal();
      const deadline = performance.now() + readyWithinMs;
      for (;;) {
        const limited = AbortSignal.any([signal, AbortSignal.timeout(10_000)]);
        const missing = await Promise.all([
          workload.listNodes(apiAccess(task), limited),
          workload.listComponents(apiAccess(task), limited),
        ]).then(
          ([nodes, components]) => missingAfterUpgrade({ name: task.machine.name, version: task.version }, { nodes, components }),
          () => 'the API server to answer',
        );
        if (missing === undefined || performance.now() > deadline) return defined({ missing });
        reportProgress({ phase: 'Node ready', waitingFor: missing });
        await sleep(pollMs, undefined, { signal });
      }
    },

    /**
     * Waits until the Pods of the add-ons are replaced. kubeadm returns before that.
     * @throws AddonsNotReadyError
     */
    async waitForAddons(scope: ClusterScope): Promise<void> {
      await waitForAddons({
        workload,
        maintenance,
        cluster: scope.cluster.name,
        access: apiAccess(scope),
        signal: cancellationSignal(),
        onProgress: (waitingFor) => reportProgress({ phase: addonsRolledOut, waitingFor }),
      });
    },
  });
}
