import { expect, test } from 'vitest';
import { parseGood, problemsOf } from './support/parse-good.ts';
import { set, writeManifest } from './support/small-manifest.ts';

const domains = (value: unknown) => set('DockerCluster', 'spec.failureDomains', value);
const chosen = (value: string) => set('MachineDeployment', 'spec.template.spec.failureDomain', value);

test('failure domains are read sorted by name, and a MachineDeployment keeps the one that it names', () => {
  const { cluster } = parseGood(writeManifest(domains({ b: {}, a: { controlPlane: true, attributes: { room: '1' } } }), chosen('b')));
  expect(cluster.failureDomains).toEqual([
    { name: 'a', controlPlane: true, attributes: { room: '1' } },
    { name: 'b', controlPlane: false },
  ]);
  expect(cluster.machineDeployments[0]?.failureDomain).toBe('b');
});

test('a MachineDeployment may name any failure domain if the infrastructure lists none', () => {
  expect(parseGood(writeManifest(chosen('fd4'))).cluster.machineDeployments[0]?.failureDomain).toBe('fd4');
});

test.each([
  [
    "a MachineDeployment's failure domain that the infrastructure does not list",
    writeManifest(domains({ a: {} }), chosen('b')),
    /failureDomain: Not found: "b": the infrastructure has no failure domain of this name; use "a"/,
  ],
  [
    "a MachineDeployment's failure domain that is not a valid label value",
    writeManifest(chosen('not a label')),
    /failureDomain: Invalid value: .*is not a valid label value/,
  ],
  [
    "an infrastructure's failure domain that is not a valid label value",
    writeManifest(domains({ 'not a label': {} })),
    /failureDomains.*is not a valid label value/,
  ],
])('a manifest is refused if it has %s', (_what, text, expected) => {
  expect(problemsOf(text)).toEqual([expect.stringMatching(expected)]);
});
