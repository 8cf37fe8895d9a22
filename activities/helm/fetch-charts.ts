import { createHash } from 'node:crypto';
import { defined } from '../../api/defined.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { parseLogin } from '../../api/read/repository-login.ts';
import { type FetchedChart, type HelmRelease, releaseKey } from '../../api/helm-release.ts';
import { LIMITS } from '../../api/limits.ts';
import { readEmbeddedYaml } from '../../api/read/embedded-yaml.ts';
import { isMap } from '../../api/read/manifest-document.ts';
import { proxyVariables } from '../../domain/hosts/system/proxy.ts';
import { describeUnsupported, findRelease, releaseHash } from '../../domain/helm/plan-releases.ts';
import { trialAssigned } from '../../domain/helm/template-data.ts';
import { revealSecret } from '../store/reveal-secret.ts';
import { ClusterCache } from '../runtime/cluster-cache.ts';
import { cancellationSignal, currentWorkflow, reportProgress } from '../runtime/progress.ts';
import { AdmissionRefusedError } from '../runtime/request-errors.ts';
import type { HelmDeps } from './helm-deps.ts';
import { inBatches } from '../runtime/until-all-ended.ts';
import { inMebibytes, pullChart, type PulledChart } from './pull-chart.ts';
import { renderTemplate } from './render-templates.ts';
import { renderValues } from './render-values.ts';
import { HelmFailedError } from './run-helm.ts';

type Deps = Pick<HelmDeps, 'withHelm' | 'records' | 'secrets' | 'box'>;
type Chart = Omit<FetchedChart, 'unsupported' | 'valuesFingerprint'>;

type Purpose = {
  readonly isPlan: boolean;
  /** See `ChartSource`. Default: the run of the calling workflow. */
  readonly fetchId?: string | undefined;
  /** Stores a chart's archive, given as base64, and returns its reference. For a plan, it only returns the reference. */
  readonly keep: (archive: string) => Promise<string>;
};

/** Charts that this worker has downloaded for a plan. The apply that follows takes them, so it downloads nothing twice. */
const planned = new ClusterCache<PulledChart>(5 * 60_000);

/** Few, because helm needs some hundred MiB for the index of a large repository. */
const parallelDownloads = 4;

/**
 * Downloads the charts of a manifest and tries their values, so that a wrong release is refused before anything changes.
 * @throws AdmissionRefusedError
 */
export async function fetchCharts(deps: Deps, desired: DesiredCluster, purpose: Purpose): Promise<DesiredCluster> {
  if (desired.helmReleases === undefined) return desired;
  const stored = (await deps.records.findByName(desired.name))?.desired.helmReleases;
  const helmReleases = await inBatches(desired.helmReleases, parallelDownloads, async (release) => {
    reportProgress({ phase: `HelmChartProxy ${release.name}` });
    const before = findRelease(stored, releaseKey(release));
    return release.fetched === undefined ? fetchRelease(deps, { desired, release, before, ...purpose }) : release;
  });
  const bytes = helmReleases.reduce((sum, { fetched }) => sum + (fetched?.bytes ?? 0), 0);
  if (bytes <= LIMITS.allChartsBytes) return { ...desired, helmReleases };
  throw new AdmissionRefusedError(
    `the charts have ${inMebibytes(bytes)} together, and may have ${inMebibytes(LIMITS.allChartsBytes)}. Install some with helm.`,
  );
}

type Request = Purpose & {
  readonly desired: DesiredCluster;
  readonly release: HelmRelease;
  readonly before: HelmRelease | undefined;
};

async function fetchRelease(deps: Deps, request: Request): Promise<HelmRelease> {
  const { desired, release, before } = request;
  const values = await tryValues(deps, desired, release);
  const { version, digest, archive, bytes, kubeVersion } = findKept(release, before) ?? (await download(deps, request));
  const unsupported = kubeVersion && (await findUnsupported(deps, kubeVersion, desired.controlPlane.version));
  const fetched = {
    version,
    digest,
    archive,
    bytes,
    valuesFingerprint: deps.box.fingerprint(values),
    ...defined({ kubeVersion, unsupported }),
  };
  const complete = { ...release, fetched };
  // helm would refuse to install or upgrade it. A release that stays as it is only gets a warning.
  if (unsupported === desired.controlPlane.version && (before === undefined || releaseHash(before) !== releaseHash(complete))) {
    throw new AdmissionRefusedError(`${describeUnsupported(complete)}. Choose another version of the chart.`);
  }
  return complete;
}

