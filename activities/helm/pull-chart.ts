import { createHash } from 'node:crypto';
import { mkdir, readdir, readFile, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { getCACertificates } from 'node:tls';
import { parse } from 'yaml';
import { z } from 'zod';
import { defined } from '../../api/defined.ts';
import type { FetchedChart, HelmRelease, Login } from '../../api/helm-release.ts';
import { LIMITS } from '../../api/limits.ts';
import { ClusterCache } from '../runtime/cluster-cache.ts';
import { HelmFailedError, type HelmFolder, type WithHelm } from './run-helm.ts';

/** Longest time for the download of one chart, with its repository's index. */
const timeoutMs = 120_000;

const chartMetadata = z.object({ version: z.string(), kubeVersion: z.string().optional() });

export type PulledChart = Pick<FetchedChart, 'version' | 'kubeVersion'> & { readonly archive: Buffer };

/** A chart's place, with the plain texts of the release's secrets. */
export type ChartSource = Pick<HelmRelease, 'repoURL' | 'chartName' | 'version' | 'insecureSkipTLSVerify'> & {
  /** Downloads with the same ID share indexes and charts. Each command has its own, so that it sees what was published before it. */
  readonly fetchId: string;
  readonly login?: Login;
  readonly caCertificates?: string;
  /** The variables of the cluster's proxy. */
  readonly variables?: Readonly<Record<string, string>>;
  /** The cluster's certificate authorities, which count beside the system's. */
  readonly trusted?: string;
};

const indexes = new ClusterCache<Promise<Buffer>>(timeoutMs);
const charts = new ClusterCache<Promise<PulledChart>>(5 * 60_000);

/** Returns the download that has this key, or starts it. A failure is not kept, so that a retry asks again. */
function share<T>(cache: ClusterCache<Promise<T>>, parts: readonly unknown[], start: () => Promise<T>): Promise<T> {
  const key = createHash('sha256').update(JSON.stringify(parts)).digest('hex');
  const download = cache.get(key) ?? start();
  cache.set(key, download);
  download.catch(() => cache.delete(key));
  return download;
}

/** Includes the whole access, so that no cluster gets a chart with the login or the trust of another. */
function repositoryKey({ fetchId, repoURL, login, caCertificates, trusted, insecureSkipTLSVerify, variables }: ChartSource) {
  return [fetchId, repoURL, login, caCertificates, trusted, insecureSkipTLSVerify, variables];
}

/** Downloads a chart from an HTTP or OCI repository. The login reaches helm in a file, not in its arguments. @throws HelmFailedError */
export function pullChart(withHelm: WithHelm, source: ChartSource, cancelled: AbortSignal): Promise<PulledChart> {
  return share(charts, [...repositoryKey(source), source.chartName, source.version], () => pullAnew(withHelm, source, cancelled));
}

async function pullAnew(withHelm: WithHelm, source: ChartSource, cancelled: AbortSignal): Promise<PulledChart> {
  const { repoURL, chartName, version, login, insecureSkipTLSVerify: insecure, variables } = source;
  const caCertificates = source.caCertificates ?? besideSystem(source.trusted);
  const isOci = repoURL.startsWith('oci:');
  const auths =
    login === undefined ? {} : { [registryOf(repoURL)]: { auth: Buffer.from(`${login.username}:${login.password}`).toString('base64') } };
  const repository = { name: 'repository', url: repoURL, ...login, caFile: caCertificates && 'ca.crt', insecure_skip_tls_verify: insecure };
  const files = {
    'registry.json': JSON.stringify({ auths }),
    'repositories.json': JSON.stringify({ repositories: [repository] }),
    ...defined({ 'ca.crt': caCertificates }),
  };
  const config = ['--registry-config=registry.json', '--repository-config=repositories.json', '--repository-cache=.'];
  const flags = [
    ...(version === undefined ? [] : [`--version=${version}`]),
    ...(caCertificates === undefined ? [] : ['--ca-file=ca.crt']),
    ...(insecure === true ? ['--insecure-skip-tls-verify'] : []),
  ];
  const pull = async ({ path, run }: HelmFolder): Promise<PulledChart> => {
    // The time counts only from here, because set-up may have needed minutes to install helm.
    const signal = AbortSignal.any([cancelled, AbortSignal.timeout(timeoutMs)]);
    const indexFile = join(path, 'repository-index.yaml');
    const fetchIndex = () => run(['repo', 'update', ...config], signal).then(() => readFile(indexFile), explainUpdate);
    if (!isOci) await writeFile(indexFile, await share(indexes, repositoryKey(source), fetchIndex));
    await mkdir(join(path, 'pulled'));
    await run(['pull', `${isOci ? repoURL : 'repository'}/${chartName}`, '--destination=pulled', ...config, ...flags], signal);
    const name = join('pulled', ...(await readdir(join(path, 'pulled'))));
    const { size } = await stat(join(path, name));
    if (size > LIMITS.chartBytes) {
      throw new HelmFailedError(`its archive has ${inMebibytes(size)}, and may have ${inMebibytes(LIMITS.chartBytes)}`);
    }
    const metadata = chartMetadata.parse(parse((await run(['show', 'chart', `./${name}`], signal)).stdout));
    return { version: metadata.version, ...defined({ kubeVersion: metadata.kubeVersion }), archive: await readFile(join(path, name)) };
  };
  return withHelm(files, pull, variables).catch((error: unknown) => {
    const isLate = error instanceof DOMException && error.name === 'TimeoutError';
    throw isLate ? new HelmFailedError(`the download has not ended within ${timeoutMs / 1000} s`) : error;
  });
}

/** Adds the system's authorities, because a CA file replaces them in helm. SSL_CERT_DIR would keep them, but helm ignores it on macOS. */
function besideSystem(trusted: string | undefined): string | undefined {
  return trusted && [...new Set([...getCACertificates('default'), ...getCACertificates('system'), trusted])].join('\n');
}

/** `helm repo update` prints why it has failed on standard output, in an indented line. */
function explainUpdate(error: unknown): never {
  const [, reason] = error instanceof HelmFailedError ? (/^\t(.+)/m.exec(error.stdout) ?? []) : [];
  throw reason === undefined ? error : new HelmFailedError(reason);
}

export function inMebibytes(bytes: number): string {
  return `${Math.ceil(bytes / 2 ** 20)} MiB`;
}

/** Returns the key of `auths` under which helm looks for a registry's login. */
function registryOf(repoURL: string): string {
  const { host } = new URL(repoURL);
  return /(^|\.)docker\.io$/.test(host) ? 'https://index.docker.io/v1/' : host;
}
