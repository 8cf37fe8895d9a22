import { bringsNetwork, type DeliveredObject } from '../../api/delivered-objects.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { withoutEmpty } from '../../api/generate/without-empty.ts';
import { HELM_ANNOTATIONS, releaseKey, type HelmRelease } from '../../api/helm-release.ts';
import { abilitiesOf } from '../../api/provider-abilities.ts';
import { decideUninstall, findCurrent } from '../../domain/helm/decide-helm.ts';
import { describeNetworkLoss } from '../../domain/helm/keep-network.ts';
import { findRelease } from '../../domain/helm/plan-releases.ts';
import { isAlwaysKept, listDropped, type DataHolder } from '../../domain/helm/release-data.ts';
import type { ReleasePreview } from '../../domain/helm/release-preview.ts';
import { trialAssigned } from '../../domain/helm/template-data.ts';
import type { InstalledRelease } from '../../domain/state/installed-release.ts';
import { apiAccess } from '../kubernetes/api-access.ts';
import type { createApiClients } from '../kubernetes/api-client.ts';
import { dataPatienceMs, list, type Reading } from '../kubernetes/read-data.ts';
import { cancellationSignal } from '../runtime/progress.ts';
import type { Services } from '../services/services.ts';
import type { ClusterScope } from '../seams/cluster-scope.ts';
import { createObserver } from '../watch/observer.ts';
import { compareDefinitions } from '../helm/definitions.ts';
import { loadArchive } from '../helm/fetch-charts.ts';
import { examineObjects } from '../helm/find-data.ts';
import { readManifest } from '../helm/read-manifest.ts';
import { renderChart, reusesValues } from '../helm/render-chart.ts';
import { renderValues } from '../helm/render-values.ts';
import { listRevisions, readRecord } from '../helm/revisions.ts';
import { readSimulated } from '../helm/simulate-release.ts';
import { toCluster, withRoutes } from '../runtime/placement.ts';

type Request = {
  /** The specification with secrets that the worker can read: sealed, or in the store. */
  readonly desired: DesiredCluster;
  /** Keys of its releases that are to be installed or upgraded. */
  readonly coming: readonly string[];
  readonly leaving: readonly InstalledRelease[];
  /** Undefined: the cluster has no API server yet. */
  readonly scope?: ClusterScope;
  readonly fetchId?: string;
};

type Deps = Services & { readonly apiClients: ReturnType<typeof createApiClients> };

type Context = Request & {
  /** The releases of the stored specification. */
  readonly stored: readonly HelmRelease[] | undefined;
  readonly hasApi: boolean;
  /** Reads the cluster. Undefined: it is new, or does not answer. */
  readonly look: <T>(read: (reading: Reading) => Promise<T>) => Promise<T | undefined>;
};

/** `objection` says why the change must not begin. */
type Previewed = ReleasePreview & { readonly objection?: string };

const unread = "the cluster does not answer, so the plan lacks the release's CRDs and data. Its data stays, even with --allow-data-loss";

const lateNetwork = `it waits for Ready Nodes. If it is the Pod network, annotate its HelmChartProxy with ${HELM_ANNOTATIONS.network}: "true"`;

export function createPreviewActivities(deps: Deps) {
  const observe = createObserver({ now: deps.now, patienceMs: dataPatienceMs });
  const activities = {
    /** Renders the charts of a plan with their values, and compares them with the cluster. Changes nothing. */
    async previewReleases(request: Request): Promise<readonly Previewed[]> {
      const { desired, scope, coming, leaving } = request;
      let isAway = false;
      const context: Context = {
        ...request,
        stored: (await deps.records.findByName(desired.name))?.desired.helmReleases,
        hasApi: abilitiesOf(desired.controlPlane.infrastructure).hasApi,
        async look(read) {
          if (scope === undefined || isAway) return undefined;
          const seen = await observe((signal) => read({ workload: deps.workload, access: apiAccess(scope), signal }));
          isAway = !seen.known;
          return seen.known ? seen.value : undefined;
        },
      };
      const previews: Previewed[] = [];
      for (const release of leaving) previews.push(await previewUninstall(deps, context, release));
      for (const release of desired.helmReleases ?? []) {
        if (coming.includes(releaseKey(release))) previews.push(await previewUpgrade(deps, context, release));
      }
      return previews;
    },
  };
  return withRoutes(activities, {
    previewReleases: ({ scope }, router) => (scope === undefined ? router.runOn(undefined) : toCluster(scope, router)),
  });
}

