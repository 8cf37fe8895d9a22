import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { compareDesired } from '../../../api/compare/compare-desired.ts';
import type { DesiredCluster } from '../../../api/desired-cluster.ts';
import { apiVersionsOf, KIND_NAMES, withArticle } from '../../../api/kinds.ts';
import { collectSecrets } from '../../../api/secrets/map-secrets.ts';
import { formatPath } from '../../../api/validation/hidden.ts';
import { EXAMPLES, listFields, type FieldExample } from './support/field-examples.ts';
import { bareCluster, clusterOf, parseFields, parseGoodFields, problemsIn } from './support/parse-good.ts';
import { bare, makeManifest, set, type Fields } from './support/small-manifest.ts';
import { storedName } from '../../../domain/commands/merge-apply.ts';

const CONFIG = 'spec.kubeadmConfigSpec';

const problemsOf = (documents: readonly Fields[]) => problemsIn(parseFields(documents));

const titled = (fields: readonly FieldExample[]) =>
  fields.map((field) => [`${field.kind} ${formatPath(field.path)}: ${JSON.stringify(field.value)}`, field] as const);

/** True if null means "unset" for a manifest field. That is not so inside a list or an extraArgs map. */
const isField = ({ path }: FieldExample): boolean => !path.includes(0) && !path.some((part) => String(part).endsWith('Args'));
const isForbidden = (field: FieldExample): boolean => problemsOf(makeManifest(field)).every(({ reason }) => reason === 'Forbidden');

describe('fields of a manifest', () => {
  test.for(titled(listFields('honoured')))('Slipway honours the manifest field %s', ([, field]) => {
    const { cluster, warnings } = parseGoodFields(makeManifest(field));
    expect(warnings).toEqual([]);
    expect(cluster).not.toEqual(bareCluster(field.kind));
  });

  test.for(titled(listFields('agrees')))('the manifest field %s may only be set to the value that Slipway always uses', ([, field]) => {
    expect(parseGoodFields(makeManifest(field))).toEqual({ cluster: bareCluster(field.kind), warnings: [] });
    const problems = problemsOf(makeManifest({ ...field, value: field.outcome }));
    expect(problems.map(({ path }) => path)).toEqual([expect.stringContaining(formatPath(field.path))]);
  });

  test.for(titled(listFields('warned')))('Slipway warns of the manifest field %s', ([, field]) => {
    const result = parseFields(makeManifest(field));
    const warnings = result.ok ? result.warnings : [];
    const texts = warnings.map(({ reason, message, expected }) => `${reason}: ${message}; ${expected}`);
    expect(texts).toEqual([String(field.outcome).replace('a KIND', withArticle(field.kind))]);
    expect(warnings[0]?.path).toContain(formatPath(field.path));
  });

  test.for(titled(listFields('refused')))('Slipway refuses the manifest field %s', ([, field]) => {
    const problems = problemsOf(makeManifest(field));
    expect(problems.map(({ expected }) => expected)).toEqual([field.outcome]);
    expect(problems[0]?.path).toContain(formatPath(field.path));
    expect(problems[0]?.reason).not.toBe('Unknown field');
  });

  describe('unsupported fields are accepted if their values are empty', () => {
    const refused = listFields('refused').filter((field) => isField(field) && isForbidden(field));

    test('no unsupported manifest field in the test data is nested inside another one', () => {
      const places = refused.map(({ kind, path }) => `${kind} ${formatPath(path)}`);
      expect(places.filter((place) => places.some((other) => place.startsWith(`${other}.`)))).toEqual([]);
    });

    // One manifest sets all unsupported fields at once. It cannot mix Docker and SSH kinds, so each case leaves one of the two out.
    test.for(['Docker', 'SSH'].flatMap((other) => [null, '', 0, false, [], {}].map((value) => [value, other] as const)))(
      'unsupported manifest fields are accepted if set to the empty value %j (all kinds except the %s ones)',
      ([value, other]) => {
        const fields = refused.filter(({ kind }) => !kind.startsWith(other));
        const kinds = [...new Set(fields.map(({ kind }) => kind))].map(bare);
        const unset = fields.map((field) => ({ ...field, value }));
        expect(parseGoodFields(makeManifest(...kinds, ...unset))).toEqual(parseGoodFields(makeManifest(...kinds)));
      },
    );
  });
});

describe('kinds and references', () => {
  test('every kind of a manifest is read in all its API versions', () => {
    expect(KIND_NAMES.map((kind) => [kind, apiVersionsOf(kind)])).toEqual(EXAMPLES.kinds);
  });

  test.for(EXAMPLES.references)('in a %s, the field %s must refer to a document of the manifest', ([kind, field, to]) => {
    const at = (part: string, value: string) => makeManifest(set(kind, `${field}.${part}`, value));
    const expected = `use "${to[0]}"`;
    expect(problemsOf(at('kind', 'Other'))).toMatchObject([{ path: `${field}.kind`, expected }]);
    const problems = problemsOf(at('name', 'missing'));
    expect(problems).toContainEqual(expect.objectContaining({ path: `${field}.name`, reason: 'Not found' }));
  });
});

/** Returns the cluster without the flags that only record what the manifest left out. */
const withoutMarks = (cluster: DesiredCluster): unknown =>
  JSON.parse(JSON.stringify(cluster, (key, value: unknown) => (key.endsWith('LeftOut') ? undefined : value)));

