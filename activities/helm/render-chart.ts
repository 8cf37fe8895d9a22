import { buffer } from 'node:stream/consumers';
import { gunzipSync, gzipSync } from 'node:zlib';
import { extract, pack } from 'tar-stream';
import type { DeliveredObject } from '../../api/delivered-objects.ts';
import type { HelmRelease } from '../../api/helm-release.ts';
import { failsByCluster, listAskedApis } from '../../domain/helm/chart-needs.ts';
import { hideValues } from './hide-values.ts';
import { readManifest } from './read-manifest.ts';
import { HelmFailedError, type WithHelm } from './run-helm.ts';

export type ChartWithValues = {
  readonly release: HelmRelease;
  readonly archive: Buffer;
  readonly values: string;
  readonly kubernetesVersion: string;
};

export type RenderedChart = {
  /** The objects of the templates, without hooks. Empty after a `failure`. */
  readonly objects: readonly DeliveredObject[];
  /** The CustomResourceDefinitions in the folders `crds` of the chart and of the subcharts that its values enable. */
  readonly definitions: readonly DeliveredObject[];
  /** helm's words, without the values. With `needsCluster`, the chart may still render where it can look objects up. */
  readonly failure?: { readonly message: string; readonly needsCluster: boolean };
};

type ChartFile = readonly [path: string, content: Buffer];

const isIn = (folder: string, [path]: ChartFile): boolean => new RegExp(`^[^/]+(/charts/[^/]+)*/${folder}/`).test(path);

export function reusesValues({ options: { upgrade } }: HelmRelease): boolean {
  return (upgrade?.reuseValues ?? upgrade?.resetThenReuseValues) === true;
}

/** Renders a chart without a cluster. `current` has the values of the revision that it would upgrade. */
export async function renderChart(
  withHelm: WithHelm,
  { release, archive, values, kubernetesVersion }: ChartWithValues,
  current: { readonly config?: unknown } | undefined,
  signal: AbortSignal,
): Promise<RenderedChart> {
  const earlier = JSON.stringify((reusesValues(release) ? current?.config : undefined) ?? {});
  const hide = hideValues(`${earlier}\n---\n${values}`);
  const render = async (chart: Buffer, ...flags: readonly string[]) => {
    const args = ['template', release.releaseName, 'chart.tgz', `--namespace=${release.namespace}`, `--kube-version=${kubernetesVersion}`];
    try {
      const { stdout } = await withHelm({ 'chart.tgz': chart, earlier, values }, ({ run }) =>
        run([...args, '--values=earlier', '--values=values', '--no-hooks', ...flags], signal),
      );
      return { objects: await readManifest(stdout) };
    } catch (error) {
      if (!(error instanceof HelmFailedError)) throw error;
      return { objects: [], error: error.message.replace(/^[^]*?^Error: /m, '').replace(/\s*Use --debug.*$/, '') };
    }
  };
  const files = await unpack(archive);
  const templates = new Map(files.filter((file) => isIn('templates', file)).map(([path, content]) => [path, content.toString()]));
  const renderAs = async (isUpgrade: boolean) => {
    const mode = `--is-upgrade=${isUpgrade}`;
    const plain = await render(archive, mode);
    // A chart may insist on an API that the cluster has, or that an earlier release brings.
    const apis = plain.error === undefined ? [] : listAskedApis(templates);
    const { objects, error } = apis.length === 0 ? plain : await render(archive, mode, `--api-versions=${apis.join(',')}`);
    return { objects, error, needsCluster: error !== undefined && failsByCluster(templates, error, plain.error) };
  };
  const first = await renderAs(current !== undefined);
  // In an upgrade, many charts look up the passwords that their install has generated.
  const rendered = first.needsCluster && current !== undefined ? await renderAs(false) : first;
  // Without its templates, a chart prints its definitions alone, even if the templates need the cluster.
  const bare =
    release.options.skipCRDs === undefined && files.some((file) => isIn('crds', file))
      ? await render(await repack(files.filter(([path]) => !templates.has(path))), '--include-crds', '--skip-schema-validation')
      : undefined;
  const all = (bare?.objects ?? []).filter(({ kind }) => kind === 'CustomResourceDefinition');
  const error = rendered.error ?? bare?.error;
  return {
    objects: rendered.objects,
    // Of two with one name, helm installs the first.
    definitions: all.filter((each) => each === all.find(({ metadata }) => metadata.name === each.metadata.name)),
    ...(error !== undefined && { failure: { message: hide(error).slice(0, 2000), needsCluster: first.needsCluster } }),
  };
}

/** Returns the files of an archive that helm has accepted, with each packed subchart as a folder. */
async function unpack(archive: Buffer): Promise<readonly ChartFile[]> {
  const files: ChartFile[] = [];
  const entries = extract();
  entries.end(gunzipSync(archive));
  for await (const entry of entries) {
    const [{ name, type }, content] = [entry.header, await buffer(entry)];
    if (type !== 'file') continue;
    const [, folder] = /^([^/]+(?:\/charts\/[^/._][^/]*)+)\.tgz$/.exec(name) ?? [];
    if (folder === undefined) files.push([name, content]);
    else for (const [path, inner] of await unpack(content)) files.push([`${folder}${path.slice(path.indexOf('/'))}`, inner]);
  }
  return files;
}

async function repack(files: readonly ChartFile[]): Promise<Buffer> {
  const tar = pack();
  for (const [name, content] of files) tar.entry({ name }, content);
  tar.finalize();
  return gzipSync(await buffer(tar), { level: 0 });
}