/** Returns the chart that the cluster has already, if the manifest cannot mean another one. Such an apply needs no repository. */
function findKept({ repoURL, chartName, version, reconcileStrategy }: HelmRelease, before: HelmRelease | undefined): Chart | undefined {
  if (before?.repoURL !== repoURL || before.chartName !== chartName) return undefined;
  const isExact = version?.replace(/^v/, '') === before.fetched?.version.replace(/^v/, '');
  return isExact || (reconcileStrategy === 'InstallOnce' && version === before.version) ? before.fetched : undefined;
}

/** Returns the archive of a chart that a plan has fetched, and that the store may not have yet. */
export async function loadArchive(deps: Deps, request: Omit<Request, 'isPlan' | 'keep'>): Promise<Buffer> {
  const kept = request.release.fetched ?? findKept(request.release, request.before);
  return kept === undefined ? (await pull(deps, request)).archive : Buffer.from(await revealSecret(deps, kept.archive), 'base64');
}

async function pull(deps: Deps, { desired, release, fetchId }: Pick<Request, 'desired' | 'release' | 'fetchId'>): Promise<PulledChart> {
  const { credentials, caCertificates, ...place } = release;
  const { proxy, caCertificates: trusted } = desired.egress ?? {};
  const source = {
    ...place,
    fetchId: fetchId ?? currentWorkflow().runId,
    ...defined({
      variables: proxy && proxyVariables(proxy, proxy.credentials && parseLogin(await revealSecret(deps, proxy.credentials)), []),
      trusted: trusted && (await revealSecret(deps, trusted)),
      login: credentials && parseLogin(await revealSecret(deps, credentials)),
      caCertificates: caCertificates && (await revealSecret(deps, caCertificates)),
    }),
  };
  const { repoURL, chartName, version } = release;
  return pullChart(deps.withHelm, source, cancellationSignal()).catch((error: unknown) => {
    throw refuse(release, `chart ${chartName}${version === undefined ? '' : ` ${version}`} cannot be fetched from ${repoURL}`, error);
  });
}

async function download(deps: Deps, request: Request): Promise<Chart> {
  const { desired, release, isPlan, keep } = request;
  const key = JSON.stringify([desired.name, release.name, release.repoURL, release.chartName, release.version]);
  const pulled = (isPlan ? undefined : planned.get(key)) ?? (await pull(deps, request));
  if (isPlan) planned.set(key, pulled);
  else planned.delete(key);
  const { archive, ...metadata } = pulled;
  const digest = createHash('sha256').update(archive).digest('hex');
  return { ...metadata, digest, bytes: archive.length, archive: { ref: await keep(archive.toString('base64')) } };
}

async function tryValues(deps: Deps, desired: DesiredCluster, release: HelmRelease): Promise<string> {
  const { values } = await renderValues(deps, { desired, release }, trialAssigned).catch((error: unknown) => {
    throw refuse(release, 'its valuesTemplate does not render', error);
  });
  const { values: documents, error } = readEmbeddedYaml(values);
  if (error === undefined && documents.every(isMap)) return values;
  throw refuse(
    release,
    'its valuesTemplate renders to no map of YAML',
    new HelmFailedError(error?.message ?? 'it is a list or a single value'),
  );
}

/** Returns the cluster's version, or else the next minor version, if a chart's constraint excludes it. Helm's own comparison decides. */
async function findUnsupported({ withHelm }: Deps, constraint: string, version: string): Promise<string | undefined> {
  const next = version.replace(/^v1\.(\d+).*/, (_, minor: string) => `v1.${Number(minor) + 1}.0`);
  const template = '{{ range .versions }}{{ if not (semverCompare $.constraint .) }}{{ . }}{{ break }}{{ end }}{{ end }}';
  return (await renderTemplate(withHelm, template, { constraint, versions: [version, next] }, cancellationSignal())) || undefined;
}

function refuse({ name }: HelmRelease, what: string, error: unknown): unknown {
  if (!(error instanceof HelmFailedError)) return error;
  return new AdmissionRefusedError(
    `HelmChartProxy ${name}: ${what}: ${error.message.replaceAll(/^Error: | \(try 'helm repo update'\)|\.$/g, '').slice(-1000)}`,
  );
}
