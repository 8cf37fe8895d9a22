import { readdirSync, readFileSync } from 'node:fs';
import { Ajv } from 'ajv';
import { describe, expect, test } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { makeManifestSchema, printManifestSchema } from '../../../api/generate/manifest-schema.ts';
import { FULL, FULL_V1BETA2, readFixture } from './support/edit-manifest.ts';
import { isEverywhere, listFields } from './support/field-examples.ts';
import { writeManifest } from './support/small-manifest.ts';
import { toV1Beta2, withField } from './support/to-v1beta2.ts';

const EXAMPLES = new URL('../../../examples/', import.meta.url);

// Only editors use the keyword doNotSuggest, so the validator must accept it.
const ajv = new Ajv({ strict: true, strictRequired: false, allowUnionTypes: true, allErrors: true }).addVocabulary(['doNotSuggest']);
const check = ajv.compile(makeManifestSchema());

/** Returns the JSON Schema errors that an editor would underline in a manifest, each with its path. */
const findWrong = (text: string): readonly string[] =>
  parseAllDocuments(text)
    .map((document): unknown => document.toJS())
    .filter((value) => value !== null)
    .flatMap((value) => {
      check(value);
      return (check.errors ?? [])
        .filter(({ keyword }) => !['if', 'anyOf', 'allOf'].includes(keyword))
        .map(({ instancePath, keyword, params }) => `${instancePath.slice(1)} ${keyword} ${JSON.stringify(params)}`);
    });

