import { createHash } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { z } from 'zod';
import type { DeliveredObject } from '../../api/delivered-objects.ts';
import { releaseKey, type HelmRelease } from '../../api/helm-release.ts';
import {
  commonFlags,
  decideInstall,
  decideUninstall,
  findCurrent,
  findForeignPending,
  timeoutOf,
  uninstallFlags,
  upgradeFlags,
} from '../../domain/helm/decide-helm.ts';
import { listDropped } from '../../domain/helm/release-data.ts';
import { reportProgress } from '../runtime/progress.ts';
import type { HelmDeps } from './helm-deps.ts';
import { applyDefinitions } from './definitions.ts';
import { adoptKept, endProtection, protectData, protectFromUninstall, type ReleaseInCluster } from './keep-data.ts';
import { readManifest } from './read-manifest.ts';
import { renderChart, type ChartWithValues } from './render-chart.ts';
import { hideValues } from './hide-values.ts';
import { discardRevision, fingerprintLabel, listRevisions, readRecord, revisionLabel, type StoredRevision } from './revisions.ts';
import type { HelmFolder } from './run-helm.ts';
import { FinalError } from '../runtime/final-error.ts';

/** helm has waited in vain, or would. Another attempt would only wait as long again. */
export class HelmGaveUpError extends FinalError {
  override readonly name = 'HelmGaveUpError';
}

/** What is needed to change a release. `run` starts helm in a folder that has the cluster's `kubeconfig`. */
export type HelmOnCluster = ReleaseInCluster & Pick<HelmDeps, 'withHelm' | 'workload'> & Pick<HelmFolder, 'run'>;

/** Names of the files that `upgradeRelease` needs in helm's folder. */
export const [chartFile, valuesFile] = ['chart.tgz', 'values.yaml'] as const;

type Named = Pick<HelmRelease, 'releaseName' | 'namespace'>;

const releaseArguments = ({ releaseName, namespace }: Named): readonly string[] => [releaseName, `--namespace=${namespace}`];

const releaseOutput = z.object({ manifest: z.string().default('') });

export type Changed = { readonly did: string; readonly warnings: readonly string[] };
export type Upgraded = Changed & { readonly objects: readonly DeliveredObject[] };

/** Returns the release's revisions once no person's helm is working on it. @throws HelmGaveUpError after the release's timeout */
async function awaitRevisions({ clients, release, signal }: ReleaseInCluster): Promise<readonly StoredRevision[]> {
  const timeout = AbortSignal.timeout(timeoutOf(release.options));
  for (;;) {
    const revisions = await listRevisions(clients, release, signal);
    const pending = findForeignPending(revisions, release.options);
    if (pending === undefined) {
      reportProgress({ phase: 'helm' });
      return revisions;
    }
    const detail = `revision ${pending.number} is ${pending.status}. If that helm no longer runs: kubectl delete secret ${revisions.at(-1)?.secret.name} -n ${release.namespace}`;
    if (timeout.aborted) {
      throw new HelmGaveUpError(`Helm release ${releaseKey(release)} is unchanged, because another helm is working on it: ${detail}`);
    }
    reportProgress({ phase: 'helm', waitingFor: 'another helm to end', detail });
    await sleep(2000, undefined, { signal });
  }
}

/** Runs helm's upgrade with a signal that may end it early. */
type Watch = <T>(upgrade: (signal: AbortSignal) => Promise<T>) => Promise<T>;

/** Installs or upgrades a release unless it is deployed with this chart, values and options. */
export async function upgradeRelease(helm: HelmOnCluster, chart: ChartWithValues, watch: Watch): Promise<Upgraded> {
  const { fetched, options, reconcileStrategy } = chart.release;
  const fingerprint = createHash('sha224')
    .update(JSON.stringify([fetched?.digest, chart.values, upgradeFlags(options)]))
    .digest('hex');
  for (;;) {
    const revisions = await awaitRevisions(helm);
    const { action, reasons } = decideInstall(revisions, { fingerprint, once: reconcileStrategy === 'InstallOnce' });
    const last = revisions.at(-1);
    if (action === 'upgrade' || last === undefined) return addRevision(helm, chart, { revisions, fingerprint, watch });
    switch (action) {
      case 'none':
        return { did: reasons.join('; '), objects: await readManifest(readRecord(last).manifest), warnings: [] };
      case 'discard':
        await discardRevision(helm.clients, last, helm.signal);
        break;
      case 'finishUninstall':
        await uninstall(helm, last, commonFlags(options));
        break;
    }
  }
}

