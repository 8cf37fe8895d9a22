import { globSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import type { DesiredCluster } from '../../../api/desired-cluster.ts';
import { listUnwritten, writeManifest } from '../../../api/generate/write-cluster.ts';
import { fieldOfSecret, writeStoredReference, type ReadReference } from '../../../api/read/fill-references.ts';
import { describeProblem } from '../../../api/read/manifest-problem.ts';
import { parseFiles } from '../../../api/read/parse-files.ts';
import { mergeApply } from '../../../domain/commands/merge-apply.ts';
import { withoutMarks } from '../../../domain/state/new-cluster.ts';
import { EXAMPLES, listFields } from './support/field-examples.ts';
import { clusterOf } from './support/parse-good.ts';
import { set } from './support/small-manifest.ts';
import { settleSafeguards } from '../../../domain/commands/settle-safeguards.ts';
import { standInFor } from '../../../api/secrets/stand-in.ts';

async function read(text: string, readReference: ReadReference = () => 'a-secret'): Promise<DesiredCluster> {
  const result = await parseFiles([{ source: 'lab.yaml', text }], () => Promise.reject(new Error('needs no helm')), { readReference });
  if (!result.ok) throw new Error(result.problems.map(describeProblem).join('\n'));
  const [manifest] = result.manifests;
  if (manifest === undefined) throw new Error('the manifest has no cluster');
  return manifest.cluster;
}

/** Writes a cluster without its secrets, validates it so, applies the result to it, and returns the changes. */
async function changesOfRoundTrip(manifest: DesiredCluster) {
  const [current, store] = [withoutMarks(settleSafeguards(manifest)), new Map<string, string>()];
  const text = writeManifest(current, (value, field) => {
    const id = `lab/${String(store.size).padStart(32, '0')}`;
    store.set(id, 'plain' in value ? value.plain : '');
    return writeStoredReference(id, field);
  });
  expect(text).not.toMatch(/(?<!after-)canary|a-secret/);
  await read(text, (_reference, document, path) => standInFor(document, path));
  const again = await read(text, (reference) =>
    'stored' in reference ? fieldOfSecret(store.get(reference.stored) ?? '', reference.field) : '',
  );
  return mergeApply({ current, overrides: [], manifest: again }).changes;
}

const root = new URL('../../../', import.meta.url).pathname;
const text = (path: string): string => readFileSync(`${root}${path}`, 'utf8');

test.for(globSync(['examples/*.yaml', 'test/fixtures/manifests/full*.yaml'], { cwd: root, exclude: ['**/demo-workload.yaml'] }))(
  'a written manifest changes nothing: %s',
  async (path) => {
    const cluster = await read(text(path));
    expect(listUnwritten(cluster)).toEqual([]);
    expect(await changesOfRoundTrip(cluster)).toEqual([]);
  },
);

test('a written manifest keeps every add-on', async () => {
  const addons = globSync('examples/addons/{cert-manager,local-path,metallb,hetzner-volumes}.yaml', { cwd: root }).map(text);
  const cluster = await read(
    [text('examples/demo.yaml'), ...addons].join('\n---\n').replaceAll('${NAMESPACE}', 'default').replaceAll('${CLUSTER_NAME}', 'demo'),
  );
  expect(cluster.helmReleases?.length).toBeGreaterThan(2);
  expect(await changesOfRoundTrip(cluster)).toEqual([]);
});

const settings = [...listFields('honoured'), ...EXAMPLES.changes.map(([kind, path, value]) => set(kind, path, value))];

test.for(settings)('a written manifest keeps the field $path of a $kind', async (setting) => {
  expect(await changesOfRoundTrip(clusterOf(setting))).toEqual([]);
});

test('a written manifest keeps the other fields of a pool that needs v1beta1', async () => {
  const full = await read(text('test/fixtures/manifests/full.yaml'));
  const machineDeployments = full.machineDeployments.map((pool) => ({
    ...pool,
    progressDeadlineSeconds: 900,
    minReadySeconds: 5,
    maxInFlight: 2,
  }));
  expect(await changesOfRoundTrip({ ...full, machineDeployments })).toEqual([]);
});