async function previewUninstall(deps: Deps, { desired, stored, hasApi, look }: Context, release: InstalledRelease): Promise<Previewed> {
  const [key, completed] = [releaseKey(release), release.workloads !== undefined];
  const readDropped = async (reading: Reading) => {
    const revisions = await listRevisions(await deps.apiClients(reading.access), release, reading.signal);
    const decision = decideUninstall(revisions, { completed });
    if (decision.action === 'none') return [];
    const back = revisions.find(({ number }) => decision.action === 'rollback' && number === decision.to);
    return listDropped(
      await readManifest(readRecord(revisions.at(-1)).manifest),
      await readManifest(readRecord(back).manifest),
      release.namespace,
    );
  };
  const found = await look(async (reading) => {
    const dropped = hasApi ? await readDropped(reading) : ((await readSimulated(reading, release)) ?? []);
    const proxy = completed && desired.networkAddon === 'provided' ? findRelease(stored, key) : undefined;
    const objection = proxy && (await isOnlyNetwork(reading, dropped, release.namespace)) ? describeNetworkLoss(proxy) : undefined;
    return withoutEmpty({ objection, data: await findData(reading, dropped, release.namespace) });
  });
  return { release: key, ...(found ?? { warnings: [unread] }) };
}

/** Recognises a Pod network whose chart has neither a known name nor the annotation. */
async function isOnlyNetwork(reading: Reading, objects: readonly DeliveredObject[], namespace: string): Promise<boolean> {
  const networks = await list(reading, { apiVersion: 'apps/v1', kind: 'DaemonSet' }, (each: DeliveredObject) =>
    [each].filter(bringsNetwork),
  );
  return networks.length > 0 && listDropped(networks, objects, namespace).length === 0;
}

async function previewUpgrade(deps: Deps, context: Context, release: HelmRelease): Promise<Previewed> {
  const { desired, scope, hasApi, look } = context;
  const { name, releaseName, namespace, chartName } = release;
  const key = releaseKey(release);
  const current = await look(async (reading) => {
    if (!hasApi) {
      return readSimulated(reading, release).then((objects) => ({ objects, record: undefined, isUpgrade: objects !== undefined }));
    }
    const revisions = await listRevisions(await deps.apiClients(reading.access), release, reading.signal);
    const revision = findCurrent(revisions);
    const record = revision && readRecord(revision);
    return { objects: record && (await readManifest(record.manifest)), record, isUpgrade: revision?.status === 'deployed' };
  });
  const isUpgrade = current?.isUpgrade === true;
  if (isUpgrade && release.reconcileStrategy === 'InstallOnce') return { release: key };
  const { values, lacking } = await renderValues(deps, { desired, release }, trialAssigned);
  const archive = await loadArchive(deps, { ...context, release, before: findRelease(context.stored, key) });
  const chart = { release, archive, values, kubernetesVersion: desired.controlPlane.version };
  const { objects, definitions, failure } = await renderChart(deps.withHelm, chart, current?.record, cancellationSignal());
  const lacksValues = scope !== undefined && current === undefined && reusesValues(release);
  if (failure !== undefined && !failure.needsCluster && !lacksValues) {
    const why = [failure.message, lacking ?? 'Correct its valuesTemplate, or choose another version of the chart'].join('\n');
    return { release: key, objection: `HelmChartProxy ${name}: chart ${chartName} does not render with its values: ${why}` };
  }
  const compare = (reading?: Reading) => compareDefinitions(reading, definitions, { releaseName, isUpgrade });
  const compared = await (scope === undefined ? compare() : look(compare));
  const dropped = failure === undefined ? listDropped(current?.objects ?? [], [...objects, ...definitions], namespace) : [];
  const data = await look((reading) => findData(reading, dropped, namespace));
  const namesOf = (wanted: string) => compared?.changes.filter(({ action }) => action === wanted).map((each) => each.wanted.metadata.name);
  const awaitsNetwork = scope === undefined && desired.networkAddon === 'provided' && !desired.helmReleases?.some(({ network }) => network);
  const warnings = [
    ...(awaitsNetwork && objects.some(bringsNetwork) ? [lateNetwork] : []),
    ...(lacking === undefined ? [] : [`a value is empty. ${lacking}`]),
    ...(failure === undefined
      ? []
      : [`its chart depends on the cluster, so the plan cannot try it. Without the cluster, helm says: ${failure.message}`]),
    ...(scope !== undefined && data === undefined ? [unread] : []),
    ...(compared?.warnings ?? []),
  ];
  return {
    release: key,
    ...withoutEmpty({ data, createdDefinitions: namesOf('create'), updatedDefinitions: namesOf('update'), warnings }),
  };
}

async function findData(reading: Reading, dropped: readonly DeliveredObject[], namespace: string): Promise<readonly DataHolder[]> {
  const examined = await examineObjects(reading, dropped, namespace);
  return examined.filter(({ written, live, hasData }) => hasData && ![written, live].some(isAlwaysKept)).map(({ holder }) => holder);
}