test('the published JSON schema of manifests equals the generated one, and each description is a string', () => {
  const printed: unknown = JSON.parse(printManifestSchema());
  expect(printed).toEqual(makeManifestSchema());
  expect(JSON.stringify(printed)).not.toContain('__schema');
  // Leaves out the names of fields, because OpenStack's kinds have fields called "description".
  const keywords = JSON.stringify(printed, (key, value: object) =>
    key === 'properties' || key === 'definitions' ? Object.values(value) : value,
  );
  expect(keywords).not.toMatch(/"description":[^"]/);
});

describe('the JSON schema accepts valid manifests', () => {
  const examples = readdirSync(EXAMPLES)
    .filter((name) => name.endsWith('.yaml'))
    .map((name) => [name, readFileSync(new URL(name, EXAMPLES), 'utf8')] as const)
    .filter(([, text]) => text.includes('kind: Cluster\n'));
  const fixtures = ['shape-development.yaml', 'shape-e2e.yaml', 'shape-e2e-v1beta2.yaml'].map((name) => [name, readFixture(name)] as const);

  test.for([
    ...examples,
    ...fixtures,
    ['the full manifest in v1beta1', FULL] as const,
    ['the full manifest in v1beta2', FULL_V1BETA2] as const,
  ])('%s', ([, text]) => {
    expect(findWrong(text)).toEqual([]);
  });

  const fields = [...listFields('honoured'), ...listFields('agrees')];
  test.for(fields.map((field) => [`${field.kind} ${field.path.join('.')}: ${JSON.stringify(field.value)}`, field] as const))(
    '%s',
    ([, field]) => {
      // fields.test.ts and fields-in-all-versions.test.ts show that these manifests are valid.
      const text = writeManifest(field);
      expect([text, ...(isEverywhere(field) ? [toV1Beta2(text, { isDev: true })] : [])].flatMap(findWrong)).toEqual([]);
    },
  );

  test('null in an optional field, while a required field may not be null', () => {
    expect(findWrong(withField(FULL, { kind: 'MachineDeployment', path: ['spec', 'replicas'], value: null }))).toEqual([]);
    expect(findWrong(withField(FULL, { kind: 'KubeadmControlPlane', path: ['spec', 'version'], value: null }))).not.toEqual([]);
  });
});

type Mistake = { readonly kind: string; readonly path: string; readonly value: unknown; readonly wrong: string };

const OLDER = writeManifest();
const NEWER = toV1Beta2(OLDER, { isDev: true });

const spoil = (text: string, { kind, path, value }: Mistake): readonly string[] =>
  findWrong(withField(text, { kind, path: path.split('.'), value }));

const IN_BOTH: Readonly<Record<string, Mistake>> = {
  'a field that is not there': {
    kind: 'Cluster',
    path: 'spec.clusterNetworks',
    value: {},
    wrong: 'spec additionalProperties {"additionalProperty":"clusterNetworks"}',
  },
  'a number in quotes': {
    kind: 'MachineDeployment',
    path: 'spec.replicas',
    value: '3',
    wrong: 'spec/replicas type {"type":["integer","null"]}',
  },
  'an even control plane': {
    kind: 'KubeadmControlPlane',
    path: 'spec.replicas',
    value: 2,
    wrong: 'spec/replicas enum {"allowedValues":[1,3,5,7,null]}',
  },
  'a version without "v"': {
    kind: 'KubeadmControlPlane',
    path: 'spec.version',
    value: '1.34.4',
    wrong: `spec/version pattern ${JSON.stringify({ pattern: String.raw`^v\d+\.\d+\.\d+` })}`,
  },
  'a ClusterClass': {
    kind: 'Cluster',
    path: 'spec.topology',
    value: { classRef: { name: 'quick-start' } },
    wrong: 'spec/topology/classRef/name enum {"allowedValues":[null,"",0,false]}',
  },
  'another provider': {
    kind: 'Cluster',
    path: 'spec.infrastructureRef.kind',
    value: 'AWSCluster',
    wrong: 'spec/infrastructureRef/kind enum {"allowedValues":["DockerCluster","DevCluster","SSHCluster","OpenStackCluster"]}',
  },
  'a reference to nothing': {
    kind: 'Cluster',
    path: 'spec.controlPlaneRef',
    value: {},
    wrong: 'spec/controlPlaneRef required {"missingProperty":"name"}',
  },
  'another effect of a taint': {
    kind: 'KubeadmConfigTemplate',
    path: 'spec.template.spec.joinConfiguration.nodeRegistration.taints',
    value: [{ key: 'a', effect: 'No' }],
    wrong:
      'spec/template/spec/joinConfiguration/nodeRegistration/taints/0/effect enum {"allowedValues":["NoSchedule","PreferNoSchedule","NoExecute"]}',
  },
};

const OF_THE_OTHER_VERSION: Readonly<Record<string, Mistake & { readonly text: string }>> = {
  'a map of arguments in v1beta2': {
    text: NEWER,
    kind: 'KubeadmControlPlane',
    path: 'spec.kubeadmConfigSpec.clusterConfiguration.scheduler.extraArgs',
    value: { v: '2' },
    wrong: 'spec/kubeadmConfigSpec/clusterConfiguration/scheduler/extraArgs type {"type":["array","null"]}',
  },
  'a strategy in v1beta2': {
    text: NEWER,
    kind: 'MachineDeployment',
    path: 'spec.strategy',
    value: { type: 'RollingUpdate' },
    wrong: 'spec additionalProperties {"additionalProperty":"strategy"}',
  },
  'a rollout in v1beta1': {
    text: OLDER,
    kind: 'MachineDeployment',
    path: 'spec.rollout',
    value: {},
    wrong: 'spec additionalProperties {"additionalProperty":"rollout"}',
  },
  'a group in v1beta1': {
    text: OLDER,
    kind: 'Cluster',
    path: 'spec.controlPlaneRef.apiGroup',
    value: 'controlplane.cluster.x-k8s.io',
    wrong: 'spec/controlPlaneRef additionalProperties {"additionalProperty":"apiGroup"}',
  },
  'a version that is no longer served': {
    text: OLDER,
    kind: 'Cluster',
    path: 'apiVersion',
    value: 'cluster.x-k8s.io/v1alpha4',
    wrong: 'apiVersion enum {"allowedValues":["cluster.x-k8s.io/v1beta2","cluster.x-k8s.io/v1beta1"]}',
  },
};

const wrongInRule = (rule: object): readonly string[] =>
  findWrong(writeManifest({ kind: 'RemediationPolicy', path: ['spec', 'rules'], value: [{ signal: 'Own', ...rule }] }));

describe('the JSON schema finds common mistakes', () => {
  test.for(Object.entries(IN_BOTH))('%s', ([, mistake]) => {
    for (const text of [OLDER, NEWER]) expect(spoil(text, mistake)).toContainEqual(mistake.wrong);
  });

  test.for(Object.entries(OF_THE_OTHER_VERSION))('%s', ([, { text, ...mistake }]) => {
    expect(spoil(text, mistake)).toContainEqual(mistake.wrong);
  });

  test('a rule of a RemediationPolicy without an action', () => {
    expect(wrongInRule({})).toContainEqual('spec/rules/0 required {"missingProperty":"action"}');
    expect([wrongInRule({ action: 'restart' }), wrongInRule({ rung: 'restart' })]).toEqual([[], []]);
  });

  test('an unknown kind, and a missing kind', () => {
    expect(findWrong('apiVersion: cluster.x-k8s.io/v1beta2\nkind: MachinePool\n')).toEqual([expect.stringContaining('kind enum')]);
    expect(findWrong('apiVersion: cluster.x-k8s.io/v1beta2\n')).toEqual([' required {"missingProperty":"kind"}']);
  });
});
