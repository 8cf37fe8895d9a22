import { Ajv } from 'ajv';
import { describe, expect, test } from 'vitest';
import { makeManifestSchema, printManifestSchema } from '../../../api/generate/manifest-schema.ts';
import { FULL, listClusterExamples, readExample, readFixture } from './support/edit-manifest.ts';
import { isEverywhere, listFields } from './support/field-examples.ts';
import { makeManifest, set, withSettings, type Fields, type Setting } from './support/small-manifest.ts';
import { asDevKind, asV1Beta2, readValues } from './support/to-v1beta2.ts';

// Only editors use the keyword doNotSuggest, so the validator must accept it.
const ajv = new Ajv({
  strict: true,
  strictRequired: false,
  allowUnionTypes: true,
  allErrors: true,
  code: { optimize: false },
  inlineRefs: false,
}).addVocabulary(['doNotSuggest']);
const schema = makeManifestSchema();
const check = ajv.compile(schema);

/** Returns the JSON Schema errors that an editor would underline in a manifest, each with its path. */
const findWrong = (documents: readonly Fields[]): readonly string[] =>
  documents.flatMap((document) => {
    check(document);
    return (check.errors ?? [])
      .filter(({ keyword }) => !['if', 'anyOf', 'allOf'].includes(keyword))
      .map(({ instancePath, keyword, params }) => `${instancePath.slice(1)} ${keyword} ${JSON.stringify(params)}`);
  });

const findWrongWith = (documents: readonly Fields[], setting: Setting): readonly string[] =>
  findWrong(documents.map((document) => withSettings(document, setting)));

const asNewest = (document: Fields): Fields => asDevKind(asV1Beta2(document));