async function addRevision(
  helm: HelmOnCluster,
  chart: ChartWithValues,
  { revisions, fingerprint, watch }: { readonly revisions: readonly StoredRevision[]; readonly fingerprint: string; readonly watch: Watch },
): Promise<Upgraded> {
  const { release } = chart;
  const { releaseName, namespace, options } = release;
  const [current, number] = [findCurrent(revisions), (revisions.at(-1)?.number ?? 0) + 1];
  const record = current && readRecord(current);
  const { objects: expected, definitions } = await renderChart(helm.withHelm, chart, record, helm.signal);
  const ofDefinitions = await applyDefinitions(helm, definitions, { releaseName, isUpgrade: current?.status === 'deployed' });
  const adopted = await adoptKept(helm, listDropped(expected, await readManifest(record?.manifest ?? ''), namespace));
  const kept = await protectData(helm, current, definitions);
  // helm's own uninstall after a failed install would delete the data that the release has taken over.
  const { atomic, ...others } = options;
  const undoesInstall = atomic === true && current === undefined;
  const flags = [
    '--output=json',
    `--values=${valuesFile}`,
    `--labels=${fingerprintLabel}=${fingerprint},${revisionLabel}=${number}`,
    ...upgradeFlags(undoesInstall ? { ...others, wait: true } : options),
  ];
  const upgrading = watch((signal) => helm.run(['upgrade', '--install', ...releaseArguments(release), chartFile, ...flags], signal));
  const { stdout, stderr } = await upgrading.catch(async (error: unknown) => {
    const failed = undoesInstall && !helm.signal.aborted ? (await listRevisions(helm.clients, release, helm.signal)).at(-1) : undefined;
    if (failed?.labelled === number) await uninstall(helm, failed, commonFlags(options));
    throw error;
  });
  const objects = await readManifest(releaseOutput.parse(JSON.parse(stdout)).manifest);
  const left = await endProtection(helm, [...adopted, ...kept], [...objects, ...definitions]);
  return {
    did: `${number === 1 ? 'installed' : 'upgraded to'} chart ${release.chartName} ${release.fetched?.version}, revision ${number}`,
    objects,
    warnings: [...left, ...ofDefinitions, ...readWarnings(stderr).map(hideValues(chart.values))],
  };
}

/** helm prints the API server's Warning headers as log lines of client-go, and its own warnings in another form. */
function readWarnings(stderr: string): readonly string[] {
  const lines = stderr.split('\n').filter((line) => line.trim() !== '');
  return lines.map((line) => (/"Warning: (.*)"$/.exec(line)?.[1] ?? line).replaceAll('\\"', '"'));
}

/** Returns the objects of a release's newest revision. */
export async function readReleaseObjects({ clients, release }: ReleaseInCluster, signal: AbortSignal): Promise<readonly DeliveredObject[]> {
  return readManifest(readRecord((await listRevisions(clients, release, signal)).at(-1)).manifest);
}

/** Uninstalls a release without the objects that hold data. Returns a warning for each of these. */
async function uninstall(helm: HelmOnCluster, last: StoredRevision, flags: readonly string[]): Promise<readonly string[]> {
  const kept = await protectFromUninstall(helm, last);
  await helm.run(['uninstall', ...releaseArguments(helm.release), ...flags], helm.signal);
  return endProtection(helm, kept, []);
}

/** Uninstalls a release, or rolls it back to the revision of the person who had installed it. */
export async function takeReleaseBack(helm: HelmOnCluster): Promise<Changed> {
  const { release, signal } = helm;
  const progress = { completed: release.workloads !== undefined };
  const seen = await listRevisions(helm.clients, release, signal);
  const revisions = decideUninstall(seen, progress).action === 'none' ? seen : await awaitRevisions(helm);
  const decision = decideUninstall(revisions, progress);
  const [did, last] = [decision.reasons.join('; '), revisions.at(-1)];
  if (decision.action === 'none' || last === undefined) return { did, warnings: [] };
  if (decision.action !== 'rollback') return { did, warnings: await uninstall(helm, last, uninstallFlags(release.options)) };
  const kept = await protectData(helm, last);
  await helm.run(['rollback', ...releaseArguments(release), String(decision.to), ...commonFlags(release.options)], signal);
  return { did, warnings: await endProtection(helm, kept, await readReleaseObjects(helm, signal)) };
}
