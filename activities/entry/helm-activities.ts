import { setTimeout as sleep } from 'node:timers/promises';
import type { DeliveredObject } from '../../api/delivered-objects.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { releaseKey, type HelmRelease } from '../../api/helm-release.ts';
import { abilitiesOf } from '../../api/provider-abilities.ts';
import { describeUnavailable } from '../../domain/addons/judge-workload.ts';
import { workloadsOf, type WorkloadReference } from '../../domain/addons/workloads.ts';
import { timeoutOf } from '../../domain/helm/decide-helm.ts';
import type { InstalledRelease } from '../../domain/state/installed-release.ts';
import {
  chartFile,
  HelmGaveUpError,
  readReleaseObjects,
  takeReleaseBack,
  upgradeRelease,
  valuesFile,
  type Changed,
  type HelmOnCluster,
} from '../helm/change-release.ts';
import { hideValues } from '../helm/hide-values.ts';
import { renderValues } from '../helm/render-values.ts';
import { HelmFailedError } from '../helm/run-helm.ts';
import { simulateUninstall, simulateUpgrade } from '../helm/simulate-release.ts';
import { revealSecret } from '../store/reveal-secret.ts';
import { apiAccess } from '../kubernetes/api-access.ts';
import type { createApiClients } from '../kubernetes/api-client.ts';
import { waitForWorkloads } from '../kubernetes/wait-for-workloads.ts';
import { cancellationSignal, reportProgress } from '../runtime/progress.ts';
import type { ClusterScope } from '../seams/cluster-scope.ts';
import type { Services } from '../services/services.ts';
import { onHostQueue } from '../runtime/placement.ts';

type Task = ClusterScope & { readonly desired: DesiredCluster; readonly mayLose?: readonly string[] };
type Install = Task & { readonly release: HelmRelease };
type Files = Readonly<Record<string, string | Uint8Array>>;
type Installed = Changed & { readonly workloads: readonly WorkloadReference[] };

/** Lifetime of helm's kubeconfig. It is as long as the activity's timeout. */
const ttlHours = 6;
/** Milliseconds after which Slipway looks at the workloads while helm itself waits for them. */
const lookAfterMs = 3000;

/** Activities that install and uninstall Helm releases with the real helm, from the charts in the store. */
export function createHelmActivities(deps: Services & { readonly apiClients: ReturnType<typeof createApiClients> }) {
  const { withHelm, workload, credentials, now } = deps;

  const targetOf = (task: Task, release: InstalledRelease) => ({
    withHelm,
    workload,
    release,
    access: apiAccess(task),
    mayLose: task.mayLose ?? [],
    signal: cancellationSignal(),
  });

  const onCluster = async <T>(
    task: Task,
    release: InstalledRelease,
    files: Files,
    work: (helm: HelmOnCluster) => Promise<T>,
  ): Promise<T> => {
    const access = apiAccess(task);
    const clients = await deps.apiClients(access);
    const reach = { server: access.server, proxyUrl: clients.config.getCurrentCluster()?.proxyUrl };
    const kubeconfig = await credentials.adminKubeconfig(access.clusterUid, { ...reach, clusterName: 'slipway', ttlHours });
    return withHelm({ ...files, kubeconfig }, ({ run }) => work({ ...targetOf(task, release), run, clients }));
  };

  /** Returns once a workload of the revision that helm is waiting for has no hope of becoming available. Reports each wait meanwhile. */
  const findHopeless = async (task: Install, helm: HelmOnCluster, signal: AbortSignal): Promise<readonly string[]> => {
    const { release } = task;
    for (;;) {
      await sleep(lookAfterMs, undefined, { signal });
      const look = async () =>
        waitForWorkloads(
          { workload, access: apiAccess(task), signal },
          {
            workloads: workloadsOf(await readReleaseObjects(helm, signal), release.namespace),
            deadline: Infinity,
            giveUpOn: 'any',
            now,
            onProgress: (progress) => reportProgress({ phase: 'helm', ...progress }),
          },
        );
      // The revision may not exist yet. helm itself reports a lasting error of the API server.
      const left = await look().catch(() => []);
      if (left.length > 0) return describeUnavailable(left);
    }
  };

  /** Runs helm. If it waits for the workloads itself, stops it as soon as that is hopeless, because it would say nothing until its timeout. */
  const watch = async <T>(task: Install, helm: HelmOnCluster, upgrade: (signal: AbortSignal) => Promise<T>): Promise<T> => {
    const { release } = task;
    const { wait, waitForJobs, atomic } = release.options;
    const over = new AbortController();
    const signal = AbortSignal.any([cancellationSignal(), over.signal]);
    const giveUp = (left: readonly string[]) =>
      over.abort(new HelmGaveUpError(`Helm release ${releaseKey(release)} cannot become available: ${left.join('\n')}`));
    const watching = (wait ?? waitForJobs ?? atomic) && findHopeless(task, helm, signal).then(giveUp, () => undefined);
    try {
      return await upgrade(signal);
    } finally {
      over.abort();
      await watching;
    }
  };

  return onHostQueue({
    /** @throws HelmFailedError with helm's words, but without the release's values; HelmGaveUpError */
    async installRelease(task: Install): Promise<Installed> {
      const { release, desired, allocation } = task;
      const [signal, startedAt] = [cancellationSignal(), now()];
      const endpoint = { host: allocation.loadBalancerAddress, port: allocation.loadBalancerPort ?? desired.network.apiServerPort };
      if (release.fetched === undefined) throw new Error('a chart was not stored when its manifest was accepted');
      const { values } = await renderValues(deps, task, { uid: task.cluster.uid, endpoint });
      const archive = Buffer.from(await revealSecret(deps, release.fetched.archive), 'base64');
      const chart = { release, archive, values, kubernetesVersion: desired.controlPlane.version };
      const files = { [chartFile]: archive, [valuesFile]: values };
      await workload.apply(apiAccess(task), labelledNamespace(desired, release), signal);
      try {
        const { objects, ...changed } = await (hasApi(task)
          ? onCluster(task, release, files, (helm) => upgradeRelease(helm, chart, (upgrade) => watch(task, helm, upgrade)))
          : simulateUpgrade(targetOf(task, release), chart));
        return { ...changed, workloads: workloadsOf(objects, release.namespace) };
      } catch (error) {
        if (!(error instanceof HelmFailedError)) throw error;
        const message = `Helm release ${releaseKey(release)}: helm said: ${hideValues(values)(error.message).slice(-3000)}`;
        throw now() - startedAt < timeoutOf(release.options) ? new HelmFailedError(message) : new HelmGaveUpError(message);
      }
    },

    /** @throws HelmFailedError */
    async uninstallRelease(task: Task & { readonly installed: InstalledRelease }): Promise<Changed> {
      return hasApi(task) ? onCluster(task, task.installed, {}, takeReleaseBack) : simulateUninstall(targetOf(task, task.installed));
    },
  });
}

function hasApi({ desired }: Task): boolean {
  return abilitiesOf(desired.controlPlane.infrastructure).hasApi;
}

/** Returns the release's Namespace with the labels that all releases in it ask for, because an apply removes those that it leaves out. */
function labelledNamespace({ helmReleases = [] }: DesiredCluster, { namespace: name }: HelmRelease): readonly DeliveredObject[] {
  const labels = helmReleases.flatMap(({ namespace, namespaceLabels = {} }) => (namespace === name ? Object.entries(namespaceLabels) : []));
  return labels.length === 0 ? [] : [{ apiVersion: 'v1', kind: 'Namespace', metadata: { name, labels: Object.fromEntries(labels) } }];
}