describe('defaults and limits of manifest fields', () => {
  test.for(EXAMPLES.defaults)('in a %s, the default of %s is %j', ([kind, field, value]) => {
    const cluster = clusterOf(set(kind, field, value));
    expect(withoutMarks(cluster)).toEqual(withoutMarks(bareCluster(kind)));
  });

  test.for(EXAMPLES.lists)('in a %s, the field %s has at most %i entries', ([kind, field, most, entry]) => {
    const fill = (count: number): ReturnType<typeof makeManifest> => {
      const items = Array.from({ length: count }, (_, index): unknown => parse(entry.replaceAll('#', String(index))));
      const value: unknown = field.endsWith('labels') ? Object.assign({}, ...items) : items;
      return makeManifest(set(kind, field, value));
    };
    expect(problemsOf(fill(most))).toEqual([]);
    expect(problemsOf(fill(most + 1))).toMatchObject([{ path: field, reason: 'Too long' }]);
  });
});

describe('secret fields, and changes of fields', () => {
  test.for(EXAMPLES.secrets)('the manifest field %s is treated as a secret', ([field, value]) => {
    const cluster = clusterOf(set('KubeadmControlPlane', `${CONFIG}.${field}`, value));
    expect(collectSecrets(cluster)).toEqual([
      { path: expect.stringContaining(field), value: { plain: expect.stringContaining('canary') } },
    ]);
  });

  test.for(EXAMPLES.changes)(
    'a change of %s %s is reported with its field and its effect on the cluster',
    ([kind, path, value, field, effect]) => {
      const cluster = clusterOf(set(kind, path, value));
      expect(compareDesired(bareCluster(kind), cluster)[0]).toMatchObject({ field, effect });
      // Slipway must keep storing a changed field under its v1beta1 name, because the state of earlier releases uses that name.
      expect(storedName(field)).toMatch(new RegExp(`^${kind}[/(].*\\.${path}\\b`));
    },
  );
});

test.for<readonly [kind: string, field: string, value: unknown]>([
  ['Cluster', 'spec.controlPlaneEndpoint', { host: '', port: 0 }],
  ['Cluster', 'spec.clusterNetwork', { pods: { cidrBlocks: [] }, services: { cidrBlocks: [] } }],
  ['Cluster', 'metadata.creationTimestamp', null],
  ['DockerCluster', 'status', {}],
  ['DockerCluster', 'spec', { loadBalancer: {}, controlPlaneEndpoint: { host: '', port: 0 } }],
  ['DockerMachineTemplate', 'spec.template.spec', { preLoadImages: [], bootstrapTimeout: '3m0s' }],
  ['KubeadmControlPlane', 'spec.machineTemplate.nodeDrainTimeout', '0s'],
  ['KubeadmControlPlane', `${CONFIG}.mounts`, []],
  ['KubeadmControlPlane', `${CONFIG}.clusterConfiguration`, { apiVersion: 'kubeadm.k8s.io/v1beta3', dns: {} }],
  ['KubeadmControlPlane', `${CONFIG}.clusterConfiguration.imageRepository`, 'registry.k8s.io'],
  ['KubeadmControlPlane', `${CONFIG}.clusterConfiguration.apiServer.timeoutForControlPlane`, '4m0s'],
  ['KubeadmControlPlane', `${CONFIG}.initConfiguration`, { localAPIEndpoint: {}, skipPhases: [] }],
  ['KubeadmControlPlane', `${CONFIG}.initConfiguration.nodeRegistration.imagePullPolicy`, 'IfNotPresent'],
  ['MachineDeployment', 'spec.strategy', { type: 'RollingUpdate', rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } }],
  ['MachineDeployment', 'spec.progressDeadlineSeconds', 600],
  ['MachineDeployment', 'spec.minReadySeconds', 0],
])('in a %s, setting %s to an empty or default value changes nothing and causes no warning', ([kind, field, value]) => {
  expect(parseGoodFields(makeManifest(set(kind, field, value)))).toEqual({ cluster: bareCluster(kind), warnings: [] });
});

const repeated = (port: number) => ({
  clusterConfiguration: { networking: { podSubnet: '10.200.0.0/16', serviceSubnet: '10.201.0.0/20', dnsDomain: 'own.local' } },
  initConfiguration: { localAPIEndpoint: { bindPort: port } },
  joinConfiguration: { controlPlane: { localAPIEndpoint: { bindPort: 7443 } } },
});

test("a kubeadm field that repeats a network setting must agree with the Cluster's value, not with the default", () => {
  const value = {
    pods: { cidrBlocks: ['10.200.0.0/16'] },
    services: { cidrBlocks: ['10.201.0.0/20'] },
    serviceDomain: 'own.local',
    apiServerPort: 7443,
  };
  const network = set('Cluster', 'spec.clusterNetwork', value);
  const withPort = (port: number) => makeManifest(network, set('KubeadmControlPlane', CONFIG, repeated(port)));
  expect(parseGoodFields(withPort(7443))).toEqual(parseGoodFields(makeManifest(network)));
  expect(problemsOf(withPort(6443))).toMatchObject([{ path: `${CONFIG}.initConfiguration.localAPIEndpoint.bindPort` }]);
});
