import { setTimeout as sleep } from 'node:timers/promises';
import type { DeliveredObject } from '../../api/delivered-objects.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import type { SecretValue } from '../../api/secrets/secret-value.ts';
import { releaseKey, type HelmRelease } from '../../api/helm-release.ts';
import { abilitiesOf } from '../../api/provider-abilities.ts';
import { describeUnavailable } from '../../domain/addons/judge-workload.ts';
import { workloadsOf, type WorkloadReference } from '../../domain/addons/workloads.ts';
import { timeoutOf } from '../../domain/helm/decide-helm.ts';
import { valuesData } from '../../domain/helm/template-data.ts';
import type { InstalledRelease } from '../../domain/state/installed-release.ts';
import {
  chartFile,
  readManifest,
  readReleaseObjects,
  releaseArguments,
  takeReleaseBack,
  upgradeRelease,
  valuesFile,
  type HelmOnCluster,
} from './change-release.ts';
import { hideValues } from './hide-values.ts';
import { renderTemplate } from './render-templates.ts';
import { HelmFailedError } from './run-helm.ts';
import { apiAccess } from '../kubernetes/api-access.ts';
import type { createApiClients } from '../kubernetes/api-client.ts';
import { waitForWorkloads } from '../kubernetes/wait-for-workloads.ts';
import { cancellationSignal, reportProgress } from '../runtime/progress.ts';
import type { ClusterScope } from '../seams/cluster-scope.ts';
import type { Services } from '../runtime/services.ts';

/** helm has waited in vain, or would. Another attempt would only wait as long again. */
export class HelmGaveUpError extends Error {
  override readonly name = 'HelmGaveUpError';
}

type Task = ClusterScope & { readonly desired: DesiredCluster };
type Install = Task & { readonly release: HelmRelease };
type Files = Readonly<Record<string, string | Uint8Array>>;
type Installed = { readonly did: string; readonly workloads: readonly WorkloadReference[]; readonly warnings: readonly string[] };

/** Lifetime of helm's kubeconfig. It is as long as the activity's timeout. */
const ttlHours = 6;
/** Milliseconds after which Slipway looks at the workloads while helm itself waits for them. */
const lookAfterMs = 3000;

/** Activities that install and uninstall Helm releases with the real helm, from the charts in the store. */
export function createHelmActivities(deps: Services & { readonly apiClients: ReturnType<typeof createApiClients> }) {
  const { withHelm, workload, secrets, credentials, now } = deps;

  const reveal = async (value: SecretValue | undefined): Promise<string> => {
    if (value === undefined) return '';
    if ('ref' in value) return secrets.resolveSecret(value.ref);
    throw new Error('a HelmChartProxy was not stored when its manifest was accepted');
  };

  const onCluster = async <T>(task: Task, files: Files, work: (helm: HelmOnCluster) => Promise<T>): Promise<T> => {
    const access = apiAccess(task);
    const clients = await deps.apiClients(access);
    const reach = { server: access.server, proxyUrl: clients.config.getCurrentCluster()?.proxyUrl };
    const kubeconfig = await credentials.adminKubeconfig(access.clusterUid, { ...reach, clusterName: 'slipway', ttlHours });
    return withHelm({ ...files, kubeconfig }, ({ run }) => work({ run, clients }));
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
            workloads: workloadsOf(await readReleaseObjects(helm, release, signal), release.namespace),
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
  const upgrade = async (task: Install, values: string, helm: HelmOnCluster): Promise<Installed> => {
    const { release } = task;
    const { wait, waitForJobs, atomic } = release.options;
    const over = new AbortController();
    const signal = AbortSignal.any([cancellationSignal(), over.signal]);
    const giveUp = (left: readonly string[]) =>
      over.abort(new HelmGaveUpError(`Helm release ${releaseKey(release)} cannot become available: ${left.join('\n')}`));
    const watching = (wait ?? waitForJobs ?? atomic) && findHopeless(task, helm, signal).then(giveUp, () => undefined);
    try {
      const { objects, ...done } = await upgradeRelease(helm, { release, values }, signal);
      return { ...done, workloads: workloadsOf(objects, release.namespace) };
    } finally {
      over.abort();
      await watching;
    }
  };

  /** A simulated cluster has no API for helm, so it gets the objects that helm renders. */
  const simulate = async (task: Install, files: Files): Promise<Installed> => {
    const { release, desired } = task;
    const args = [
      'template',
      ...releaseArguments(release),
      chartFile,
      `--values=${valuesFile}`,
      '--no-hooks',
      `--kube-version=${desired.controlPlane.version}`,
    ];
    const { stdout } = await withHelm(files, ({ run }) => run(args, cancellationSignal()));
    const objects = readManifest(stdout).map((object) => ({ ...object, metadata: { namespace: release.namespace, ...object.metadata } }));
    await workload.apply(apiAccess(task), objects, cancellationSignal());
    return {
      did: `rendered chart ${release.chartName} ${release.fetched?.version}`,
      workloads: workloadsOf(objects, release.namespace),
      warnings: [],
    };
  };

  return {
    /** @throws HelmFailedError with helm's words, but without the release's values; HelmGaveUpError */
    async installRelease(task: Install): Promise<Installed> {
      const { release, desired, allocation } = task;
      const [signal, startedAt] = [cancellationSignal(), now()];
      const endpoint = { host: allocation.loadBalancerAddress, port: allocation.loadBalancerPort ?? desired.network.apiServerPort };
      const values = await renderTemplate(withHelm, await reveal(release.valuesTemplate), valuesData(desired, endpoint), signal);
      const files = { [chartFile]: Buffer.from(await reveal(release.fetched?.archive), 'base64'), [valuesFile]: values };
      await workload.apply(apiAccess(task), labelledNamespace(desired, release), signal);
      const hide = hideValues(values);
      try {
        const installed = await (hasApi(task) ? onCluster(task, files, (helm) => upgrade(task, values, helm)) : simulate(task, files));
        return { ...installed, warnings: installed.warnings.map(hide) };
      } catch (error) {
        if (!(error instanceof HelmFailedError)) throw error;
        const message = `Helm release ${releaseKey(release)}: helm said: ${hide(error.message).slice(-3000)}`;
        throw now() - startedAt < timeoutOf(release.options) ? new HelmFailedError(message) : new HelmGaveUpError(message);
      }
    },

    /** @throws HelmFailedError */
    async uninstallRelease(task: Task & { readonly installed: InstalledRelease }): Promise<{ readonly did: string }> {
      if (!hasApi(task)) return { did: 'its objects stay, because the simulator deletes none' };
      return { did: await onCluster(task, {}, (helm) => takeReleaseBack(helm, task.installed, cancellationSignal())) };
    },
  };
}

function hasApi({ desired }: Task): boolean {
  return abilitiesOf(desired.controlPlane.infrastructure).hasApi;
}

/** Returns the release's Namespace with the labels that all releases in it ask for, because an apply removes those that it leaves out. */
function labelledNamespace({ helmReleases = [] }: DesiredCluster, { namespace: name }: HelmRelease): readonly DeliveredObject[] {
  const labels = helmReleases.flatMap(({ namespace, namespaceLabels = {} }) => (namespace === name ? Object.entries(namespaceLabels) : []));
  return labels.length === 0 ? [] : [{ apiVersion: 'v1', kind: 'Namespace', metadata: { name, labels: Object.fromEntries(labels) } }];
}