test('the published JSON schema of manifests equals the generated one, and each description is a string', () => {
  const printed: unknown = JSON.parse(printManifestSchema());
  expect(printed).toEqual(schema);
  expect(JSON.stringify(printed)).not.toContain('__schema');
  // Drops property names before the check, because OpenStack's kinds have a field named like the schema keyword "description".
  const keywords = JSON.stringify(printed, (key, value: object) =>
    key === 'properties' || key === 'definitions' ? Object.values(value) : value,
  );
  expect(keywords).not.toMatch(/"description":[^"]/);
});

describe('the JSON schema accepts valid manifests', () => {
  const examples = listClusterExamples().map((name) => [name, readExample(name)] as const);
  const fixtures = [
    'shape-development.yaml',
    'shape-e2e.yaml',
    'shape-e2e-v1beta2.yaml',
    'full.yaml',
    'full-v1beta2.yaml',
    '../cluster-class.yaml',
  ];

  test.for([...examples, ...fixtures.map((name) => [name, readFixture(name)] as const)])('the JSON schema accepts %s', ([, text]) => {
    expect(findWrong(readValues(text))).toEqual([]);
  });

  const fields = [...listFields('honoured'), ...listFields('agrees')];
  test.for(fields.map((field) => [`${field.kind} ${field.path.join('.')}: ${JSON.stringify(field.value)}`, field] as const))(
    'the JSON schema accepts the field %s',
    ([, field]) => {
      // The JSON schema must accept every example field, because other tests show that Slipway itself accepts them.
      const documents = makeManifest(field);
      expect(findWrong([...documents, ...(isEverywhere(field) ? documents.map(asNewest) : [])])).toEqual([]);
    },
  );

  test('the JSON schema accepts null in an optional field, but not in a required one', () => {
    expect(findWrongWith(readValues(FULL), set('MachineDeployment', 'spec.replicas', null))).toEqual([]);
    expect(findWrongWith(readValues(FULL), set('KubeadmControlPlane', 'spec.version', null))).not.toEqual([]);
  });
});

type Mistake = readonly [what: string, setting: Setting, wrong: string];

const OLDER = makeManifest();
const NEWER = OLDER.map(asNewest);

const IN_BOTH: readonly Mistake[] = [
  ['an unknown field', set('Cluster', 'spec.clusterNetworks', {}), 'spec additionalProperties {"additionalProperty":"clusterNetworks"}'],
  ['a number in quotes', set('MachineDeployment', 'spec.replicas', '3'), 'spec/replicas type {"type":["integer","null"]}'],
  [
    'an even number of control-plane replicas',
    set('KubeadmControlPlane', 'spec.replicas', 2),
    'spec/replicas enum {"allowedValues":[1,3,5,7,null]}',
  ],
  [
    'a version without "v"',
    set('KubeadmControlPlane', 'spec.version', '1.34.4'),
    `spec/version pattern ${JSON.stringify({ pattern: String.raw`^v\d+\.\d+\.\d+` })}`,
  ],
  [
    'an unsupported provider',
    set('Cluster', 'spec.infrastructureRef.kind', 'AWSCluster'),
    'spec/infrastructureRef/kind enum {"allowedValues":["DockerCluster","DevCluster","SSHCluster","OpenStackCluster"]}',
  ],
  ['an incomplete reference', set('Cluster', 'spec.controlPlaneRef', {}), 'spec/controlPlaneRef required {"missingProperty":"name"}'],
  [
    'an unknown effect of a taint',
    set('KubeadmConfigTemplate', 'spec.template.spec.joinConfiguration.nodeRegistration.taints', [{ key: 'a', effect: 'No' }]),
    'spec/template/spec/joinConfiguration/nodeRegistration/taints/0/effect enum {"allowedValues":["NoSchedule","PreferNoSchedule","NoExecute"]}',
  ],
];

const OF_THE_OTHER_VERSION: readonly (readonly [...Mistake, documents: readonly Fields[]])[] = [
  [
    "extraArgs as v1beta1's map in v1beta2",
    set('KubeadmControlPlane', 'spec.kubeadmConfigSpec.clusterConfiguration.scheduler.extraArgs', { v: '2' }),
    'spec/kubeadmConfigSpec/clusterConfiguration/scheduler/extraArgs type {"type":["array","null"]}',
    NEWER,
  ],
  [
    "v1beta1's spec.strategy in v1beta2",
    set('MachineDeployment', 'spec.strategy', { type: 'RollingUpdate' }),
    'spec additionalProperties {"additionalProperty":"strategy"}',
    NEWER,
  ],
  [
    "v1beta2's spec.rollout in v1beta1",
    set('MachineDeployment', 'spec.rollout', {}),
    'spec additionalProperties {"additionalProperty":"rollout"}',
    OLDER,
  ],
  [
    "v1beta2's apiGroup in a v1beta1 reference",
    set('Cluster', 'spec.controlPlaneRef.apiGroup', 'controlplane.cluster.x-k8s.io'),
    'spec/controlPlaneRef additionalProperties {"additionalProperty":"apiGroup"}',
    OLDER,
  ],
  [
    'an apiVersion that is no longer served',
    set('Cluster', 'apiVersion', 'cluster.x-k8s.io/v1alpha4'),
    'apiVersion enum {"allowedValues":["cluster.x-k8s.io/v1beta2","cluster.x-k8s.io/v1beta1"]}',
    OLDER,
  ],
];

const wrongInRule = (rule: object): readonly string[] =>
  findWrong(makeManifest(set('RemediationPolicy', 'spec.rules', [{ signal: 'Own', ...rule }])));

describe('the JSON schema finds common mistakes', () => {
  test.for(IN_BOTH)('the JSON schema finds this mistake: %s', ([, setting, wrong]) => {
    for (const documents of [OLDER, NEWER]) expect(findWrongWith(documents, setting)).toContainEqual(wrong);
  });

  test.for(OF_THE_OTHER_VERSION)('the JSON schema finds this mistake: %s', ([, setting, wrong, documents]) => {
    expect(findWrongWith(documents, setting)).toContainEqual(wrong);
  });

  test('the JSON schema refuses a rule of a RemediationPolicy without an action', () => {
    expect(wrongInRule({})).toContainEqual('spec/rules/0 required {"missingProperty":"action"}');
    expect(wrongInRule({ action: 'restart' })).toEqual([]);
  });

  test.for([
    [set('Cluster', 'spec.topology.clas', 'a'), 'spec/topology additionalProperties {"additionalProperty":"clas"}'],
    [set('Cluster', 'spec', {}), 'spec required {"missingProperty":"controlPlaneRef"}'],
    [set('ClusterClass', 'spec.patches', [{}]), 'spec/patches/0 required {"missingProperty":"name"}'],
  ] as const)('the JSON schema finds a mistake in a topology or class: %$', ([setting, wrong]) => {
    expect(findWrongWith(readValues(readFixture('../cluster-class.yaml')), setting)).toContainEqual(wrong);
  });

  test('the JSON schema refuses an unknown kind, and a missing kind', () => {
    expect(findWrong([{ apiVersion: 'cluster.x-k8s.io/v1beta2', kind: 'MachineSet' }])).toEqual([expect.stringContaining('kind enum')]);
    expect(findWrong([{ apiVersion: 'cluster.x-k8s.io/v1beta2' }])).toEqual([' required {"missingProperty":"kind"}']);
  });
});
