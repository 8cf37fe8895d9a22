import { globSync, readFileSync } from 'node:fs';
import { rootCertificates } from 'node:tls';
import { expect, test } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { z } from 'zod';
import { generateManifest } from '../../../api/generate/manifest.ts';
import { newestRelease } from '../../../api/kubernetes-releases.mjs';
import { describeProblem } from '../../../api/read/manifest-problem.ts';
import { parseFiles } from '../../../api/read/parse-files.ts';

const root = new URL('../../../', import.meta.url);
const read = (path: string): string => readFileSync(new URL(path, root), 'utf8');
const fields = z.record(z.string(), z.unknown());
const document = z.looseObject({ kind: z.string(), apiVersion: z.string().optional() });
const documentsOf = (text: string) => parseAllDocuments(text).map((each) => document.parse(each.toJS()));

/** All YAML of the manual. A file of another program begins with its name as a comment. */
const examples = globSync('{README.md,docs/*.md}', { cwd: root }).flatMap((page) =>
  [...read(page).matchAll(/^```yaml\n(?!# \S+\.yml\n)(.*?)^```/gms)].map(([, text = ''], index) => ({ page, number: index + 1, text })),
);

const onHosts = `${generateManifest({
  name: 'prod',
  infrastructure: 'ssh',
  kubernetesVersion: newestRelease,
  controlPlaneEndpoint: { host: '192.0.2.100' },
  controlPlaneMachineCount: 1,
  workerMachineCount: 1,
})}---
{apiVersion: slipway.dev/v1alpha1, kind: SSHHostPool, metadata: {name: rack}, spec: {hosts: [{address: 192.0.2.10}]}}
---
{kind: SSHMachineTemplate, spec: {template: {spec: {pool: rack}}}}`;

/** The manifests that readers of these pages have, instead of `onHosts`. */
const otherManifests: Readonly<Record<string, string>> = {
  'docs/cluster-class.md': read('examples/fleet/class.yaml'),
  'docs/fleets.md': `${read('examples/fleet/class.yaml')}---\n${read('examples/fleet/clusters.yaml')}`,
  'docs/openstack.md': read('examples/openstack.yaml').replaceAll(/(\b(?:name|clusterName): )openstack/g, '$1prod'),
};

function merge(base: unknown, changes: unknown): unknown {
  const [old, added] = [fields.safeParse(base).data, fields.safeParse(changes).data];
  if (old === undefined || added === undefined) return changes;
  return { ...old, ...Object.fromEntries(Object.entries(added).map(([key, value]) => [key, merge(old[key], value)])) };
}

/** Does what the README tells readers: adds whole documents, and sets the fields of the others in those of their kind. */
function combine(documents: readonly z.infer<typeof document>[]): readonly unknown[] {
  const { whole = [], parts = [] } = Object.groupBy(documents, ({ apiVersion }) => (apiVersion === undefined ? 'parts' : 'whole'));
  expect(whole.map(({ kind }) => kind)).toEqual(expect.arrayContaining(parts.map(({ kind }) => kind)));
  const byName = new Map(whole.map((each) => [JSON.stringify([each.kind, fields.parse(each['metadata'])['name']]), each]));
  return [...byName.values()].map((each) => parts.filter(({ kind }) => kind === each.kind).reduce(merge, each));
}

test.for(examples)('manifest $number of $page is read without an error or a warning', async ({ page, text }) => {
  const filledIn = text.replace(/\|\s+-+BEGIN CERTIFICATE.*END CERTIFICATE-+/s, JSON.stringify(rootCertificates[0]));
  const isWhole = /classRef: \{name: \w+-v1\}/.test(text);
  const items = combine([isWhole ? '' : (otherManifests[page] ?? onHosts), filledIn].flatMap(documentsOf));
  const result = await parseFiles([{ source: page, text: JSON.stringify({ apiVersion: 'v1', kind: 'List', items }) }], async () => [], {
    readReference: () => 'value',
  });
  expect((result.ok ? result.warnings : result.problems).map(describeProblem)).toEqual([]);
});
