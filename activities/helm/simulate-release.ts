import { defined } from '../../api/defined.ts';
import type { DeliveredObject } from '../../api/delivered-objects.ts';
import { describeLeft, isAlwaysKept, isGivenUp, listDropped, nameObject } from '../../domain/helm/release-data.ts';
import type { InstalledRelease } from '../../domain/state/installed-release.ts';
import { list, type Reading } from '../kubernetes/read-data.ts';
import type { HelmDeps } from './helm-deps.ts';
import type { Changed, Upgraded } from './change-release.ts';
import { applyDefinitions } from './definitions.ts';
import { examineObjects } from './find-data.ts';
import type { ReleaseInCluster } from './keep-data.ts';
import { renderChart, type ChartWithValues } from './render-chart.ts';
import { HelmFailedError } from './run-helm.ts';

/** A simulated cluster has no API for helm. It gets the objects that helm renders, and a record of their names in place of revisions. */

type Target = Omit<ReleaseInCluster, 'clients'> & Pick<HelmDeps, 'withHelm' | 'workload'>;

const recordKind = { apiVersion: 'simulator/v1', kind: 'HelmRelease' };
const recordOf = ({ releaseName: name, namespace }: InstalledRelease) => ({ ...recordKind, metadata: { name, namespace } });

/** Returns the kinds and metadata of a simulated release's objects. Undefined: the cluster has no such release. */
export async function readSimulated(reading: Reading, release: InstalledRelease): Promise<readonly DeliveredObject[] | undefined> {
  const query = { ...recordKind, ...recordOf(release).metadata };
  return (await list(reading, query, ({ spec }: { readonly spec: readonly DeliveredObject[] }) => [spec]))[0];
}

export async function simulateUpgrade(target: Target, chart: ChartWithValues): Promise<Upgraded> {
  const { workload, access, signal } = target;
  const { releaseName, namespace, chartName, fetched } = chart.release;
  const before = await readSimulated(target, target.release);
  // Renders as an install, because in an upgrade many charts look up what they have made.
  const { definitions, failure, ...rendered } = await renderChart(target.withHelm, chart, undefined, signal);
  if (failure !== undefined) throw new HelmFailedError(failure.message);
  const objects = rendered.objects.map((object) => ({
    ...object,
    metadata: { ...object.metadata, ...defined({ namespace: nameObject(object, namespace).namespace }) },
  }));
  const ofDefinitions = await applyDefinitions(target, definitions, { releaseName, isUpgrade: before !== undefined });
  const left = await deleteUnlessData(target, listDropped(before ?? [], [...objects, ...definitions], namespace));
  const spec = objects.map(({ apiVersion, kind, metadata }) => ({ apiVersion, kind, metadata }));
  await workload.apply(access, [...objects, { ...recordOf(target.release), spec }], signal);
  return { did: `rendered chart ${chartName} ${fetched?.version}`, objects, warnings: [...left, ...ofDefinitions] };
}

export async function simulateUninstall(target: Target): Promise<Changed> {
  const warnings = await deleteUnlessData(target, (await readSimulated(target, target.release)) ?? []);
  await target.workload.deleteObject(target.access, recordOf(target.release), target.signal);
  return { did: 'uninstalled', warnings };
}

async function deleteUnlessData(target: Target, objects: readonly DeliveredObject[]): Promise<readonly string[]> {
  const { workload, access, signal, release, mayLose } = target;
  const kept = (await examineObjects(target, objects, release.namespace)).filter(
    ({ holder, hasData }) => hasData && !isGivenUp(holder, mayLose),
  );
  for (const object of objects) {
    if (!isAlwaysKept(object) && !kept.some(({ written }) => written === object)) await workload.deleteObject(access, object, signal);
  }
  return kept.map(({ holder }) => describeLeft(holder));
}
